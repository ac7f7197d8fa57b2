package sim

import (
	"errors"
	"runtime"
	"time"
)

// A Message is a request or a reply. The simulator reads Type, Term, OK and Match; reports also show
// the others. Commands and snapshots must travel in Entries and Snapshot.
type Message struct {
	// Type is one of the peer's kinds.
	Type                         string
	Term, Index, LogTerm, Commit uint64
	// Match is the index that a reply acknowledges, or 0.
	Match uint64
	// OK means that a vote is granted, or that a request succeeded.
	OK       bool
	Extra    [2]uint64
	Data     []byte
	Error    string
	Entries  []Entry
	Snapshot *Snapshot
}

// ErrTimeout means that no reply arrived in time. The request may still be served.
var ErrTimeout = errors.New("sim: the call timed out")

// ErrBroken means that the connection was refused or has broken. The request may still be served. It
// needs the input sendFailed.
var ErrBroken = errors.New("sim: the connection has broken")

// Call sends a request on a connection of its own, and waits for the reply.
func Call(to ID, m *Message, timeout time.Duration) (*Message, error) {
	return request(to, m, 0, 0).Wait(timeout)
}

// Send sends a request whose reply, if there is one, is ignored.
func Send(to ID, m *Message) {
	lastCall++
	emitRequest(to, m, 0, 0)
}

// A Stream is a connection whose requests are served one at a time, in order. None that follows a
// lost one is served.
type Stream struct {
	to, number, sent int
}

// Open returns a new Stream.
func Open(to ID) *Stream {
	lastCall++
	return &Stream{to: to, number: lastCall}
}

// Start sends a request without waiting.
func (s *Stream) Start(m *Message) *Pending {
	s.sent++
	return request(s.to, m, s.number, s.sent-1)
}

// A Pending is a request that was sent.
type Pending struct {
	call int
	// deadline is 0 until Wait is called.
	deadline int64
	reply    *Message
	isDone   bool
	isBroken bool
	wake     chan struct{}
}

// Wait returns the reply, ErrTimeout or ErrBroken. Only one goroutine may call it at a time.
func (p *Pending) Wait(timeout time.Duration) (*Message, error) {
	if !p.isDone {
		p.deadline, p.wake = runtime.SimNow+int64(min(timeout, maxTimeout)), make(chan struct{})
		if <-p.wake; Tracing {
			record("resume", 0, "", 0)
		}
	}
	if p.isBroken {
		return nil, ErrBroken
	} else if p.reply == nil {
		return nil, ErrTimeout
	}
	return p.reply, nil
}

const maxTimeout = 1000 * time.Hour

var (
	lastCall int
	// requests is the number of requests that have arrived.
	requests int
	// open has the unanswered requests. They need no timer each, because time passes only in ticks.
	open []*Pending
	// lastServed has, for each incoming stream, a channel that is closed when its last request is served.
	lastServed = map[int]chan struct{}{}
)

func request(to ID, m *Message, stream, position int) *Pending {
	lastCall++
	p := &Pending{call: lastCall}
	open = append(open, p)
	emitRequest(to, m, stream, position)
	return p
}

func emitRequest(to ID, m *Message, stream, position int) {
	at := begin(outRequest, to, lastCall)
	put(uint64(stream))
	put(uint64(position))
	putMessage(m)
	if end(at); Tracing {
		record("send", to, "", 0)
	}
}

// complete ends the call open[i].
func complete(i int, reply *Message) {
	p, last := open[i], len(open)-1
	open[i], open = open[last], open[:last]
	if p.reply, p.isDone = reply, true; p.wake != nil {
		close(p.wake)
	}
}

func receiveReply(call int, data []byte) {
	for i, p := range open {
		if p.call == call {
			complete(i, newReader(data).message())
			return
		}
	}
}

func failCall(call int) {
	for i, p := range open {
		if p.call == call {
			p.isBroken = true
			complete(i, nil)
			return
		}
	}
}

// expire ends the calls whose time is up, and reports whether there were any.
func expire() bool {
	count := len(open)
	for i := count - 1; i >= 0; i-- {
		if deadline := open[i].deadline; deadline != 0 && deadline <= runtime.SimNow {
			complete(i, nil)
		}
	}
	return len(open) < count
}

// noteDeadlines makes the next timer no later than the next timeout.
func noteDeadlines() {
	for _, p := range open {
		if p.deadline != 0 && (nextTimer == 0 || p.deadline < nextTimer) {
			nextTimer = p.deadline
		}
	}
}

func receiveRequest(from ID, id int, r *reader) {
	requests++
	var turn, done chan struct{}
	if stream := int(r.number()); stream != 0 {
		turn, done = lastServed[stream], make(chan struct{})
		lastServed[stream] = done
	}
	go serve(from, id, r.message(), turn, done)
}

func serve(from ID, id int, m *Message, turn, done chan struct{}) {
	if turn != nil {
		<-turn
	}
	if reply := server.Serve(from, m); reply != nil {
		at := begin(outReply, from, id)
		putMessage(reply)
		if end(at); Tracing {
			record("reply", from, "", 0)
		}
	}
	if done != nil {
		close(done)
	}
}
