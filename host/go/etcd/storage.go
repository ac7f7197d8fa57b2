package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A storage is a MemoryStorage that is backed by the simulated disk.
type storage struct {
	*raft.MemoryStorage
	out *raftsim.Output
	// hard is the hard state of the latest Ready. written is the one last sent to the disk, whose
	// commit index may be older.
	hard, written pb.HardState
	// logged has the configuration that each entry should produce. applied has those that the
	// library returned for the entries applied so far.
	logged, applied history
	// scratch is reused by toEntries.
	scratch []raftsim.Entry
}

func openStorage(config *raftsim.Config, out *raftsim.Output) *storage {
	disk := &config.Durable
	s := &storage{MemoryStorage: raft.NewMemoryStorage(), out: out}
	s.written = pb.HardState{Term: disk.Term, Vote: disk.VotedFor, Commit: disk.CommitIndex}
	s.hard = s.written
	if disk.Snapshot == nil {
		s.resetHistories(0, pb.ConfState{Voters: config.Bootstrap.Voters, Learners: config.Bootstrap.Learners})
	} else {
		s.restore(fromSnapshot(disk.Snapshot))
	}
	if s.hard.Commit < s.snapshotIndex() {
		s.hard.Commit = s.snapshotIndex()
	}
	s.append(fromEntries(s.snapshotIndex()+1, disk.Entries))
	return s
}

// InitialState implements raft.Storage. The configuration matches raft.Config.Applied.
func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.hard, s.configuration(), nil
}

// Snapshot implements raft.Storage. A server ignores a snapshot whose configuration omits it, so
// the leader needs a new one after it has added a server.
func (s *storage) Snapshot() (pb.Snapshot, error) {
	snapshot, err := s.MemoryStorage.Snapshot()
	then, now := snapshot.Metadata.ConfState, s.configuration()
	for _, members := range [][]uint64{now.Voters, now.Learners} {
		for _, id := range members {
			if !contains(then.Voters, id) && !contains(then.Learners, id) {
				s.out.RequestSnapshot()
				return pb.Snapshot{}, raft.ErrSnapshotTemporarilyUnavailable
			}
		}
	}
	return snapshot, err
}

// configuration returns the configuration in use.
func (s *storage) configuration() pb.ConfState { return s.applied.last().state }

func (s *storage) snapshotIndex() uint64 {
	snapshot, err := s.MemoryStorage.Snapshot()
	must(err)
	return snapshot.Metadata.Index
}

func (s *storage) lastIndex() uint64 {
	index, err := s.LastIndex()
	must(err)
	return index
}

// save writes what rd contains. A crash may keep any prefix of the writes, so each prefix must be a
// state that the library can restart from: the term precedes the entries of that term, and entries
// precede the commit index that covers them.
func (s *storage) save(rd *raft.Ready) {
	if !raft.IsEmptyHardState(rd.HardState) {
		s.hard = rd.HardState
	}
	before := s.out.LastWrite()
	if s.hard.Term != s.written.Term || s.hard.Vote != s.written.Vote {
		s.written.Term, s.written.Vote = s.hard.Term, s.hard.Vote
		s.out.SaveHardState(s.hard.Term, s.hard.Vote)
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		s.saveReceivedSnapshot(rd.Snapshot)
	}
	s.saveEntries(rd.Entries)
	// A commit index alone needs no write (see Ready.MustSync), unless it changes the configuration.
	if s.out.LastWrite() != before || nextChange(rd.CommittedEntries, 0) < len(rd.CommittedEntries) {
		s.saveCommit(s.hard.Commit)
	}
}

func (s *storage) saveReceivedSnapshot(snapshot pb.Snapshot) {
	index := snapshot.Metadata.Index
	// The library has discarded its whole log, but the disk keeps a log that agrees with a snapshot.
	term, err := s.Term(index)
	keepsSuffix := err == nil && term == snapshot.Metadata.Term && s.lastIndex() > index
	s.restore(snapshot)
	s.out.SaveSnapshot(toSnapshot(snapshot), 0)
	if keepsSuffix {
		s.out.AppendEntries(index, nil)
	}
}

// saveEntries stores the commit index before each configuration change. The library relies on a
// server that holds a change knowing that the previous change is committed. Otherwise the server
// could restart two configurations behind, and be elected by a quorum that is no longer one.
func (s *storage) saveEntries(entries []pb.Entry) {
	s.append(entries)
	for len(entries) > 0 {
		after, count := entries[0].Index-1, nextChange(entries, 1)
		if isChange(entries[0]) && s.logged.upTo(after).last().index > s.written.Commit {
			s.saveCommit(after)
		}
		s.out.AppendEntries(after, s.toEntries(entries[:count]))
		entries = entries[count:]
	}
}

