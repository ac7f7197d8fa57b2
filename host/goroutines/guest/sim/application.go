// An application runs its own state machine and answers clients itself. Its commands and snapshots
// are any bytes. ../../application.ts is the other side.

package sim

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// An Operation is a request of a client. Every written value is unique.
type Operation struct {
	// F is "read", or one of the writes that ownStore lists: "write", "append", "cas" or "delete".
	F, Key string
	// Value is what a write sets or an append adds. A cas sets To if the key has the value From.
	Value, From, To string
	// JSON is the whole operation, for a service that has other ones.
	JSON []byte
	// A store with sessions gets each retry with the same ID, Client and Sequence. A client has one
	// operation at a time, and numbers them from 1.
	ID               string
	Client, Sequence uint64
}

// ErrRefused means that an operation definitely had no effect. After any other error, it may still
// take effect at any time.
var ErrRefused = errors.New("refused")

// An Application is one server of the user's store.
type Application struct {
	// Execute calls the client API, in a goroutine of its own. A read answers with a string or a
	// []byte, which is empty or nil if the key has no value. A cas answers with whether it wrote, and
	// the other writes with nil. Another service answers with a json.RawMessage.
	Execute func(Operation) (any, error)
	// State returns the replicated data, such as the store's map. It is called between the calls of
	// the state machine, and the result must be equal on all servers that have applied the same
	// entries. Private fields count, but locks, channels and functions do not.
	State func() any
}

// opener is the argument of RegisterApplication.
var opener any

// RegisterApplication must be called by an init function. open is called whenever the server starts.
// It creates an empty state machine, and passes it to start in place of the library's constructor:
//
//	sim.RegisterApplication(func(start func(raft.FSM) *raft.Raft) sim.Application { ... })
func RegisterApplication[Machine, Raft any](open func(start func(Machine) Raft) Application) {
	opener = open
}

// OpenApplication is for adapters. It calls the function that the user has registered, and panics if
// there is none of this type.
func OpenApplication[Machine, Raft any](start func(Machine) Raft) Application {
	open, ok := opener.(func(func(Machine) Raft) Application)
	if !ok {
		panic(fmt.Sprintf("sim: an init function must pass a %T to RegisterApplication", open))
	}
	return open(start)
}

// HasApplication reports whether the peer runs an application. It is set before the server starts.
var HasApplication bool

// shortReads is false without the rule Short Reads.
var shortReads bool

// SnapshotReader returns data as the stream from which an application restores its state. A Read
// returns half of what it could. One from a file is short too, but only beyond the first 4 kB.
func SnapshotReader(data []byte) io.Reader {
	if !shortReads {
		return bytes.NewReader(data)
	}
	restoring = &shortReader{rest: data}
	return restoring
}

// These tell ../../short-reads.ts that a read was short, and that Restore has coped with it.
const readWasShort, readWasRepeated = "\x00short read\x00", "\x00repeated read\x00"

// restoring is the stream of a Restore that has not returned.
var restoring *shortReader

type shortReader struct {
	rest []byte
	// wasShort describes the last Read.
	wasShort bool
}

func (r *shortReader) Read(into []byte) (int, error) {
	if len(r.rest) == 0 {
		return 0, io.EOF
	}
	whole := min(len(into), len(r.rest))
	size := copy(into, r.rest[:(whole+1)/2])
	if r.rest, r.wasShort = r.rest[size:], size < whole; r.wasShort {
		print(readWasShort)
	}
	return size, nil
}

// endRestore clears the suspicion, unless Restore has stopped at a short read. A decoder may leave a newline.
func endRestore() {
	if r := restoring; r != nil && !(r.wasShort && len(bytes.TrimSpace(r.rest)) > 0) {
		print(readWasRepeated)
	}
	restoring = nil
}

// SnapshotEnded reports the result of an attempt to encode the application's state. A campaign counts
// the errors, and fails if no attempt has succeeded.
func SnapshotEnded(err error) {
	message := ""
	if err != nil {
		message = err.Error()
	}
	at := begin(outSnapshotEnded, bit(err != nil), 0)
	putBytes(message)
	end(at)
}

// A Use is a kind of call to the application's state machine.
type Use int

const (
	AfterApply Use = iota
	AfterSnapshot
	AfterRestore
)

// Show has the checks compare the application's state with that of the other servers. It must follow
// each call of the state machine, in the same goroutine. index is that of the last entry that the
// state reflects.
func Show(use Use, index uint64) {
	if use == AfterRestore {
		endRestore()
	}
	if index == 0 {
		return
	}
	if Tracing {
		record("shown", int(index), fmt.Sprint(int(use)), 0)
	}
	if !hasStarted {
		// The server is not known yet, and neither is its State.
		showAtStart = index
		return
	}
	show(use, index)
}

// UsesResult says that the calling goroutine has taken the state machine's result for the entry at index.
// If Execute then answers wrongly, the report names the line that returned this result.
func UsesResult(index uint64) {
	if Tracing && HasApplication {
		record("uses", int(index), "", 0)
	}
}

// showAtStart is the index of the state that the application has restored while it started, or 0.
var showAtStart uint64

func show(use Use, index uint64) {
	digest := digestOf(server.Application.State())
	at := begin(outShown, int(index), int(use))
	put(uint64(digest))
	end(at)
}

// How a call has ended.
const (
	answeredNothing = iota
	answeredText
	answeredJSON
	failed
	refused
)

func readOperation(r *reader) Operation {
	text := func() string { return string(r.bytes()) }
	return Operation{text(), text(), text(), text(), text(), r.bytes(), text(), r.number(), r.number()}
}

func execute(call int, operation Operation) {
	answer, err := server.Application.Execute(operation)
	kind, data := failed, []byte(nil)
	if err == nil {
		kind, data = encodeAnswer(answer)
	} else if data = []byte(err.Error()); errors.Is(err, ErrRefused) {
		kind = refused
	}
	at := begin(outExecuted, call, kind)
	putBytes(data)
	if end(at); Tracing {
		record("executed", call, "", 0)
	}
}

func encodeAnswer(answer any) (kind int, data []byte) {
	switch answer := answer.(type) {
	case nil:
		return answeredNothing, nil
	case string:
		return answeredText, []byte(answer)
	case []byte:
		return answeredText, answer
	case bool:
		return answeredJSON, fmt.Append(nil, answer)
	case interface{ MarshalJSON() ([]byte, error) }:
		if data, err := answer.MarshalJSON(); err == nil {
			return answeredJSON, data
		}
	}
	panic(fmt.Sprintf("sim: Execute answered with a %T; expected nil, a string, a []byte, a bool or a json.RawMessage", answer))
}
