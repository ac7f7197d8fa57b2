// This file is added to package runtime. One thread runs the program's goroutines, in an order that
// the seed decides. The runtime's own goroutines stay in the usual queues, and go first.
//
// No choice depends on allocations. Garbage is collected between two switches, and each use of
// randomness has a stream of its own.

package runtime

import _ "unsafe" // for go:linkname

// simSettings is read from RAFT_SIM_SCHEDULE. ../../policy.ts describes the fields.
var simSettings struct {
	seed, order, costPercent, loadFactor, lateNs, startNs      int64
	yields, stalls, slowPoints, stallNs, restFactor, timeoutMs int64
	syncNs, endsLockouts                                       int64
}

// The values of simSettings.order.
const (
	simLikeGo = iota
	simAtRandom
	simNewestFirst
	simByPriority
)

const (
	// simWindow is the number of goroutines, the oldest in the queue, among which one is chosen.
	simWindow = 32
	// simPatience is the time after which a runnable goroutine goes first under any order.
	simPatience = 2e6
	// simMaxStart is the longest that a new goroutine waits because of overload.
	simMaxStart = 2e6
	// simMaxHeld limits the goroutines that are kept waiting when they start.
	simMaxHeld = 256

	// After simMaxNaps sleeps below simNap, each lasts simLongNap longer, as on a coarse timer.
	simNap, simMaxNaps, simLongNap = 200e3, 256, 1e6

	// A run that exceeds one of these limits ends without a verdict.
	simMaxWork   = 120e9
	simMaxMemory = 3 << 30
)

// simState is a field of each goroutine.
type simState struct {
	// isOwn marks the goroutines of the program.
	isOwn    bool
	process  uint32
	priority uint32
	// thread is the number by which the race detector knows it.
	thread uint32
	// quiet is positive while it formats text.
	quiet uint32
	// via and lastVia are the ids that Via has given to its next and its last scheduling point, or 0.
	via, lastVia uint32
	// since is when it last ran, or in the queues when it may run.
	since int64
	// delay is how long it is held when it next becomes runnable.
	delay int64
	// progress counts the times that it has waited for anything but a mutex.
	progress uint32
	// polls counts its scheduling points and its readings of the clock.
	polls uint32
	// naps counts its very short sleeps since the last long one.
	naps uint32
	// computed is the time that it has spent in loops without progress.
	computed int64
	// busySince is when it was found in a busy loop, or 0.
	busySince int64
	// actor is the Raft, service or clerk that it works for in a watched run, or 0.
	actor int
	// operation is the call of a clerk that it works for in a watched run, or 0.
	operation int
	// wants is the lock that it is taking, or nil.
	wants any
}

// simList links goroutines by schedlink.
type simList struct {
	head, tail guintptr
	length     uint32
}

// insert adds gp after before, or first if before is nil.
func (l *simList) insert(before, gp *g) {
	link := &l.head
	if before != nil {
		link = &before.schedlink
	}
	gp.schedlink = *link
	link.set(gp)
	if gp.schedlink == 0 {
		l.tail.set(gp)
	}
	l.length++
}

// remove takes out the goroutine after before, or the first if before is nil.
func (l *simList) remove(before *g) *g {
	link := &l.head
	if before != nil {
		link = &before.schedlink
	}
	gp := link.ptr()
	if *link = gp.schedlink; *link == 0 {
		l.tail.set(before)
	}
	l.length--
	return gp
}

var (
	simStarted, simIsFiring bool
	// simRunnable is in order of arrival, and simHeld in order of release.
	simRunnable, simHeld simList
	// simWoken is the goroutine that the running one has woken or started last.
	simWoken, simPrevious guintptr
	// simBeforeWoken precedes in simRunnable the goroutine that was woken last since the last choice.
	simBeforeWoken guintptr
	// simAlone is a goroutine that collects garbage or reports. No other of the program's may run.
	simAlone guintptr

	simDeadline int64
	simSwitches uint64
	simHash     uint64
	// simChannels counts the channels that were made.
	simChannels uintptr

	simUser, simMaps, simNames SimStream
	// SimCrypto feeds crypto/rand.
	SimCrypto SimStream
	// SimForget empties the caches of package gob when the program itself asks for a collection.
	SimForget func()
)

