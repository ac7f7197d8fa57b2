package reproduce

import (
	"testing"

	"go.etcd.io/etcd/raft"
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

// A node ignores a snapshot in which it is only an outgoing voter. If the joint configuration needs
// that node for a quorum, nothing is ever committed again.
func TestOutgoingVoterIgnoresSnapshot(t *testing.T) {
	c := newCluster(3, three, nil)
	leader := c.nodes[1]
	c.elect(1, without(3))
	must(leader.ProposeConfChange(change("r2 r3", pb.ConfChangeTransitionJointExplicit)))
	c.settle(without(3))
	committed := leader.BasicStatus().Commit
	_, err := leader.storage.CreateSnapshot(committed, &leader.state, nil)
	must(err)
	must(leader.storage.Compact(committed))

	// Node 2 fails for good, and node 3 returns. Nodes 1 and 3 are a quorum of both configurations.
	must(leader.Propose([]byte("x")))
	snapshots := 0
	for i := 0; i < 10; i++ {
		leader.Tick()
		c.settle(func(m pb.Message) bool {
			if m.Type == pb.MsgSnap {
				snapshots++
			}
			return without(2)(m)
		})
		leader.ReportSnapshot(3, raft.SnapshotFinish)
	}
	if snapshots < 10 || leader.BasicStatus().Commit != committed {
		t.Errorf("expected no progress, got %v after %d snapshots", leader.Status(), snapshots)
	}
}

// A node campaigns although a committed configuration change is still waiting to be applied. Here
// the change demotes it, and it wins the election as a learner. The library checks for such changes
// only at an election timeout, and only for those of the older type EntryConfChange.
func TestCampaignWithPendingChange(t *testing.T) {
	c := newCluster(3, three, nil)
	demoted := c.nodes[3]
	c.elect(1, all)
	demoted.slow = true
	must(c.nodes[1].ProposeConfChange(change("l3", pb.ConfChangeTransitionAuto)))
	c.settle(all)

	must(demoted.Campaign())
	demoted.slow = false
	c.settle(all)
	if demoted.BasicStatus().RaftState != raft.StateLeader || len(demoted.state.Learners) != 1 {
		t.Errorf("expected a learner that leads, got %v in %v", demoted.Status(), demoted.state)
	}
}

// Without PreVote and CheckQuorum, a node does not answer a leader of an older term, and relies on
// its own next campaign to depose it. A node that cannot campaign therefore never catches up.
func TestSilentNodeWithNewerTerm(t *testing.T) {
	c := newCluster(3, []uint64{1, 2}, nil)
	leader, joiner := c.nodes[1], c.nodes[3]
	c.elect(1, all)
	must(leader.ProposeConfChange(change("v3", pb.ConfChangeTransitionAuto)))
	c.settle(without(3))

	// Node 2 campaigns, reaches only node 3, and fails for good. Nodes 1 and 3 are a quorum.
	c.elect(2, func(m pb.Message) bool { return m.To == 3 && m.Type == pb.MsgVote })
	committed := leader.BasicStatus().Commit
	must(leader.Propose([]byte("x")))
	for i := 0; i < 10*electionTick; i++ {
		leader.Tick()
		joiner.Tick()
		c.settle(without(2))
	}
	if leader.BasicStatus().Commit != committed || joiner.BasicStatus().Commit != 0 {
		t.Errorf("expected no progress, got %v and %v", leader.Status(), joiner.Status())
	}
}

// Without PreVote and CheckQuorum, a node that never learned of its removal deposes every leader
// (dissertation §4.2.3).
func TestRemovedNodeDisrupts(t *testing.T) {
	c := newCluster(3, three, nil)
	c.elect(1, all)
	must(c.nodes[1].ProposeConfChange(change("r3", pb.ConfChangeTransitionAuto)))
	c.settle(without(3))
	for round := 0; round < 10; round++ {
		if c.nodes[1].BasicStatus().RaftState != raft.StateLeader {
			t.Fatalf("expected node 1 to lead in round %d", round)
		}
		// The first campaign only brings node 3 up to the current term.
		c.elect(3, all)
		c.elect(3, all)
		if c.nodes[1].BasicStatus().RaftState == raft.StateLeader {
			t.Fatalf("expected node 1 to be deposed in round %d", round)
		}
		c.elect(1, all)
	}
}

// A snapshot replaces the configuration as soon as it is received. If a Ready with a committed
// change is still being handled, that change is then applied to the snapshot's newer configuration.
// raft.Node also steps messages between Ready and Advance.
func TestSnapshotOvertakesChange(t *testing.T) {
	c := newCluster(3, three, nil)
	leader, follower := c.nodes[1], c.nodes[3]
	c.elect(1, all)
	must(leader.ProposeConfChange(change("r2 l3", pb.ConfChangeTransitionJointExplicit)))
	c.settle(all)
	must(leader.ProposeConfChange(pb.ConfChangeV2{}))
	commitOfLeave := c.settle(func(m pb.Message) bool { return m.To != 3 || m.Commit < 3 })

	must(leader.Propose([]byte("x")))
	c.settle(none)
	_, err := leader.storage.CreateSnapshot(4, &leader.state, nil)
	must(err)
	must(leader.storage.Compact(4))
	must(leader.Propose([]byte("y")))
	snapshot := c.settle(func(m pb.Message) bool { return m.Type != pb.MsgSnap })

	c.deliver(commitOfLeave...)
	rd := follower.Ready()
	c.deliver(snapshot...)
	if len(rd.CommittedEntries) != 1 || rd.CommittedEntries[0].Type != pb.EntryConfChangeV2 {
		t.Fatalf("expected the change, got %v", rd.CommittedEntries)
	}
	expectPanic(t, "can't leave a non-joint config", func() { follower.ApplyConfChange(pb.ConfChangeV2{}) })
}

// A leader answers a read without a quorum if the configuration has one voter. It does not check
// that it is that voter, and by default it keeps leading after its own removal.
func TestRemovedLeaderStaleRead(t *testing.T) {
	c := newCluster(2, []uint64{1, 2}, func(config *raft.Config) { config.PreVote, config.CheckQuorum = true, true })
	removed := c.nodes[1]
	c.elect(1, all)
	must(removed.ProposeConfChange(change("r1", pb.ConfChangeTransitionAuto)))
	c.settle(all)

	c.elect(2, none)
	must(c.nodes[2].Propose([]byte("x")))
	c.settle(none)
	written := c.nodes[2].BasicStatus().Commit

	removed.ReadIndex([]byte("a"))
	c.settle(none)
	if index, ok := removed.reads["a"]; !ok || index >= written {
		t.Errorf("expected a read below index %d, got %v", written, removed.reads)
	}
}

// A sole voter answers a read before it has committed an entry of its term. After a restart its
// commit index may be behind what it has applied, because MustSync does not cover that index.
func TestSoleVoterStaleRead(t *testing.T) {
	needs36(t)
	c := newCluster(1, []uint64{1}, nil)
	n := c.nodes[1]
	c.elect(1, all)
	must(n.Propose([]byte("x")))
	c.settle(all)
	written := n.BasicStatus().Applied

	n.restart(func(hard *pb.HardState) { hard.Commit = written - 1 })
	must(n.Campaign())
	c.handleReady(n)
	n.ReadIndex([]byte("a"))
	c.settle(all)
	if index, ok := n.reads["a"]; !ok || index >= written {
		t.Errorf("expected a read below index %d, got %v", written, n.reads)
	}
}

// A node that loses its commit index forgets the configuration changes that it had applied, and
// may campaign however many of them its log holds.
func TestLostCommitIndex(t *testing.T) {
	c := newCluster(3, []uint64{1}, nil)
	first := c.nodes[1]
	c.elect(1, all)
	for _, text := range []string{"v2", "v3"} {
		must(first.ProposeConfChange(change(text, pb.ConfChangeTransitionAuto)))
		c.settle(all)
	}
	c.elect(2, without(1))

	first.restart(func(hard *pb.HardState) { hard.Commit = 1 })
	c.elect(1, none)
	a, b := first.BasicStatus(), c.nodes[2].BasicStatus()
	if a.RaftState != raft.StateLeader || b.RaftState != raft.StateLeader || a.Term != b.Term {
		t.Errorf("expected two leaders of one term, got %v and %v", a, b)
	}
}

// The README asks for the entries to be written before the hard state. A new node that crashes in
// between has entries in term 0, and cannot send the rejection of a pre-vote.
func TestPreVoteInTermZero(t *testing.T) {
	c := newCluster(3, three, func(config *raft.Config) { config.PreVote = true })
	c.elect(1, func(m pb.Message) bool { return without(2)(m) && (m.To != 3 || m.Type != pb.MsgApp) })
	must(c.nodes[2].Campaign())
	request := c.settle(none)[1]
	c.nodes[1].Tick()
	c.settle(without(2))

	c.nodes[3].restart(func(hard *pb.HardState) { *hard = pb.HardState{} })
	expectPanic(t, "term should be set when sending MsgPreVoteResp", func() { c.deliver(request) })
}

// MaxSizePerMsg may be 0, but it is also the default of MaxCommittedSizePerReady, which may not.
func TestZeroMessageSize(t *testing.T) {
	needs36(t)
	c := newCluster(1, []uint64{1}, func(config *raft.Config) { config.MaxSizePerMsg = 0 })
	expectPanic(t, "applying entry size (0-0)=0 not positive", func() { c.elect(1, all) })
}

// A read that waits for a quorum is not examined again when a change makes the leader the sole voter.
func TestReadLostInRemoval(t *testing.T) {
	c := newCluster(2, []uint64{1, 2}, nil)
	leader := c.nodes[1]
	c.elect(1, all)
	must(leader.ProposeConfChange(change("r2", pb.ConfChangeTransitionAuto)))
	leader.ReadIndex([]byte("a"))
	for i := 0; i < 10*electionTick; i++ {
		c.settle(all)
		leader.Tick()
	}
	if len(leader.reads) > 0 || leader.BasicStatus().RaftState != raft.StateLeader {
		t.Errorf("expected a leader that has not answered, got %v", leader.reads)
	}
}

// A change counts as pending even if it exceeds MaxUncommittedEntriesSize and is dropped. The leader
// then refuses the next change, although it has applied its whole log.
func TestDroppedChangeStaysPending(t *testing.T) {
	c := newCluster(3, three, func(config *raft.Config) { config.MaxUncommittedEntriesSize = 1 })
	leader, removal := c.nodes[1], change("r3", pb.ConfChangeTransitionAuto)
	c.elect(1, all)
	must(leader.Propose([]byte("x")))
	if err := leader.ProposeConfChange(removal); err != raft.ErrProposalDropped {
		t.Fatalf("expected the change to be dropped, got %v", err)
	}
	c.settle(all)

	must(leader.ProposeConfChange(removal))
	c.settle(all)
	if len(leader.state.Voters) != 3 {
		t.Errorf("expected the change to be refused, got %v", leader.state)
	}
}

// The entry that leaves a joint configuration counts against MaxUncommittedEntriesSize, before the
// entries that were just applied are subtracted. It can be dropped at every attempt.
func TestAutoLeaveOverQuota(t *testing.T) {
	c := newCluster(3, three, func(config *raft.Config) { config.MaxUncommittedEntriesSize = 1 })
	leader := c.nodes[1]
	c.elect(1, all)
	must(leader.ProposeConfChange(change("l3", pb.ConfChangeTransitionJointImplicit)))
	for i := 0; i < 10; i++ {
		c.settle(all)
		leader.Tick()
		must(leader.Propose([]byte("x")))
	}
	if len(leader.state.VotersOutgoing) == 0 {
		t.Errorf("expected a joint configuration, got %v", leader.state)
	}
}

// A leader that has demoted itself may remove itself in a joint change. It then has no Progress, and
// the entry that leaves the joint configuration dereferences it.
func TestAutoLeaveByRemovedLeader(t *testing.T) {
	c := newCluster(3, three, nil)
	c.elect(1, all)
	must(c.nodes[1].ProposeConfChange(change("l1", pb.ConfChangeTransitionAuto)))
	c.settle(all)
	must(c.nodes[1].ProposeConfChange(change("r1 l3", pb.ConfChangeTransitionAuto)))
	expectPanic(t, "nil pointer dereference", func() { c.settle(all) })
}

// The leader appends the entry that leaves a joint configuration, but does not send it before the
// next heartbeat.
func TestAutoLeaveNotSent(t *testing.T) {
	c := newCluster(3, three, nil)
	c.elect(1, all)
	must(c.nodes[1].ProposeConfChange(change("l3", pb.ConfChangeTransitionJointImplicit)))
	// Any later acknowledgement would make the leader send it.
	c.settle(func(m pb.Message) bool { return m.Commit < 2 })
	last, err := c.nodes[1].storage.LastIndex()
	must(err)
	if next := c.nodes[1].Status().Progress[2].Next; last != 3 || next != 3 {
		t.Errorf("expected entry 3 not to be sent, got the last index %d and the next %d", last, next)
	}
}

// A follower ignores the commit index of an append that starts below its own commit index. The
// leader does not send that index again before the next heartbeat.
func TestCommitIndexIgnored(t *testing.T) {
	needs36(t)
	c := newCluster(3, three, nil)
	c.elect(1, without(3))
	leader, late := c.nodes[1], c.nodes[3]
	must(leader.Propose([]byte("x")))
	isProbe := func(m pb.Message) bool { return m.Type == pb.MsgApp && m.To == 3 }
	acks := c.settle(func(m pb.Message) bool { return m.From != 2 })

	// Two heartbeats release the same probe, before and after entry 2 is committed.
	leader.Tick()
	probes := c.settle(func(m pb.Message) bool { return m.To != 2 && !isProbe(m) })
	c.deliver(acks...)
	leader.Tick()
	probes = append(probes, c.settle(func(m pb.Message) bool { return !isProbe(m) })...)
	for _, m := range probes {
		if isProbe(m) {
			c.deliver(m)
		}
	}
	c.settle(all)
	if leader.BasicStatus().Commit != 2 || late.BasicStatus().Commit != 1 {
		t.Errorf("expected node 3 not to know the commit, got %v and %v", leader.Status(), late.Status())
	}
}
