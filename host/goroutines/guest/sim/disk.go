// A write blocks its goroutine until it is durable, and only then can it be read. Other goroutines
// keep running. Writes become durable in the order in which they began. The slices in arguments and
// results are shared with the disk, and must not be modified.

package sim

import (
	"errors"
	"slices"
)

// ErrDisk means that a write failed, and changed nothing. It needs the input writeFailed.
var ErrDisk = errors.New("sim: the disk rejected the write")

// State is what a server stores besides its log and its snapshot.
type State struct {
	Term uint64
	// Vote is the vote in Term, or 0.
	Vote ID
	// Own is for the adapter.
	Own []byte
	// Says is what reports call a write that changes only Own. It is not stored.
	Says string
}

// Kind says what an entry means to the simulator.
type Kind uint8

const (
	Command Kind = iota
	// Noop is any entry that concerns neither the service nor the membership.
	Noop
	Config
)

// An Entry is one entry of the log.
type Entry struct {
	Index, Term uint64
	Kind        Kind
	// Tag is for the adapter.
	Tag uint8
	// Configuration is that of a Config entry.
	Configuration Configuration
	// Data is for the adapter, except in a Command. There it must be the bytes that this server got
	// from Propose, a Message or its disk, unless the peer has an application.
	Data []byte
	// Meta is for the adapter.
	Meta []byte
}

// A Snapshot replaces the log up to Index.
type Snapshot struct {
	Index, Term uint64
	// Configuration is the one at Index, or zero for the initial one.
	Configuration Configuration
	// Meta is for the adapter.
	Meta []byte
	// Data must be the bytes that this server got from Capture, a Message or its disk, unless the peer
	// has an application.
	Data []byte
}

var (
	state    State
	snapshot *Snapshot
	// entries are consecutive. A missing one has the index 0, and is neither the first nor the last.
	entries []Entry
	// writes are those that block, oldest first.
	writes []pendingWrite
)

type pendingWrite struct {
	change func()
	result chan error
}

// IsEmpty reports whether nothing is stored, so that a member of Bootstrap should bootstrap.
func IsEmpty() bool {
	return state.Term == 0 && len(state.Own) == 0 && snapshot == nil && len(entries) == 0
}

// LoadState returns the stored State.
func LoadState() State { return state }

// SaveState replaces the State atomically.
func SaveState(s State) error {
	if s.Vote != 0 {
		endBootstrap()
	}
	at := begin(outState, 0, 0)
	put(s.Term)
	put(uint64(s.Vote))
	putBytes(s.Own)
	putBytes(s.Says)
	s.Says = ""
	return write(at, "state", func() { state = s })
}

// FirstIndex returns the lowest index of a stored entry, or 0.
func FirstIndex() uint64 {
	if len(entries) == 0 {
		return 0
	}
	return entries[0].Index
}

// LastIndex returns the highest index of a stored entry, or 0.
func LastIndex() uint64 {
	if len(entries) == 0 {
		return 0
	}
	return entries[len(entries)-1].Index
}

// Get returns the entry at index, if there is one.
func Get(index uint64) (Entry, bool) {
	if at := index - FirstIndex(); at < uint64(len(entries)) {
		return entries[at], entries[at].Index != 0
	}
	return Entry{}, false
}

// Store writes consecutive entries. They may leave a gap, or overwrite others; later entries stay. A
// crash may keep any prefix of them.
func Store(batch []Entry) error {
	if len(batch) == 0 {
		return nil
	}
	at := begin(outStore, 0, 0)
	putEntries(batch)
	return write(at, "log", func() {
		for _, each := range batch {
			insert(each)
		}
	})
}

func insert(e Entry) {
	first := FirstIndex()
	if first == 0 {
		first = e.Index
	} else if e.Index < first {
		entries, first = slices.Insert(entries, 0, make([]Entry, first-e.Index)...), e.Index
	}
	for uint64(len(entries)) <= e.Index-first {
		entries = append(entries, Entry{})
	}
	entries[e.Index-first] = e
}

// Delete removes the entries with indices from from to to, inclusive.
func Delete(from, to uint64) error {
	at := begin(outDelete, 0, 0)
	put(from)
	put(min(to, maxNumber))
	return write(at, "log", func() {
		for i := range entries {
			if from <= entries[i].Index && entries[i].Index <= to {
				entries[i] = Entry{}
			}
		}
		for len(entries) > 0 && entries[0].Index == 0 {
			entries = entries[1:]
		}
		for len(entries) > 0 && entries[len(entries)-1].Index == 0 {
			entries = entries[:len(entries)-1]
		}
	})
}

// LoadSnapshot returns the stored snapshot, or nil.
func LoadSnapshot() *Snapshot { return snapshot }

// SaveSnapshot stores s atomically, unless the stored one has at least its index. It deletes no entry.
func SaveSnapshot(s Snapshot) error {
	// The checks read committed entries from the log after each step, so a snapshot must not replace one
	// in the step that commits it. Without an application, Capture has waited already.
	if e, ok := Get(s.Index); HasApplication && hasStarted && ok && e.Term == s.Term && s.Index > shownCommit {
		// The commits of a bootstrap show one step later.
		if isBootstrapping {
			awaitNextStep()
		}
		awaitNextStep()
	}
	at := begin(outSnapshot, 0, 0)
	putSnapshot(&s)
	return write(at, "write", func() {
		if snapshot == nil || s.Index > snapshot.Index {
			snapshot = &s
		}
	})
}

func awaitNextStep() {
	nextStep := make(chan struct{})
	paused = append(paused, nextStep)
	<-nextStep
}

// write ends the output that began at at, and makes the change when it is durable.
func write(at int, action string, change func()) error {
	if end(at); Tracing {
		record(action, 0, "", 0)
	}
	if !hasStarted || isBootstrapping {
		change()
		return nil
	}
	result := make(chan error, 1)
	writes = append(writes, pendingWrite{change, result})
	err := <-result
	if Tracing {
		record("resume", 0, "", 0)
	}
	return err
}

// finishWrites wakes the goroutines of the oldest writes.
func finishWrites(count int, err error) {
	for _, each := range writes[:count] {
		if err == nil {
			each.change()
		}
		each.result <- err
	}
	writes = slices.Delete(writes, 0, count)
}