// simNumbers reads decimal numbers that commas separate.
func simNumbers(text string) (numbers []int64) {
	for ; text != ""; text = text[min(1, len(text)):] {
		var number int64
		for ; text != "" && text[0] != ','; text = text[1:] {
			number = number*10 + int64(text[0]-'0')
		}
		numbers = append(numbers, number)
	}
	return numbers
}

func simInit() {
	s := &simSettings
	numbers := simNumbers(gogetenv("RAFT_SIM_SCHEDULE"))
	fields := [...]*int64{
		&s.seed, &s.order, &s.costPercent, &s.loadFactor, &s.lateNs, &s.startNs,
		&s.yields, &s.stalls, &s.slowPoints, &s.stallNs, &s.restFactor, &s.timeoutMs,
		&s.syncNs, &s.endsLockouts,
	}
	if len(numbers) != len(fields) {
		print("RAFT_SIM_SCHEDULE is not set to a schedule. raft-sim replay prints the command.\n")
		exit(2)
	}
	for i, field := range fields {
		*field = numbers[i]
	}
	simExplain = gogetenv("RAFT_SIM_EXPLAIN")
	root := SimStream(s.seed)
	SimOrder, simUser = SimStream(root.Next()), SimStream(root.Next())
	SimCrypto, simNames = SimStream(root.Next()), SimStream(nanotime1())
	simHash = root.Next()
	simDeadline = simEpoch + s.timeoutMs*1e6
	simRecords = gogetenv("RAFT_SIM_RECORDS") != ""
	// Growing the stack of each RPC handler would cost more than the handler.
	debug.adaptivestackstart, startingStackSize = 0, 16<<10
	debug.gcshrinkstackoff = 1
	go simAssist()
	for simAssistant == 0 {
		Gosched()
	}
	simStarted = true
}

// simCreated prepares a new goroutine.
func simCreated(gp, parent *g) {
	gp.sim = simState{isOwn: !isSystemGoroutine(gp, false), thread: simThreads + 1}
	gp.sim.actor, gp.sim.operation = parent.sim.actor, parent.sim.operation
	if !simStarted || !gp.sim.isOwn {
		return
	}
	simCharge(simSwitchCost / 2)
	simJoin(gp, parent.sim.process)
	gp.sim.priority = uint32(SimOrder.Next())
	longest := max(simSettings.startNs, min(simOverload()/64, simMaxStart))
	if longest > 0 && faketime >= simCalmUntil && simHeld.length < simMaxHeld {
		gp.sim.delay = int64(SimOrder.Below(uint32(longest)))
	}
}

// simPut queues gp if it belongs to the program. isWoken is false if it has only yielded.
func simPut(gp *g, isWoken bool) bool {
	s := &gp.sim
	if !simStarted || !s.isOwn || gp == simAlone.ptr() {
		return false
	}
	if !isWoken {
		s.priority = uint32(SimOrder.Next())
	} else if simWoken.set(gp); !gp.waitreason.isMutexWait() {
		s.progress++
		s.computed, s.busySince = 0, 0
	}
	if slept := faketime - s.since; simIsFiring && slept > 2*simLongNap {
		s.naps = 0
	} else if simIsFiring && slept < simNap {
		if s.naps++; s.naps > simMaxNaps {
			s.delay = simLongNap
		}
	}
	s.since = faketime + s.delay
	if s.delay == 0 {
		if isWoken {
			simBeforeWoken = simRunnable.tail
		}
		simRunnable.insert(simRunnable.tail.ptr(), gp)
		return true
	}
	s.delay = 0
	var before *g
	for at := simHeld.head.ptr(); at != nil && at.sim.since <= s.since; at = at.schedlink.ptr() {
		before = at
	}
	simHeld.insert(before, gp)
	return true
}

