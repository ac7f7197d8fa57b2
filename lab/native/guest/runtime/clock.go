// This file replaces runtime/time_fake.go. Time passes when code is charged for its work, and when
// every goroutine waits.

package runtime

import "unsafe"

// simEpoch is the time at which the program starts, in Unix nanoseconds.
const simEpoch = 17e17

// What code costs, in nanoseconds. bench/own-tests.ts compares the sum with real processor time.
// Other code is free, so that a new Printf does not change a run.
const (
	simSwitchCost = 1000
	simPointCost  = 60
	simTurnCost   = 2
	// SimCoderCost is for a new encoder or decoder of package gob, which must learn its types.
	SimCoderCost = 6000
	// SimNumberCost is for each number or length that gob encodes or decodes.
	SimNumberCost = 15
)

const (
	// simLoadAllowance is the load that is not slowed down, and simMaxLoad is the most that is kept.
	simLoadAllowance = 200e6
	simMaxLoad       = 1e9
)

var (
	faketime int64 = simEpoch
	// simWork is the sum of all charges.
	simWork int64
	// simCoding is the cost of gob that has not been charged yet.
	simCoding int64
	// simLoad grows with the cost of gob, and so with each RPC.
	simLoad simBucket
)

// simBucket is a leaky bucket, which loses one unit per nanosecond. It holds the time at which it is
// empty.
type simBucket int64

func (b simBucket) level() int64 { return max(int64(b)-faketime, 0) }

func (b *simBucket) add(units int64) { *b = simBucket(faketime + b.level() + units) }

// SimCode notes the cost of encoding or decoding.
func SimCode(cost int) { simCoding += int64(cost) }

// SimCoding returns the cost of gob that has not been charged yet.
func SimCoding() int { return int(simCoding) }

// simCharge lets time pass for work of the given mean cost. It varies, because programs use the
// clock as a source of seeds and identifiers.
func simCharge(cost uint32) {
	work := (int64(cost/2+SimOrder.Below(cost)) + simCoding) * simSettings.costPercent / 100
	if simCoding != 0 && simLoad.level() < simMaxLoad {
		simLoad.add(simCoding * simSettings.loadFactor)
	}
	simCoding = 0
	simWork += work
	faketime += work
}

// simOverload is positive while RPCs have used more than their share of the time. Clients that never
// sleep would otherwise make a virtual second cost a real one.
func simOverload() int64 { return simLoad.level() - simLoadAllowance }

//go:linkname nanotime
//go:nosplit
func nanotime() int64 { return faketime }

//go:linkname time_now time.now
func time_now() (sec int64, nsec int32, mono int64) {
	return faketime / 1e9, int32(faketime % 1e9), faketime
}

//go:nosplit
func write(fd uintptr, p unsafe.Pointer, n int32) int32 { return write1(fd, p, n) }
