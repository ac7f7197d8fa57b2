package main

import (
	"encoding/binary"
	"strconv"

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

func newTransport(out *raftsim.Output, servers int, o options, electionTick int) transport {
	t := transport{out: out, snapshotTicks: 1, sending: make([]int, servers+1)}
	if o.SlowSnapshots {
		t.snapshotTicks = electionTick
	}
	return t
}

// send sends a message once the writes up to requires are durable. isUnsynced marks a message whose
// term need not be durable.
func (t *transport) send(original pbMessage, requires raftsim.Token, isUnsynced bool) {
	m := readMessage(original)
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
	if isUnsynced {
		body.Bool("unsynced", true)
	}
	context := m.Context
	switch m.Type {
	case pb.MsgSnap:
		t.sending[m.To] = t.snapshotTicks
		sent := readSnapshot(m.Snapshot)
		body.Uint("snapshotIndex", sent.Index).Uint("snapshotTerm", sent.Term)
	case pb.MsgReadIndex, pb.MsgReadIndexResp:
		context = readEntry(m.Entries[0]).Data
	default:
		optional("entries", uint64(len(m.Entries)))
	}
	if len(context) == 8 && context[7] == 0 {
		// Since 3.7, a heartbeat carries the number of the leader's reads.
		body.Text("context", "read "+strconv.FormatUint(binary.LittleEndian.Uint64(context), 10))
	} else if len(context) > 0 {
		body.Text("context", string(context))
	}
	t.out.Send(m.To, body.Bytes("wire", marshalMessage(original)).JSON(), requires)
}

// tick tells node which snapshots have been sent. As with etcd's transport, that does not mean that
// they have arrived.
func (t *transport) tick(node *node) {
	for to, ticks := range t.sending {
		if ticks > 0 {
			t.sending[to]--
		}
		if ticks == 1 {
			node.reportSnapshot(uint64(to), raft.SnapshotFinish)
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

func decodeMessage(body raftsim.JSON) pbMessage {
	return unmarshalMessage(body.Field("wire").Bytes())
}

// reportFailure tells node that m may not have arrived.
func (t *transport) reportFailure(node *node, m message) {
	node.reportUnreachable(m.To)
	if m.Type == pb.MsgSnap {
		t.sending[m.To] = 0
		node.reportSnapshot(m.To, raft.SnapshotFailure)
	}
}
