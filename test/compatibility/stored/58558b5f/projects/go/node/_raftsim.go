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
	disk := &simDisk{snapshots: map[uint64]sim.Snapshot{}, replaced: map[uint64]sim.Entry{}}
	machine := &shownStore{NewStore(), disk}
	s := Start(Config{
		ID:              uint64(sim.Me),
		Voters:          voters(),
		ElectionTimeout: sim.ElectionTimeout,
		SnapshotEvery:   uint64(sim.Int("snapshotEvery")),
		Disk:            disk,
		Send:            sendSimulated,
		Machine:         machine,
	})
	disk.node = s.Node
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
		// The library's memory is ahead of the loop, so the view has only what a Ready has told the loop.
		View: func(v *sim.View) {
			soft, term := raft.SimLastReady(s.Node)
			v.Term, v.Leader, v.Role = term, sim.ID(soft.Lead), roles[soft.RaftState]
			log := raft.SimLog(s.Node)
			v.Commit, v.Applied = max(disk.commit, log.Advanced), s.applied
			// The rest of what the library has committed counts as applied once the disk shows it.
			if s.applied <= log.Commit {
				v.Applied = min(s.applied, v.Commit)
			}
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
type shownStore struct {
	*Store
	disk *simDisk
}

func (s *shownStore) Apply(index uint64, c Command) {
	s.disk.isChanging = true
	s.Store.Apply(c)
	s.disk.endCall(machineCall{sim.AfterApply, index})
}

func (s *shownStore) Snapshot(index uint64) ([]byte, error) {
	defer s.disk.endCall(machineCall{sim.AfterSnapshot, index})
	data, err := s.Store.Snapshot()
	sim.SnapshotEnded(err)
	return data, err
}

func (s *shownStore) Restore(index uint64, snapshot []byte) error {
	s.disk.isChanging = true
	defer s.disk.endCall(machineCall{sim.AfterRestore, index})
	return s.Store.Restore(snapshot)
}

// simDisk keeps the commit index only in memory. The library learns it again after a restart.
type simDisk struct {
	// node is nil while the server starts.
	node raft.Node
	// commit is what the checks see. It follows saved, which is that of the last hard state.
	commit, saved uint64
	// calls has the calls of the state machine that are ahead of the disk.
	calls []machineCall
	// isChanging is set during Apply and Restore, when the state belongs to no index.
	isChanging bool
	// A state machine may also be behind the disk. It then still needs these stored snapshots, and
	// the entries that the received ones have replaced. Both are by index.
	snapshots map[uint64]sim.Snapshot
	replaced  map[uint64]sim.Entry
}

// A machineCall is a finished call of the state machine. index is that of the last entry in its state.
type machineCall struct {
	use   sim.Use
	index uint64
}

// commitTo shows the entries up to index as committed. They must be stored.
func (d *simDisk) commitTo(index uint64) {
	d.commit = max(d.commit, index)
	d.reportCalls()
}

// logged is the library's commit index, without a received snapshot that may not be stored yet.
func (d *simDisk) logged() uint64 {
	if d.node == nil {
		return d.saved
	}
	return raft.SimLog(d.node).Logged
}

func (d *simDisk) endCall(call machineCall) {
	d.calls, d.isChanging = append(d.calls, call), false
	d.reportCalls()
}

// reportCalls passes the calls on to the checks, in order. These read committed entries from the disk,
// so a call that the loop makes before or during a write is passed on after that write.
func (d *simDisk) reportCalls() {
	for len(d.calls) > 0 {
		call := d.calls[0]
		if call.index > d.commit && d.node != nil {
			if log := raft.SimLog(d.node); call.index <= log.Stored {
				d.commit = call.index
			} else if call.index <= log.Commit {
				return
			}
		}
		switch call.use {
		case sim.AfterApply:
			sim.Apply(d.entryAt(call.index))
		case sim.AfterRestore:
			snapshot, isStored := d.snapshots[call.index]
			if !isStored {
				panic("the loop restores a snapshot that it has not stored")
			}
			sim.Restore(snapshot)
		}
		if d.calls = d.calls[1:]; len(d.calls) == 0 && !d.isChanging {
			sim.Show(call.use, call.index)
		}
	}
}

func (d *simDisk) entryAt(index uint64) sim.Entry {
	entry, ok := d.replaced[index]
	if !ok {
		entry, _ = sim.Get(index)
	}
	// An entry that is neither stored nor committed still has its index, for the report.
	entry.Index = index
	return entry
}

func (d *simDisk) Load() (hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if stored := sim.LoadSnapshot(); stored != nil {
		snapshot, d.commit, d.snapshots[stored.Index] = toSnapshot(stored), stored.Index, *stored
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
	// A crash may also have come before the hard state. The library panics if it has a log but no term.
	state, lastTerm := sim.LoadState(), snapshot.GetMetadata().GetTerm()
	if len(entries) > 0 {
		lastTerm = entries[len(entries)-1].GetTerm()
	}
	if state.Term < lastTerm {
		state = sim.State{Term: lastTerm}
		must(sim.SaveState(state))
	}
	return &pb.HardState{Term: &state.Term, Vote: proto.Uint64(uint64(state.Vote)), Commit: proto.Uint64(d.commit)}, snapshot, entries
}

func (d *simDisk) Save(hard *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	state, stored := sim.State{Term: hard.GetTerm(), Vote: sim.ID(hard.GetVote())}, sim.LoadState()
	if !raft.IsEmptyHardState(hard) && (state.Term != stored.Term || state.Vote != stored.Vote) {
		must(sim.SaveState(state))
	}
	if !raft.IsEmptySnap(snapshot) {
		// The checks must see the committed entries of earlier Readys before these are gone.
		d.commitTo(d.logged())
		received := fromSnapshot(snapshot)
		for index := sim.Applied() + 1; index <= received.Index; index++ {
			if entry, ok := sim.Get(index); ok {
				d.replaced[index] = entry
			}
		}
		must(sim.SaveSnapshot(received))
		d.truncate(0)
		d.snapshots[received.Index], d.commit = received, max(d.commit, received.Index)
	}
	if len(entries) > 0 {
		d.truncate(entries[0].GetIndex() - 1)
		must(sim.Store(fromEntries(entries)))
	}
	// The hard state may also count a snapshot that the loop stores after it.
	d.saved = max(d.saved, hard.GetCommit())
	d.commitTo(min(d.saved, d.logged()))
}

func (*simDisk) truncate(after uint64) {
	if last := sim.LastIndex(); last > after {
		must(sim.Delete(after+1, last))
	}
}

func (d *simDisk) Compact(snapshot *pb.Snapshot) {
	d.commitTo(min(snapshot.GetMetadata().GetIndex(), d.logged()))
	taken := fromSnapshot(snapshot)
	must(sim.SaveSnapshot(taken))
	d.snapshots[taken.Index] = taken
	must(sim.Delete(0, taken.Index))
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
