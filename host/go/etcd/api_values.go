//go:build !etcd37

package main

import pb "go.etcd.io/etcd/raft/raftpb"

// The protocol buffers of 3.4 to 3.6.
type (
	pbEntry     = pb.Entry
	pbMessage   = pb.Message
	pbSnapshot  = pb.Snapshot
	pbHardState = pb.HardState
	pbConfState = pb.ConfState
)

func readEntry(e pbEntry) entry { return entry{e.Index, e.Term, e.Type, e.Data} }

func sizeOf(e pbEntry) int { return e.Size() }

func makeEntry(e entry) pbEntry {
	return pb.Entry{Index: e.Index, Term: e.Term, Type: e.Type, Data: e.Data}
}

func readHardState(h pbHardState) hardState { return hardState{h.Term, h.Vote, h.Commit} }

func makeHardState(h hardState) pbHardState {
	return pb.HardState{Term: h.Term, Vote: h.Vote, Commit: h.Commit}
}

func readConfState(c *pb.ConfState) confState {
	return confState{c.Voters, c.Learners, c.VotersOutgoing, c.LearnersNext, c.AutoLeave}
}

func makeConfState(c confState) *pb.ConfState {
	return &pb.ConfState{Voters: c.Voters, Learners: c.Learners, VotersOutgoing: c.VotersOutgoing, LearnersNext: c.LearnersNext, AutoLeave: c.AutoLeave}
}

func initialConfState(c confState) pbConfState { return *makeConfState(c) }

func readSnapshot(s pbSnapshot) snapshot {
	return snapshot{s.Metadata.Index, s.Metadata.Term, readConfState(&s.Metadata.ConfState), s.Data}
}

func makeSnapshot(s snapshot) pbSnapshot {
	return pb.Snapshot{Data: s.Data, Metadata: pb.SnapshotMetadata{Index: s.Index, Term: s.Term, ConfState: *makeConfState(s.State)}}
}

func readChange(c *pb.ConfChangeV2) change {
	result := change{Transition: c.Transition, Context: string(c.Context)}
	for _, single := range c.Changes {
		result.Changes = append(result.Changes, singleChange{single.Type, single.NodeID})
	}
	return result
}

func upgradeChange(c *pb.ConfChange) *pb.ConfChangeV2 {
	upgraded := c.AsV2()
	return &upgraded
}

func makeChange(c change) pb.ConfChangeI {
	if c.IsV1 {
		return pb.ConfChange{Type: c.Changes[0].Type, NodeID: c.Changes[0].NodeID, Context: bytesOf(c.Context)}
	}
	result := pb.ConfChangeV2{Transition: c.Transition, Context: bytesOf(c.Context)}
	for _, single := range c.Changes {
		result.Changes = append(result.Changes, pb.ConfChangeSingle{Type: single.Type, NodeID: single.NodeID})
	}
	return result
}

func readMessage(m pbMessage) message {
	result := message{Type: m.Type, To: m.To, Term: m.Term, Index: m.Index, LogTerm: m.LogTerm, Commit: m.Commit, Reject: m.Reject, Context: m.Context, Entries: m.Entries}
	result.Snapshot, result.Vote, result.Responses = readChangedFields(&m)
	return result
}

func marshalMessage(m pbMessage) []byte { return marshal(&m) }

func unmarshalMessage(data []byte) (m pbMessage) {
	unmarshal(data, &m)
	return m
}

func marshal(from interface{ Marshal() ([]byte, error) }) []byte {
	data, err := from.Marshal()
	must(err)
	return data
}

func unmarshal(data []byte, to interface{ Unmarshal([]byte) error }) { must(to.Unmarshal(data)) }