// saveCommit stores the commit index, but no more than limit.
func (s *storage) saveCommit(limit uint64) {
	if limit > s.hard.Commit {
		limit = s.hard.Commit
	}
	if limit > s.written.Commit {
		s.written.Commit = limit
		s.out.SaveCommit(s.written.Term, s.written.Vote, limit)
	}
}

// compact stores a snapshot of the service. As in etcd, the last entries that it covers stay in
// memory for slow followers, but do not survive a restart.
func (s *storage) compact(index uint64, data []byte, trailingEntries uint64) {
	if index <= s.snapshotIndex() {
		return
	}
	state := s.applied.at(index)
	snapshot, err := s.CreateSnapshot(index, &state, data)
	must(err)
	s.out.SaveSnapshot(toSnapshot(snapshot), 0)
	first, err := s.FirstIndex()
	must(err)
	if index >= first+trailingEntries {
		must(s.Compact(index - trailingEntries))
	}
}

func (s *storage) restore(snapshot pb.Snapshot) {
	must(s.ApplySnapshot(snapshot))
	s.resetHistories(snapshot.Metadata.Index, snapshot.Metadata.ConfState)
}

func (s *storage) resetHistories(index uint64, state pb.ConfState) {
	s.logged, s.applied = history{{index, state}}, history{{index, state}}
}

func (s *storage) append(entries []pb.Entry) {
	if len(entries) == 0 {
		return
	}
	must(s.Append(entries))
	s.logged = s.logged.upTo(entries[0].Index - 1)
	for _, e := range entries {
		if isChange(e) {
			s.logged = append(s.logged, configurationAt{e.Index, afterChange(s.logged.last().state, decodeChange(e))})
		}
	}
}

// isChange ignores EntryConfChange, because this program proposes only ConfChangeV2.
func isChange(e pb.Entry) bool { return e.Type == pb.EntryConfChangeV2 }

// nextChange returns the position of the first change at or after start, or len(entries).
func nextChange(entries []pb.Entry, start int) int {
	for start < len(entries) && !isChange(entries[start]) {
		start++
	}
	return start
}

// toEntries converts entries of the log. The result is valid until the next call.
func (s *storage) toEntries(entries []pb.Entry) []raftsim.Entry {
	s.scratch = s.scratch[:0]
	for _, e := range entries {
		entry := raftsim.Entry{Term: e.Term, Command: e.Data}
		if isChange(e) {
			entry = raftsim.Entry{Term: e.Term, Configuration: toConfiguration(s.logged.at(e.Index)), Context: toContext(e.Data)}
		}
		s.scratch = append(s.scratch, entry)
	}
	return s.scratch
}

func fromEntries(first uint64, entries []raftsim.Entry) []pb.Entry {
	result := make([]pb.Entry, len(entries))
	for i, e := range entries {
		result[i] = pb.Entry{Index: first + uint64(i), Term: e.Term, Data: e.Command}
		if e.Configuration != nil {
			result[i].Type, result[i].Data = pb.EntryConfChangeV2, fromContext(e.Context)
		}
	}
	return result
}

func toSnapshot(snapshot pb.Snapshot) raftsim.Snapshot {
	meta := snapshot.Metadata
	state, err := meta.ConfState.Marshal()
	must(err)
	return raftsim.Snapshot{
		Index:         meta.Index,
		Term:          meta.Term,
		Configuration: toConfiguration(meta.ConfState),
		Data:          snapshot.Data,
		Context:       toContext(state),
	}
}

func fromSnapshot(snapshot *raftsim.Snapshot) pb.Snapshot {
	meta := pb.SnapshotMetadata{Index: snapshot.Index, Term: snapshot.Term}
	must(meta.ConfState.Unmarshal(fromContext(snapshot.Context)))
	return pb.Snapshot{Data: snapshot.Data, Metadata: meta}
}

// toContext wraps a ConfChangeV2 or a ConfState, which say more than the simulator's configuration.
func toContext(protobuf []byte) raftsim.JSON {
	var context raftsim.Object
	return context.Bytes("protobuf", protobuf).JSON()
}

func fromContext(context raftsim.JSON) []byte { return context.Field("protobuf").Bytes() }
