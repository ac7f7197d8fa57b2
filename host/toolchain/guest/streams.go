// This file is added to package runtime by ../patches.ts, for every deterministic build.

package runtime

// SimStream is a SplitMix64 generator.
type SimStream uint64

// Next returns 64 random bits.
//
//go:nosplit
func (s *SimStream) Next() uint64 {
	*s += 0x9e3779b97f4a7c15
	z := uint64(*s)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// Below returns a number from 0 to n-1.
//
//go:nosplit
func (s *SimStream) Below(n uint32) uint32 {
	return uint32(s.Next() >> 32 * uint64(n) >> 32)
}

// SimOrder decides which goroutine runs, and which ready case a select takes.
var SimOrder SimStream

// simUserFunctions caches the functions that are known to start ordinary goroutines.
var simUserFunctions [64]uintptr

// isSystemGoroutine is asked at the start and at the end of each goroutine, and looks up a name.
func isSystemGoroutine(gp *g, fixed bool) bool {
	cached := &simUserFunctions[gp.startpc>>16%uintptr(len(simUserFunctions))]
	if *cached == gp.startpc {
		return false
	}
	isSystem := uncachedIsSystemGoroutine(gp, fixed)
	if !isSystem && !uncachedIsSystemGoroutine(gp, true) && gp != fing {
		*cached = gp.startpc
	}
	return isSystem
}
