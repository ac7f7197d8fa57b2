// This file replaces the handling of a Ready in a copy of examples/etcd-node. The test sets order, which
// lists the steps: a space separates those that follow each other, and "&" before a step runs it in a
// goroutine of its own, until "wait".
package etcdnode

import (
	"strings"
	"sync"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// steps has what the loop keeps from one Ready to the next.
type steps struct {
	// isCommand describes the last applied entry.
	isLeader, isCommand bool
	// queue leads to the goroutine that applies, in the orders that have one.
	queue chan func()
	// writing is held for each use of the disk, and for the same change of the library's storage.
	writing sync.Mutex
}

func (s *Server) handle(order string, ready raft.Ready) {
	if ready.SoftState != nil {
		s.isLeader = ready.RaftState == raft.StateLeader
	}
	var running sync.WaitGroup
	for _, name := range strings.Fields(order) {
		if name == "wait" {
			running.Wait()
		} else if name, isParallel := strings.CutPrefix(name, "&"); isParallel {
			running.Go(func() { s.step(name, ready) })
		} else {
			s.step(name, ready)
		}
	}
}

func (s *Server) step(name string, ready raft.Ready) {
	hasSnapshot := !raft.IsEmptySnap(ready.Snapshot)
	switch name {
	case "save":
		s.save(ready.HardState, ready.Snapshot, ready.Entries)
	case "saveSnapshot":
		s.save(nil, ready.Snapshot, nil)
	case "saveEntries":
		s.save(nil, nil, ready.Entries)
	case "saveHardState":
		s.save(ready.HardState, nil, nil)
	case "saveEntriesUnlessSnapshot":
		if !hasSnapshot {
			s.save(nil, nil, ready.Entries)
		}
	case "saveSnapshotWithItsEntries":
		if hasSnapshot {
			s.save(nil, ready.Snapshot, ready.Entries)
		}
	case "saveIfMustSync":
		if ready.MustSync || hasSnapshot {
			s.save(ready.HardState, ready.Snapshot, ready.Entries)
		}
	case "remember":
		s.writing.Lock()
		defer s.writing.Unlock()
		s.remember(ready.HardState, ready.Snapshot, ready.Entries)
	case "send":
		s.send(ready.Messages)
	case "leaderSends", "followerSends":
		if s.isLeader == (name == "leaderSends") {
			s.send(ready.Messages)
		}
	case "apply":
		s.restore(ready.Snapshot)
		s.apply(ready.CommittedEntries)
		s.answerReads(ready.ReadStates)
	case "applyUncommitted":
		s.restore(ready.Snapshot)
		s.apply(ready.Entries)
	case "queueApply":
		s.enqueue(func() { s.step("apply", ready) })
	case "compact":
		s.compactIfDue()
	case "queueCompact":
		s.enqueue(s.compactIfDue)
	case "advance":
		s.Node.Advance()
	default:
		panic("no step " + name)
	}
}

func (s *Server) save(hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.config.Disk.Save(hard, snapshot, entries)
}

func (s *Server) enqueue(work func()) {
	if s.queue == nil {
		s.queue = make(chan func(), 16)
		go func() {
			for each := range s.queue {
				each()
			}
		}()
	}
	s.queue <- work
}

// compactIfDue takes a snapshot, unless a received one has overtaken the state machine.
func (s *Server) compactIfDue() {
	s.writing.Lock()
	defer s.writing.Unlock()
	first, _ := s.storage.FirstIndex()
	if s.isCommand && s.applied >= first && s.applied-s.snapshotIndex >= s.config.SnapshotEvery {
		s.compact()
	}
}
