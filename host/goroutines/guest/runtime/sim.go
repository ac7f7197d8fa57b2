// This file is added to package runtime. With the patches in ../../runtime-patches.ts, it makes the
// clock virtual and derives every scheduling choice from a seed.
//
// The choices must not depend on allocations, or a new Printf would change a failing run. So each
// use of randomness has its own stream, every step reseeds the streams, and garbage is collected
// only between steps, unless one step allocates without bounds.

package runtime

var (
	// SimUser feeds math/rand.
	SimUser SimStream
	// SimMaps seeds maps and their iteration.
	SimMaps  SimStream
	simDelay SimStream

	// SimNow is the monotonic clock in nanoseconds. The runtime rejects a clock that reads 0.
	SimNow int64 = 1e9
	// SimEpoch is the wall-clock time, in Unix nanoseconds, at which SimNow was 0.
	SimEpoch int64 = 17e17
	// SimStarted is false while packages are initialised.
	SimStarted bool
	// SimInstant changes with every step and whenever the clock advances.
	SimInstant uint32

	// SimObserves makes SimAwaitQuiet return once before SimSettle does.
	SimObserves bool

	simWaiter    *g
	simObserver  *g
	simFavourite *g
	simCollector *g
	simUntil     int64
	simNextTimer int64
)

// SimInit leaves garbage collection to the host and to simCollect.
func SimInit() {
	setGCPercent(-1)
	debug.adaptivestackstart, debug.gcshrinkstackoff = 0, 1
	// Growing the stack of each RPC handler would cost more than the handler.
	startingStackSize = 8 << 10
	// Only a reused goroutine gets a stack of that size.
	for range 24 {
		go func() {}()
	}
	SimSettle(0)
}

// SimStart prepares an instance whose memory has just been restored from the initial image.
func SimStart() {
	// The instance may have grown during an earlier use.
	blocMax = uintptr(currentMemory()) * physPageSize
	SimStarted = true
}

// SimSeed begins a step.
func SimSeed(seed uint32) {
	root := SimStream(seed)
	SimOrder, SimUser = SimStream(root.Next()), SimStream(root.Next())
	SimMaps, simDelay = SimStream(root.Next()), SimStream(root.Next())
	// This counter decides when the global run queue is polled.
	getg().m.p.ptr().schedtick = 1
	SimInstant++
}

// SimSettle runs the other goroutines, and the timers that are due up to the time until. It returns
// when all are blocked, with the time of the next timer, or 0 if there is none.
func SimSettle(until int64) int64 {
	simWaiter, simUntil = getg(), until
	gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1)
	return simNextTimer
}

// SimAwaitQuiet returns when SimObserves is set and all other goroutines are blocked.
func SimAwaitQuiet() {
	simObserver = getg()
	gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1)
}

// SimFavourNewest lets the goroutine that was just started run before all others.
func SimFavourNewest() {
	pp := getg().m.p.ptr()
	simFavourite = pp.runq[(pp.runqtail-1)%uint32(len(pp.runq))].ptr()
}

// SimInterrupt makes SimSettle return as soon as the caller stops. Other goroutines stay runnable.
func SimInterrupt() {
	if waiter := simWaiter; waiter != nil {
		simWaiter, simFavourite = nil, waiter
		goready(waiter, 1)
	}
}

// SimYield lets any runnable goroutine go next.
func SimYield() {
	if !runqempty(getg().m.p.ptr()) {
		goyield()
	}
}

// SimGoroutine identifies the calling goroutine.
func SimGoroutine() uint64 { return getg().goid }

// SimCreator returns the address after the go statement that started the calling goroutine.
func SimCreator() uintptr { return getg().gopc }

// SimBottom returns the address of the first variable. The memory before it is constant.
func SimBottom() uintptr { return firstmoduledata.noptrdata }

// SimTop returns the end of the memory that has been used.
func SimTop() uintptr { return bloc }

// SimHasGarbage reports whether the heap has grown enough to be worth a collection.
func SimHasGarbage() bool {
	return gcController.heapLive.Load() > 2*gcController.heapMarked+12<<20
}

// simCollect collects the garbage of a step that has allocated a great deal. No other goroutine of
// the program runs meanwhile, because the guest's own code relies on never being preempted.
//
//go:yeswritebarrierrec
func simCollect() {
	gp := getg()
	isFull := gcController.heapLive.Load() > 2*gcController.heapMarked+256<<20
	mayBlock := gp == gp.m.curg && gp.m.locks == 0 && gp.m.preemptoff == ""
	// A goroutine that is starting a collection holds this semaphore, and must go on running.
	if !isFull || !mayBlock || work.startSema == 0 || simCollector != nil {
		return
	}
	schedEnableUser(false)
	simCollector = gp
	GC()
	simCollector = nil
	schedEnableUser(true)
}

// SimExit reports a call of os.Exit, such as that of log.Fatal, with a stack trace.
func SimExit() {
	if SimStarted {
		fatal("os.Exit was called")
	}
}

// simFindRunnable is a short cut through the scheduler's search. It returns nil if the collector, a
// timer or the global run queue needs attention.
//
//go:yeswritebarrierrec
func simFindRunnable() *g {
	pp := getg().m.p.ptr()
	if !SimStarted || gcphase != _GCoff || sched.gcwaiting.Load() || pp.runSafePointFn != 0 ||
		!sched.runq.empty() {
		return nil
	}
	next := pp.timers.wakeTime()
	if next != 0 && next <= SimNow {
		return nil
	}
	if pp.runqhead != pp.runqtail || pp.runnext != 0 {
		gp, _ := runqget(pp)
		return gp
	}
	gp, _ := beforeIdle(0, next)
	if gp != nil {
		casgstatus(gp, _Gwaiting, _Grunnable)
	}
	return gp
}

// beforeIdle is called by the scheduler when no goroutine can run.
//
//go:yeswritebarrierrec
func beforeIdle(_, nextTimer int64) (*g, bool) {
	if nextTimer != 0 && nextTimer <= simUntil {
		// Real timers are always a little late, and code that compares elapsed time relies on it.
		SimNow = max(SimNow, nextTimer) + 1000 + int64(simDelay.Below(100_000))
		SimInstant++
		return nil, true
	}
	if observer := simObserver; SimObserves && observer != nil {
		simObserver, SimObserves = nil, false
		return observer, false
	}
	waiter := simWaiter
	simWaiter, simNextTimer = nil, nextTimer
	return waiter, false
}

// simPick moves the goroutine that runs next to the head of the run queue.
//
//go:yeswritebarrierrec
func simPick(pp *p) {
	size, count := uint32(len(pp.runq)), pp.runqtail-pp.runqhead
	favourite := simFavourite
	simFavourite = nil
	if count < 2 {
		return
	}
	head := pp.runqhead % size
	chosen := (pp.runqhead + SimOrder.Below(count)) % size
	for i := uint32(0); favourite != nil && i < count; i++ {
		if at := (pp.runqhead + i) % size; pp.runq[at].ptr() == favourite {
			chosen = at
		}
	}
	pp.runq[head], pp.runq[chosen] = pp.runq[chosen], pp.runq[head]
}
