package main

import (
	"fmt"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// A node makes every call that changes a RawNode, so that reports can show the calls.
type node struct {
	*raft.RawNode
	ticker seededTicker
	tracer tracer
}

// trace begins a call that the library handles as a message of the given type, and returns the
// function that ends it. describe runs only if someone will read the result.
func (n *node) trace(kind fmt.Stringer, describe func() string) (end func()) {
	if !n.tracer.logs && !n.tracer.locates {
		return func() {}
	}
	return n.tracer.begin(n.RawNode, kind, describe())
}

func (n *node) status() status { return statusOf(n.RawNode) }

func (n *node) start(config raft.Config) {
	defer n.trace(nil, func() string { return fmt.Sprintf("NewRawNode(Applied: %d)", config.Applied) })()
	raw, err := raft.NewRawNode(&config)
	must(err)
	n.RawNode, n.ticker = raw, newSeededTicker(raw, config.ElectionTick)
}

func (n *node) tick(random uint32) {
	defer n.trace(nil, func() string { return tickCall })()
	n.ticker.tick(random)
}

// step ignores errors. Step fails for a response from a server that is no longer a member, and for a
// forwarded proposal that it drops. Both are equivalent to a lost message.
func (n *node) step(m pbMessage) {
	kind := readMessage(m).Type
	defer n.trace(kind, func() string { return fmt.Sprintf("Step(%v)", kind) })()
	n.tracer.failed(n.Step(m))
}

func (n *node) propose(command []byte) error {
	defer n.trace(pb.MsgProp, func() string { return fmt.Sprintf("Propose(%s)", command) })()
	return n.tracer.failed(n.Propose(command))
}

func (n *node) proposeConfChange(c change) error {
	defer n.trace(pb.MsgProp, func() string { return fmt.Sprintf("ProposeConfChange(%v)", c) })()
	return n.tracer.failed(n.ProposeConfChange(makeChange(c)))
}

func (n *node) applyConfChange(c change) confState {
	defer n.trace(nil, func() string { return fmt.Sprintf("ApplyConfChange(%v)", c) })()
	return readConfState(n.ApplyConfChange(makeChange(c)))
}

func (n *node) readIndex(context string) {
	defer n.trace(pb.MsgReadIndex, func() string { return fmt.Sprintf("ReadIndex(%q)", context) })()
	n.ReadIndex([]byte(context))
}

func (n *node) transferLeader(to uint64) {
	defer n.trace(pb.MsgTransferLeader, func() string { return fmt.Sprintf("TransferLeader(%d)", to) })()
	n.TransferLeader(to)
}

func (n *node) campaign() {
	defer n.trace(pb.MsgHup, func() string { return "Campaign()" })()
	n.tracer.failed(n.Campaign())
}

// forgetLeader does nothing before 3.6.
func (n *node) forgetLeader() {
	if raw, ok := interface{}(n.RawNode).(interface{ ForgetLeader() error }); ok {
		defer n.trace(nil, func() string { return "ForgetLeader()" })()
		n.tracer.failed(raw.ForgetLeader())
	}
}

func (n *node) reportUnreachable(id uint64) {
	defer n.trace(pb.MsgUnreachable, func() string { return fmt.Sprintf("ReportUnreachable(%d)", id) })()
	n.ReportUnreachable(id)
}

func (n *node) reportSnapshot(id uint64, result raft.SnapshotStatus) {
	name := "SnapshotFinish"
	if result == raft.SnapshotFailure {
		name = "SnapshotFailure"
	}
	defer n.trace(pb.MsgSnapStatus, func() string { return fmt.Sprintf("ReportSnapshot(%d, %s)", id, name) })()
	n.ReportSnapshot(id, result)
}

func (n *node) ready() raft.Ready {
	defer n.trace(nil, func() string { return "Ready()" })()
	return n.Ready()
}

func (n *node) advance(rd raft.Ready) {
	defer n.trace(nil, func() string { return "Advance()" })()
	n.Advance(rd)
}
