package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A readyLoop is the work that the library has handed out and that is not complete.
type readyLoop struct {
	// Like raft.Node, the server has at most one Ready in flight, and keeps stepping the node meanwhile.
	ready    raft.Ready
	inFlight bool
	// isHandedOver says that the service has been given that Ready's snapshot and entries.
	isHandedOver bool
	// With AsyncStorageWrites, these are the queues of the two threads instead.
	appends []pendingAppend
	applies []message

	// soft is the last SoftState in a Ready.
	soft raft.SoftState
	// awaited is the latest write of a Ready.
	awaited, durable raftsim.Token
	// unapplied lists the entries that the service has been given and that do not count as applied.
	unapplied []entry
	// The last index given to the service, and the last that it has reported as applied.
	handed, served            uint64
	appliedIndex, appliedTerm uint64
	// taken is a snapshot of the service that is not stored yet, or empty.
	taken snapshot
}

func (l *readyLoop) markServed(index uint64) {
	if index > l.served {
		l.served = index
	}
}

type pendingAppend struct {
	message
	write raftsim.Token
}

// processReady runs the Ready loop until it has to wait for the disk, the service or an input. It
// reports whether it began a Ready.
func (s *server) processReady() (began bool) {
	for count := 1; ; count++ {
		s.applyEntries()
		s.runThreads()
		if s.loop.inFlight && !s.finishReady() {
			return began
		}
		s.compact()
		if !s.node.HasReady() {
			if s.completeChange(); !s.node.HasReady() {
				return began
			}
		}
		s.loop.ready, began = s.node.ready(), true
		s.checkReady(&s.loop.ready, count)
		s.changes.isProposed = false
		if s.options.AsyncStorageWrites {
			s.dispatchReady()
		} else {
			s.beginReady()
		}
	}
}

// beginReady issues the writes of a Ready, and the messages that wait for them.
func (s *server) beginReady() {
	rd := &s.loop.ready
	s.loop.inFlight, s.loop.isHandedOver = true, false
	before, entries := s.storage.hard, readEntries(rd.Entries)
	s.save(readHardState(rd.HardState), rd.Snapshot, rd.Entries, rd.MustSync, nextChange(readEntries(rd.CommittedEntries), 0) < len(rd.CommittedEntries))
	s.requests.answerProposals(entries, s.node.status().Lead)
	// A leader may replicate while it writes (dissertation §10.2.1), unless the hard state changes.
	hard := s.storage.hard
	parallel := s.options.ParallelAppend && len(entries) > 0 && (hard == before ||
		s.options.SendUnsavedCommit && hard.Term == before.Term && hard.Commit < entries[0].Index)
	for _, m := range rd.Messages {
		if parallel && readMessage(m).Type == pb.MsgApp {
			s.transport.send(m, 0, false)
		} else {
			s.transport.send(m, s.loop.awaited, false)
		}
	}
	// Entries that earlier Readys have stored need not wait for this one's writes.
	last := len(rd.CommittedEntries) - 1
	if s.options.ApplyDuringWrite && raft.IsEmptySnap(rd.Snapshot) &&
		(last < 0 || len(entries) == 0 || readEntry(rd.CommittedEntries[last]).Index < entries[0].Index) {
		s.handOverReady()
	}
}

// save issues the writes of a Ready or a MsgStorageAppend.
func (s *server) save(hard hardState, received pbSnapshot, entries []pbEntry, mustSync, commitsChange bool) {
	mustSync = mustSync || s.options.Writes != writesMustSync || !raft.IsEmptySnap(received)
	before := s.out.LastWrite()
	s.storage.save(hard, received, entries, mustSync, commitsChange)
	if mustSync && s.out.LastWrite() != before {
		s.loop.awaited = s.out.LastWrite()
	}
}

// finishReady advances the node if the Ready in flight is complete, and reports whether it was.
func (s *server) finishReady() bool {
	if s.loop.durable < s.loop.awaited {
		return false
	}
	if !s.loop.isHandedOver {
		s.handOverReady()
	}
	if !s.isApplied(s.loop.handed) {
		return false
	}
	s.node.advance(s.loop.ready)
	s.loop.inFlight = false
	return true
}

func (s *server) handOverReady() {
	s.loop.isHandedOver = true
	s.handOver(s.loop.ready.Snapshot, s.loop.ready.CommittedEntries)
	s.requests.answerReads(s.loop.ready.ReadStates)
}

