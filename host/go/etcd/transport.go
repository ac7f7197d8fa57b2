package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A transport carries messages as the library encodes them, so a field that a fork adds arrives
// too. The other fields of a body are copies for reports and invariants.
type transport struct {
	out  *raftsim.Output
	body raftsim.Object
	// Sending a snapshot takes snapshotTicks. sending holds the remaining ticks, by receiver.
	snapshotTicks int
	sending       []int
}

// send sends m once the writes up to requires are durable.
func (t *transport) send(m *pb.Message, requires raftsim.Token) {
	body := t.body.Reset().Text("type", m.Type.String()).Uint("term", m.Term)
	optional := func(name string, value uint64) {
		if value != 0 {
			body.Uint(name, value)
		}
	}
	optional("index", m.Index)
	optional("logTerm", m.LogTerm)
	optional("commit", m.Commit)
	if m.Reject {
		body.Bool("reject", true)
	}
	context := m.Context
	switch m.Type {
	case pb.MsgSnap:
		t.sending[m.To] = t.snapshotTicks
		body.Uint("snapshotIndex", m.Snapshot.Metadata.Index).Uint("snapshotTerm", m.Snapshot.Metadata.Term)
	case pb.MsgReadIndex, pb.MsgReadIndexResp:
		context = m.Entries[0].Data
	default:
		optional("entries", uint64(len(m.Entries)))
	}
	if len(context) > 0 {
		body.Text("context", string(context))
	}
	wire, err := m.Marshal()
	must(err)
	t.out.Send(m.To, body.Bytes("wire", wire).JSON(), requires)
}

// tick tells node which snapshots have been sent. As with etcd's transport, that does not mean that
// they have arrived.
func (t *transport) tick(node *raft.RawNode) {
	for to, ticks := range t.sending {
		if ticks > 0 {
			t.sending[to]--
		}
		if ticks == 1 {
			node.ReportSnapshot(uint64(to), raft.SnapshotFinish)
		}
	}
}

// isSending reports whether a snapshot is being sent.
func (t *transport) isSending() bool {
	for _, ticks := range t.sending {
		if ticks > 0 {
			return true
		}
	}
	return false
}

func decodeMessage(body raftsim.JSON) (m pb.Message) {
	must(m.Unmarshal(body.Field("wire").Bytes()))
	return m
}

// reportFailure tells node that m may not have arrived.
func (t *transport) reportFailure(node *raft.RawNode, m pb.Message) {
	node.ReportUnreachable(m.To)
	if m.Type == pb.MsgSnap {
		t.sending[m.To] = 0
		node.ReportSnapshot(m.To, raft.SnapshotFailure)
	}
}
