// This file is added to package math/rand.

package rand

import "runtime"

// simShared replaces a source that is created while packages are initialised. Under go test all
// servers share such a source and draw different numbers from it. Here each server has its own copy
// of the package's variables, and would draw the same numbers.
type simShared struct{}

func (simShared) Seed(int64)     {}
func (simShared) Uint64() uint64 { return runtime.SimUser.Next() }
func (simShared) Int63() int64   { return int64(runtime.SimUser.Next() >> 1) }

func simIsInitialising() bool { return !runtime.SimStarted }