// handOver passes a snapshot and entries to the service. Either may be empty.
func (s *server) handOver(received pbSnapshot, committed []pbEntry) {
	if snapshot := readSnapshot(received); snapshot.Index > 0 {
		s.out.ApplySnapshot(toSnapshot(snapshot))
		s.loop.handed = snapshot.Index
		s.loop.unapplied = append(s.loop.unapplied, entry{Index: snapshot.Index, Term: snapshot.Term})
	}
	if entries := readEntries(committed); len(entries) > 0 {
		s.out.Apply(entries[0].Index, s.storage.toEntries(entries))
		s.loop.handed = entries[len(entries)-1].Index
		s.loop.unapplied = append(s.loop.unapplied, entries...)
		if commitsUnstableEntries && nextChange(entries, 0) < len(entries) {
			// A sole voter may have committed entries that no Ready has shown. The view must show them
			// before the service has applied a change, or they would be counted by the new voters.
			s.loop.markServed(s.loop.handed)
		}
	}
	s.applyEntries()
}

// isApplied reports whether the library may be told that index, which the service has been given,
// is applied.
func (s *server) isApplied(index uint64) bool {
	return !s.options.AwaitService || index <= s.loop.served
}

// applyEntries passes configuration changes to the library as their entries are applied.
func (s *server) applyEntries() {
	for len(s.loop.unapplied) > 0 && s.isApplied(s.loop.unapplied[0].Index) {
		e := s.loop.unapplied[0]
		s.loop.unapplied = s.loop.unapplied[1:]
		if isChange(e) {
			s.applyChange(e)
		}
		s.loop.appliedIndex, s.loop.appliedTerm = e.Index, e.Term
	}
}

// compact stores the service's snapshot once the library knows that its index is applied.
func (s *server) compact() {
	if taken := s.loop.taken; taken.Index > 0 && taken.Index <= s.node.status().Applied {
		s.loop.taken = snapshot{}
		s.storage.compact(taken.Index, taken.Data)
	}
}

// dispatchReady routes the messages of a Ready under AsyncStorageWrites.
func (s *server) dispatchReady() {
	rd := &s.loop.ready
	for _, each := range rd.Messages {
		switch m := readMessage(each); m.To {
		case appendThread:
			s.beginAppend(m)
		case applyThread:
			s.handOver(makeSnapshot(snapshot{}), m.Entries)
			s.loop.applies = append(s.loop.applies, m)
		}
	}
	s.requests.answerProposals(readEntries(rd.Entries), s.node.status().Lead)
	s.requests.answerReads(rd.ReadStates)
	for _, each := range rd.Messages {
		switch m := readMessage(each); {
		case m.To == appendThread || m.To == applyThread:
		case m.Type == pb.MsgVote && s.options.HoldVoteRequests:
			s.transport.send(each, s.loop.awaited, false)
		default:
			// These two promise nothing, so their term may be ahead of the disk.
			isHarmless := m.Type == pb.MsgHeartbeatResp || m.Type == pb.MsgTransferLeader
			s.transport.send(each, 0, isHarmless && s.loop.durable < s.loop.awaited)
		}
	}
}

// beginAppend issues the writes of a MsgStorageAppend, and the responses to other servers that wait
// for them.
func (s *server) beginAppend(m message) {
	hard := hardState{m.Term, m.Vote, m.Commit}
	// Later responses may depend on a term or a vote.
	mustSync := len(m.Responses) > 0 || hard.Term > 0 && (hard.Term != s.storage.hard.Term || hard.Vote != s.storage.hard.Vote)
	commitsChange := s.storage.logged.upTo(s.storage.written.Commit).last().index < s.storage.logged.last().index
	s.save(hard, m.Snapshot, m.Entries, mustSync, commitsChange)
	for _, response := range m.Responses {
		if readMessage(response).To != s.config.ID {
			s.transport.send(response, s.loop.awaited, false)
		}
	}
	s.loop.appends = append(s.loop.appends, pendingAppend{m, s.loop.awaited})
}

// runThreads completes the local messages whose work is done, and delivers their responses.
func (s *server) runThreads() {
	for len(s.loop.appends) > 0 && s.loop.appends[0].write <= s.loop.durable {
		m := s.loop.appends[0].message
		s.loop.appends = s.loop.appends[1:]
		store(s.storage.MemoryStorage, m.Snapshot, m.Entries)
		s.handOver(m.Snapshot, nil)
		s.respond(m)
	}
	for len(s.loop.applies) > 0 {
		m := s.loop.applies[0]
		if !s.isApplied(readEntry(m.Entries[len(m.Entries)-1]).Index) {
			return
		}
		s.loop.applies = s.loop.applies[1:]
		s.respond(m)
	}
}

func (s *server) respond(m message) {
	for _, response := range m.Responses {
		if readMessage(response).To == s.config.ID {
			s.node.step(response)
		}
	}
}
