package sim

import "runtime"

// Stub is deferred by each function that ../../stubs.ts has emptied, which then panics. While packages
// are initialised, such a function returns zero values instead.
func Stub() {
	if !runtime.SimStarted {
		recover()
	}
}
