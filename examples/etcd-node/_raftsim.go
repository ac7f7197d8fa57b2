// This file gives the application a simulated disk and network, and shows its state to the checks.
// raft-sim compiles it as part of this package. Go's own tools ignore it, because of its name.
package etcdnode

import (
	"context"
	"errors"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
	"raftsim/sim"
)

func init() {
	sim.Register(startSimulated)
	// The codec builds its tables on first use. Done here, that is not repeated at each start.
	wire, _ := proto.Marshal(&pb.Message{Entries: []*pb.Entry{{}}, Snapshot: toSnapshot(&sim.Snapshot{})})
	must(proto.Unmarshal(wire, &pb.Message{}))
}

func startSimulated() sim.Server {
	disk, machine := &simDisk{}, &shownStore{Store: NewStore()}
	s := Start(Config{
		ID:              uint64(sim.Me),
		Voters:          voters(),
		ElectionTimeout: sim.ElectionTimeout,
		SnapshotEvery:   uint64(sim.Int("snapshotEvery")),
		Disk:            disk,
		Send:            sendSimulated,
		Machine:         machine,
	})
	var shown sim.View
	return sim.Server{
		Serve: func(_ sim.ID, m *sim.Message) *sim.Message {
			received := &pb.Message{}
			must(proto.Unmarshal(m.Data, received))
			// Step blocks a forwarded proposal while no leader is known.
			ctx, cancel := context.WithTimeout(context.Background(), sim.ElectionTimeout)
			defer cancel()
			_ = s.Node.Step(ctx, received)
			return nil
		},
		Application: sim.Application{
			Execute: func(op sim.Operation) (answer any, err error) {
				if op.F == "read" {
					answer, err = s.Read(op.Key)
				} else {
					err = s.Write(Command{Key: op.Key, Value: op.Value, Deletes: op.F == "delete"})
				}
				if errors.Is(err, ErrNoLeader) {
					err = sim.ErrRefused
				}
				return answer, err
			},
			State: func() any { return machine.data },
		},
		// The library's memory is ahead of the loop, so the view has only what the loop has stored.
		View: func(v *sim.View) {
			if term := sim.LoadState().Term; term != shown.Term {
				shown = sim.View{Term: term}
			}
			if status := raft.SimStatus(s.Node); status.GetTerm() == shown.Term {
				shown.Leader, shown.Role = sim.ID(status.Lead), roles[status.RaftState]
			}
			*v = shown
			v.Commit, v.Applied = disk.commit, s.applied
		},
	}
}

var roles = [4]sim.Role{raft.StateCandidate: sim.Candidate, raft.StateLeader: sim.Leader}

func voters() (ids []uint64) {
	for _, id := range sim.Bootstrap.Voters.IDs() {
		ids = append(ids, uint64(id))
	}
	return ids
}

// sendSimulated sends the library's own encoding. The other fields are for checks and reports.
func sendSimulated(m *pb.Message) {
	data, err := proto.Marshal(m)
	must(err)
	sent := &sim.Message{Type: m.GetType().String(), Data: data, OK: !m.GetReject()}
	sent.Term, sent.Index, sent.LogTerm, sent.Commit = m.GetTerm(), m.GetIndex(), m.GetLogTerm(), m.GetCommit()
	switch m.GetType() {
	case pb.MsgApp:
		sent.Entries = fromEntries(m.GetEntries())
	case pb.MsgAppResp:
		if sent.OK {
			sent.Match = m.GetIndex()
		}
	case pb.MsgSnap:
		snapshot := fromSnapshot(m.GetSnapshot())
		sent.Snapshot = &snapshot
	}
	sim.Send(sim.ID(m.GetTo()), sent)
}

// shownStore tells the simulator of each call of the state machine.
type shownStore struct{ *Store }

func (s *shownStore) Apply(index uint64, c Command) {
	s.Store.Apply(c)
	// A loop that applies an entry before it has stored it still passes on its index.
	entry, _ := sim.Get(index)
	entry.Index = index
	sim.Apply(entry)
	sim.Show(sim.AfterApply, index)
}

