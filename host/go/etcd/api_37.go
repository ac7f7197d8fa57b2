//go:build etcd37

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"google.golang.org/protobuf/proto"
)

const commitsUnstableEntries = false

const appendThread, applyThread = raft.LocalAppendThread, raft.LocalApplyThread

// The protocol buffers of 3.7.
type (
	pbEntry     = *pb.Entry
	pbMessage   = *pb.Message
	pbSnapshot  = *pb.Snapshot
	pbHardState = *pb.HardState
	pbConfState = *pb.ConfState
)

func readEntry(e pbEntry) entry { return entry{e.GetIndex(), e.GetTerm(), e.GetType(), e.GetData()} }

func sizeOf(e pbEntry) int { return proto.Size(e) }

func makeEntry(e entry) pbEntry {
	return &pb.Entry{Index: &e.Index, Term: &e.Term, Type: &e.Type, Data: e.Data}
}

func readHardState(h pbHardState) hardState {
	return hardState{h.GetTerm(), h.GetVote(), h.GetCommit()}
}

func makeHardState(h hardState) pbHardState {
	return &pb.HardState{Term: &h.Term, Vote: &h.Vote, Commit: &h.Commit}
}

func readConfState(c *pb.ConfState) confState {
	return confState{c.GetVoters(), c.GetLearners(), c.GetVotersOutgoing(), c.GetLearnersNext(), c.GetAutoLeave()}
}

func makeConfState(c confState) *pb.ConfState {
	return &pb.ConfState{Voters: c.Voters, Learners: c.Learners, VotersOutgoing: c.VotersOutgoing, LearnersNext: c.LearnersNext, AutoLeave: &c.AutoLeave}
}

func initialConfState(c confState) pbConfState { return makeConfState(c) }

func readSnapshot(s pbSnapshot) snapshot {
	meta := s.GetMetadata()
	return snapshot{meta.GetIndex(), meta.GetTerm(), readConfState(meta.GetConfState()), s.GetData()}
}

func makeSnapshot(s snapshot) pbSnapshot {
	return &pb.Snapshot{Data: s.Data, Metadata: &pb.SnapshotMetadata{Index: &s.Index, Term: &s.Term, ConfState: makeConfState(s.State)}}
}

func readChange(c *pb.ConfChangeV2) change {
	result := change{Transition: c.GetTransition(), Context: string(c.GetContext())}
	for _, single := range c.GetChanges() {
		result.Changes = append(result.Changes, singleChange{single.GetType(), single.GetNodeId()})
	}
	return result
}

func upgradeChange(c *pb.ConfChange) *pb.ConfChangeV2 { return c.AsV2() }

func makeChange(c change) pb.ConfChangeI {
	if c.IsV1 {
		return &pb.ConfChange{Type: c.Changes[0].Type.Enum(), NodeId: proto.Uint64(c.Changes[0].NodeID), Context: bytesOf(c.Context)}
	}
	result := &pb.ConfChangeV2{Context: bytesOf(c.Context)}
	if c.Transition != pb.ConfChangeTransitionAuto {
		result.Transition = c.Transition.Enum()
	}
	for _, single := range c.Changes {
		result.Changes = append(result.Changes, &pb.ConfChangeSingle{Type: single.Type.Enum(), NodeId: proto.Uint64(single.NodeID)})
	}
	return result
}

func readMessage(m pbMessage) message {
	return message{
		m.GetType(), m.GetTo(), m.GetTerm(), m.GetIndex(), m.GetLogTerm(), m.GetCommit(), m.GetReject(),
		m.GetContext(), m.GetEntries(), m.GetSnapshot(), m.GetVote(), m.GetResponses(),
	}
}

func marshalMessage(m pbMessage) []byte { return marshal(m) }

func unmarshalMessage(data []byte) pbMessage {
	m := &pb.Message{}
	unmarshal(data, m)
	return m
}

func marshal(from proto.Message) []byte {
	data, err := proto.Marshal(from)
	must(err)
	return data
}

func unmarshal(data []byte, to proto.Message) { must(proto.Unmarshal(data, to)) }
