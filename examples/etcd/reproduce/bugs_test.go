package reproduce

import (
	"testing"

	pb "go.etcd.io/etcd/raft/raftpb"
)

var three = []uint64{1, 2, 3}

// A follower's election timeout expires after it has received a snapshot and before it has stored
// it. It then looks for configuration changes among entries that the snapshot has replaced.
func TestCampaignDuringSnapshot(t *testing.T) {
	c := newCluster(3, three, nil)
	leader, follower := c.nodes[1], c.nodes[3]
	c.elect(1, without(3))
	_, err := leader.storage.CreateSnapshot(1, &leader.state, nil)
	must(err)
	must(leader.storage.Compact(1))

	leader.Tick()
	c.deliver(c.settle(func(m pb.Message) bool { return m.Type != pb.MsgSnap })...)
	expectPanic(t, "unexpected error getting unapplied entries", func() {
		for i := 0; i < 2*electionTick; i++ {
			follower.Tick()
		}
	})
}

// A heartbeat response confirms the read whose context it carries, and all reads before that one.
// After a retry has queued the context again, an old response confirms newer reads.
func TestRepeatedReadIndex(t *testing.T) {
	c := newCluster(3, three, nil)
	deposed := c.nodes[1]
	c.elect(1, all)
	deposed.ReadIndex([]byte("a"))
	late := c.settle(func(m pb.Message) bool { return m.From != 3 })

	c.elect(2, without(1))
	written := c.nodes[2].BasicStatus().Commit

	deposed.ReadIndex([]byte("b"))
	deposed.ReadIndex([]byte("a"))
	c.deliver(late...)
	c.settle(none)
	if index, ok := deposed.reads["b"]; !ok || index >= written {
		t.Errorf("expected a read below index %d, got %v", written, deposed.reads)
	}
}

// The leader appends the entry that leaves a joint configuration each time it applies something,
// until the first of these entries is applied. Applying the second one panics, on every node.
func TestAutoLeaveTwice(t *testing.T) {
	c := newCluster(3, three, nil)
	leader := c.nodes[1]
	c.elect(1, all)
	must(leader.ProposeConfChange(change("l3", pb.ConfChangeTransitionJointImplicit)))
	must(leader.Propose([]byte("x")))
	expectPanic(t, "can't leave a non-joint config", func() { c.settle(all) })
}
