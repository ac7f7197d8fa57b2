// Handles the simulator's inputs. ../../server.ts is the other side.

package sim

import (
	"encoding/binary"
	"runtime"
	"strings"
	"time"
)

const (
	inBoot = iota
	inAdvance
	inRequest
	inReply
	inPersisted
	inWriteFailed
	inPropose
	inRead
	inReconfigure
	inTransfer
	inSnapshot
	inCaptured
	inExecute
	inCallFailed
	inClock
)

const (
	outView = iota
	outStarted
	outRequest
	outReply
	outState
	outStore
	outDelete
	outSnapshot
	outApply
	outRestore
	outCapture
	outReadReady
	outReturned
	outExecuted
	outShown
	outSnapshotEnded
)

var (
	startServer func() Server
	server      Server
	hasStarted  bool
	view        View
	// These are from the view at the end of the last step. A traced step changes view itself earlier.
	shownRole   Role
	shownCommit uint64
	// reportsErrors is set if the host wants the messages of failed calls.
	reportsErrors bool
	// isBootstrapping extends an application's first start until its goroutines wait or it votes. A Ready
	// loop stores the entries of raft.StartNode only after the start function has returned.
	isBootstrapping bool
	// clockOffset is the part of runtime.SimEpoch that the host has added. See ../../wall-clock.ts.
	clockOffset int64
	sharesClock bool
)

// isBlocked reports whether a change may be half done: a goroutine is paused, or a received snapshot
// waits for a state machine that lags.
func isBlocked() bool {
	return len(paused) > 0 || lagging > 0 && snapshot != nil && snapshot.Index > view.Applied
}

// step handles one input at the time until, and runs until every goroutine is blocked.
func step(kind, a, b int, data []byte, until int64, seed uint32) {
	if kind == inClock {
		runtime.SimEpoch += 1000*int64(a) - clockOffset
		clockOffset, sharesClock = 1000*int64(a), true
		return
	}
	seedStep(seed)
	trace = trace[:0]
	if kind != inAdvance {
		// No two steps see the same time.
		runtime.SimNow = max(runtime.SimNow+100, until)
	}
	resumed := paused
	paused, mayPause = nil, kind != inBoot
	dispatch(kind, a, b, data)
	resume(resumed)
	settle(until)
	if conclude(until); kind == inAdvance && expire() {
		settle(0)
	}
	if !hasStarted {
		panic("sim: the function that was passed to Register does not return")
	}
	endBootstrap()
	noteDeadlines()
	emitView()
}

// endBootstrap makes later writes wait for the disk.
func endBootstrap() {
	if isBootstrapping && hasStarted {
		emit(outStarted, 0, 0, nil)
	}
	isBootstrapping = false
}

func dispatch(kind, a, b int, data []byte) {
	switch kind {
	case inBoot:
		runtime.SimStart()
		// Servers that seed a generator with the time must get different seeds.
		skew := int64(runtime.SimUser.Below(1e6))
		if sharesClock {
			skew = skew%60*(MaxServers+1) + int64(a)
		}
		runtime.SimEpoch += skew
		Me, Servers = a, b
		load(newReader(data))
		go start()
	case inRequest:
		receiveRequest(a, b, newReader(data))
	case inReply:
		receiveReply(a, data)
	case inCallFailed:
		failCall(a)
	case inExecute:
		go execute(a, readOperation(newReader(data)))
	case inPersisted:
		finishWrites(a, nil)
	case inWriteFailed:
		finishWrites(len(writes), ErrDisk)
	case inPropose:
		go func() { returned(a, server.Propose(handle(a))) }()
	case inRead:
		need(server.Read != nil, "Read")
		go read(a)
	case inReconfigure:
		wanted := newReader(data).configuration()
		need(server.Reconfigure != nil, "Reconfigure")
		go func() { returned(a, server.Reconfigure(wanted.Voters, wanted.Learners)) }()
	case inTransfer:
		need(server.Transfer != nil, "Transfer")
		go func() { returned(b, server.Transfer(a)) }()
	case inSnapshot:
		if server.Snapshot != nil {
			go server.Snapshot()
		}
	case inCaptured:
		for _, each := range captures {
			each <- Snapshot{Index: uint64(a), Data: handle(b)}
		}
		captures = nil
	}
}

// handle returns the bytes that stand for a command or for the content of a snapshot.
func handle(number int) []byte { return binary.LittleEndian.AppendUint32(nil, uint32(number)) }

func need(isSet bool, name string) {
	if !isSet {
		panic("sim: the peer needs Server." + name + ", which is nil")
	}
}

func load(r *reader) {
	Bootstrap = r.configuration()
	ElectionTimeout = time.Duration(r.number()) * time.Microsecond
	MaxEntries, Verbose, pausesPerMille = int(r.number()), r.number() != 0, uint32(r.number())
	reportsErrors, HasApplication = r.number() != 0, r.number() != 0
	isBootstrapping, shortReads = r.number() != 0, r.number() != 0
	kinds, options = strings.Split(string(r.bytes()), "\n"), string(r.bytes())
	state = State{Term: r.number(), Vote: ID(r.number()), Own: r.bytes()}
	if r.number() != 0 {
		snapshot = r.snapshot()
		applied = snapshot.Index
	}
	for r.at < len(r.data) {
		for _, each := range r.entries() {
			insert(each)
		}
	}
}

func start() {
	if startServer == nil {
		panic("sim: the adapter does not call Register in an init function")
	}
	server = startServer()
	need(server.Serve != nil, "Serve")
	if HasApplication {
		need(server.Application.Execute != nil, "Application.Execute")
		need(server.Application.State != nil, "Application.State")
	} else {
		need(server.Propose != nil, "Propose")
	}
	need(server.View != nil, "View")
	if hasStarted = true; !isBootstrapping {
		emit(outStarted, 0, 0, nil)
	}
	if showAtStart != 0 {
		show(AfterRestore, showAtStart)
	}
}

func read(request int) {
	if index, err := server.Read(); err != nil {
		returned(request, err)
	} else {
		if emit(outReadReady, request, int(index), nil); Tracing {
			record("reply", 0, "", 0)
		}
	}
}

// returned reports the end of a call. The host passes 0 for a call that it does not follow.
func returned(request int, err error) {
	if request == 0 {
		return
	}
	var message []byte
	if err != nil && reportsErrors {
		message = []byte(err.Error())
	}
	if emit(outReturned, request, bit(err != nil), message); Tracing && (err != nil || reportsErrors) {
		record("reply", 0, "", 0)
	}
}

// observe reads the server's view. It draws none of the random numbers of other goroutines.
func observe() {
	maps := runtime.SimMaps
	view, observerID = View{}, runtime.SimGoroutine()
	server.View(&view)
	observerID, runtime.SimMaps = 0, maps
}

func emitView() {
	Tracing = false
	observe()
	shownRole, shownCommit = view.Role, view.Commit
	at := begin(outView, int(view.Role), view.Leader)
	put(view.Term)
	put(view.Commit)
	put(view.Applied)
	putConfiguration(view.Configuration)
	for id := 1; id <= Servers && view.Role == Leader; id++ {
		put(view.Progress[id].Match)
		put(view.Progress[id].Next)
	}
	end(at)
}