func (s *shownStore) Snapshot(index uint64) ([]byte, error) {
	defer sim.Show(sim.AfterSnapshot, index)
	data, err := s.Store.Snapshot()
	sim.SnapshotEnded(err)
	return data, err
}

func (s *shownStore) Restore(index uint64, snapshot []byte) error {
	defer sim.Show(sim.AfterRestore, index)
	stored := sim.LoadSnapshot()
	if stored == nil || stored.Index != index {
		panic("the loop restores a snapshot that it has not stored")
	}
	sim.Restore(*stored)
	return s.Store.Restore(snapshot)
}

// simDisk keeps the commit index only in memory. The library learns it again after a restart.
type simDisk struct{ commit uint64 }

func (d *simDisk) Load() (hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if stored := sim.LoadSnapshot(); stored != nil {
		snapshot, d.commit = toSnapshot(stored), stored.Index
		// A crash may have come between a received snapshot and the removal of the log that it replaces.
		if last, ok := sim.Get(stored.Index); ok && last.Term != stored.Term {
			d.truncate(0)
		}
	}
	for e, ok := sim.Get(d.commit + 1); ok; e, ok = sim.Get(e.Index + 1) {
		entries = append(entries, &pb.Entry{Index: proto.Uint64(e.Index), Term: proto.Uint64(e.Term), Type: pb.EntryType(e.Tag).Enum(), Data: e.Data})
		// The entries of raft.StartNode are committed, and a server learns the membership by applying them.
		if e.Term == 1 && pb.EntryType(e.Tag) == pb.EntryConfChange {
			d.commit = e.Index
		}
	}
	state := sim.LoadState()
	return &pb.HardState{Term: &state.Term, Vote: proto.Uint64(uint64(state.Vote)), Commit: proto.Uint64(d.commit)}, snapshot, entries
}

func (d *simDisk) Save(hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	state, stored := sim.State{Term: hard.GetTerm(), Vote: sim.ID(hard.GetVote())}, sim.LoadState()
	if !raft.IsEmptyHardState(hard) && (state.Term != stored.Term || state.Vote != stored.Vote) {
		must(sim.SaveState(state))
	}
	if !raft.IsEmptySnap(snapshot) {
		must(sim.SaveSnapshot(fromSnapshot(snapshot)))
		d.truncate(0)
	}
	if len(entries) > 0 {
		d.truncate(entries[0].GetIndex() - 1)
		must(sim.Store(fromEntries(entries)))
	}
	d.commit = max(d.commit, hard.GetCommit())
}

func (*simDisk) truncate(after uint64) {
	if last := sim.LastIndex(); last > after {
		must(sim.Delete(after+1, last))
	}
}

func (*simDisk) Compact(snapshot *pb.Snapshot) {
	must(sim.SaveSnapshot(fromSnapshot(snapshot)))
	must(sim.Delete(0, snapshot.GetMetadata().GetIndex()))
}

func fromEntries(entries []*pb.Entry) (converted []sim.Entry) {
	for _, e := range entries {
		kind := sim.Command
		// The membership is fixed, so the entries of raft.StartNode change nothing.
		if len(e.GetData()) == 0 || e.GetType() != pb.EntryNormal {
			kind = sim.Noop
		}
		converted = append(converted, sim.Entry{Index: e.GetIndex(), Term: e.GetTerm(), Kind: kind, Tag: uint8(e.GetType()), Data: e.GetData()})
	}
	return converted
}

func fromSnapshot(s *pb.Snapshot) sim.Snapshot {
	return sim.Snapshot{Index: s.GetMetadata().GetIndex(), Term: s.GetMetadata().GetTerm(), Data: s.GetData()}
}

func toSnapshot(s *sim.Snapshot) *pb.Snapshot {
	members := &pb.ConfState{Voters: voters()}
	return &pb.Snapshot{Data: s.Data, Metadata: &pb.SnapshotMetadata{Index: &s.Index, Term: &s.Term, ConfState: members}}
}
