package main

import (
	"fmt"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// changes is what a server remembers about the configuration changes that it makes.
type changes struct {
	// isProposed says that a change has been proposed since the last Ready.
	isProposed bool
	// wasRejected says that the state machine will reject the last change.
	wasRejected bool
	// ticks counts the ticks that were not deferred.
	ticks int
	// lastLeave is the latest attempt to leave a joint configuration.
	lastLeave attempt
	// removedAt is the value of ticks at the last change that the server applied as a voter.
	removedAt int
	// restoredAt is the index of the last snapshot that replaced the node's configuration.
	restoredAt uint64
}

type attempt struct {
	term, configuration uint64
	tick                int
}

// The state machine rejects a change with one of these contexts. The documentation describes both
// ways: not to call ApplyConfChange, and to call it with the node ID 0.
const skipped, cancelled = "skip", "cancel"

// reconfigure forwards no request. A change is a difference, and only the leader's configuration is
// known to be the one that it will be applied to.
func (s *server) reconfigure(id string, voters, learners []uint64, random uint32) {
	status, from := s.node.status(), s.storage.configuration()
	draw := func(n uint32) uint32 {
		drawn := random % n
		random /= n
		return drawn
	}
	if s.options.VariedChanges && s.options.ValidateChanges && draw(4) == 0 && (status.RaftState != raft.StateLeader || !isJoint(from)) {
		// An empty change leaves a joint configuration. At any other time the leader must refuse it.
		defer s.proposeChange(change{})
	}
	if status.RaftState != raft.StateLeader || len(voters) == 0 ||
		!s.options.ValidateChanges && (isJoint(from) || !s.mayChange(status)) {
		s.out.RequestDropped(id, status.Lead)
		return
	}
	c := changeTo(from, voters, learners, s.config.Peers, s.options.AutoLeave)
	if s.options.VariedChanges {
		c = vary(c, s.options.AutoLeave, draw(6))
	}
	// An operator's retry succeeds.
	if s.changes.wasRejected = s.options.RejectChanges && !s.changes.wasRejected && draw(3) == 0; s.changes.wasRejected {
		c.Context = skipped
		if c.IsV1 && draw(2) == 0 {
			c.Context = cancelled
		}
	}
	if s.proposeChange(c) != nil || s.changes.wasRejected {
		s.out.RequestDropped(id, status.Lead)
		return
	}
	kind, data, err := pb.MarshalConfChange(makeChange(c))
	must(err)
	s.requests.addProposal(id, entry{Type: kind, Term: status.Term, Data: data})
}

// vary returns one of six ways to write a change of at most one server.
func vary(c change, autoLeave bool, way uint32) change {
	if len(c.Changes) > 1 {
		return c
	}
	if c.Changes[0].Type == pb.ConfChangeUpdateNode && way%2 == 0 {
		// Adding a voter again changes nothing either.
		c.Changes[0].Type = pb.ConfChangeAddNode
	}
	switch {
	case way < 3:
		c.IsV1 = true
	case way == 3 && autoLeave:
		c.Transition = pb.ConfChangeTransitionJointImplicit
	case way == 3:
		c.Transition = pb.ConfChangeTransitionJointExplicit
	}
	return c
}

func (s *server) proposeChange(c change) error {
	err := s.node.proposeConfChange(c)
	s.changes.isProposed = s.changes.isProposed || err == nil
	return err
}

// mayChange reports whether a leader has applied all earlier terms and the previous change.
func (s *server) mayChange(status status) bool {
	return !s.changes.isProposed && s.loop.appliedTerm == status.Term && s.storage.logged.last().index <= s.loop.appliedIndex
}

func (s *server) applyChange(e entry) {
	c := decodeChange(e)
	switch c.Context {
	case skipped:
		return
	case cancelled:
		c.Changes[0].NodeID = 0
	}
	if isVoter(s.storage.configuration(), s.config.ID) {
		s.changes.removedAt = s.changes.ticks
	}
	if e.Index <= s.changes.restoredAt {
		const overtaken = "applying a change that a snapshot has overtaken"
		s.out.Logf(overtaken)
		defer circumstance(overtaken).Panic()
	}
	state := s.node.applyConfChange(c)
	s.storage.applied = s.storage.applied.with(e.Index, state)
	// The first voter need not wait for a leader that has been removed.
	if leader := s.node.status().Lead; s.options.Campaigns && leader != raft.None && !isVoter(state, leader) {
		s.wantsCampaign = state.Voters[0] == s.config.ID
	}
}

// A circumstance tells a panic from others with the same reason and line.
type circumstance string

// Panic adds c to the reason of a panic. It must be deferred.
func (c circumstance) Panic() {
	if reason := recover(); reason != nil {
		panic(fmt.Sprintf("%v, while %s", reason, c))
	}
}

// completeChange does what the library leaves to the application after a configuration change. The
// node must have no Ready.
func (s *server) completeChange() {
	status := s.node.status()
	if status.RaftState != raft.StateLeader {
		return
	}
	state := s.storage.configuration()
	if !isVoter(state, s.config.ID) {
		// A leader that is no longer a voter keeps sending heartbeats, which prevents an election. Like
		// etcd, the application stops it after a while. It starts again as a follower.
		isIdle := len(s.loop.appends) == 0 && len(s.loop.applies) == 0
		if !s.options.StepDownOnRemoval && isIdle && s.changes.ticks-s.changes.removedAt >= s.library.ElectionTick {
			s.library.Applied, s.loop.soft = s.loop.appliedIndex, raft.SoftState{}
			s.node.start(s.library)
		}
		return
	}
	// If the library refuses to leave, the next attempt waits for a tick.
	now := attempt{status.Term, s.storage.applied.last().index, s.changes.ticks}
	if isJoint(state) && !state.AutoLeave && s.mayChange(status) && now != s.changes.lastLeave {
		// During a transfer of leadership this fails, and a later step tries again.
		if s.proposeChange(change{}) == nil {
			s.changes.lastLeave = now
		}
	}
}