// simNext returns the goroutine to run, or nil if the runtime has work of its own.
//
//go:yeswritebarrierrec
func simNext() *g {
	pp := getg().m.p.ptr()
	for simStarted && simAlone == 0 && gcphase == _GCoff && sched.runq.empty() && runqempty(pp) &&
		!sched.gcwaiting.Load() && pp.runSafePointFn == 0 {
		if gcController.heapLive.Load() > 2*gcController.heapMarked+gcController.lastStackScan.Load()+8<<20 {
			return simAsk(simCollect)
		}
		simCharge(simSwitchCost)
		if simRunnable.length == 0 && !simWait(pp) {
			return simAsk(simDeadlock)
		}
		switch {
		case faketime > simDeadline:
			return simAsk(simTimeout)
		case simIsLockedOut():
			return simAsk(simLockout)
		case simWork > simMaxWork:
			return simAsk(simTooMuchWork)
		case gcController.heapInUse.load()+uint64(len(allgs))<<13 > simMaxMemory:
			return simAsk(simTooMuchMemory)
		}
		for simHeld.length > 0 && simHeld.head.ptr().sim.since <= faketime {
			simRunnable.insert(simRunnable.tail.ptr(), simHeld.remove(nil))
		}
		simIsFiring = true
		pp.timers.check(faketime, nil)
		simIsFiring = false
		if simRunnable.length == 0 {
			continue
		}
		gp := simRunnable.remove(simChoose())
		simBeforeWoken = 0
		if simIsKilled(gp) {
			casgstatus(gp, _Grunnable, _Gwaiting)
			continue
		}
		if gp != simPrevious.ptr() || gp == simWoken.ptr() {
			simCounted = 0
		}
		simPrevious.set(gp)
		simWoken = 0
		gp.sim.since = faketime
		simSwitches++
		mixed := SimStream(simHash ^ uint64(faketime) ^ uint64(gp.sim.priority)<<32)
		simHash = mixed.Next()
		// Iterations in a library's initialisation or in a logger then affect no other goroutine.
		simMaps = SimStream(mixed.Next())
		simShowLife()
		return gp
	}
	return nil
}

// simWait advances the clock to the next event. It returns false if there is none.
func simWait(pp *p) bool {
	next := pp.timers.wakeTime()
	if next > faketime {
		// A sleeping thread wakes late.
		next = min(next, simDeadline) + 1 + int64(SimOrder.Below(uint32(simSettings.lateNs)))
	}
	if held := simHeld.head.ptr(); held != nil && (next == 0 || held.sim.since < next) {
		next = held.sim.since
	}
	faketime = max(faketime, next)
	return next != 0
}

// simChoose returns the goroutine that precedes the chosen one in simRunnable, or nil for the first.
func simChoose() (choice *g) {
	best := simRunnable.head.ptr()
	if simRunnable.length == 1 || faketime-best.sim.since > simPatience {
		return nil
	}
	if simSettings.order == simLikeGo {
		return simBeforeWoken.ptr()
	}
	count := min(simRunnable.length, simWindow)
	if simSettings.order == simAtRandom {
		count = 1 + SimOrder.Below(count)
	}
	for before := best; count > 1; count-- {
		gp := before.schedlink.ptr()
		if simSettings.order != simByPriority || gp.sim.priority > best.sim.priority {
			choice, best = before, gp
		}
		before = gp
	}
	return choice
}

// simHold stops the running goroutine for ns nanoseconds. With 0 it only yields.
func simHold(ns int64) {
	getg().sim.delay = ns
	goyield()
}

// simMapSeed is the hash seed of a new map. It is not drawn from a stream, because the compiler and
// package fmt create maps as they see fit.
//
//go:nosplit
func simMapSeed() uint64 {
	stream := SimStream(simHash)
	return stream.Next()
}

// simMapOffset decides where an iteration over a map starts.
//
//go:linkname simMapOffset
func simMapOffset() uint64 {
	if !getg().sim.isOwn {
		return 0
	}
	return simMaps.Next()
}

//go:linkname simUserRand
func simUserRand() uint64 { return simUser.Next() }

// simNameRand names temporary files, which must differ between runs.
//
//go:linkname simNameRand
func simNameRand() uint64 { return simNames.Next() }
