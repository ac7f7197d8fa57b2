package main

import (
	"go.etcd.io/etcd/raft"

	"raftsim"
)

// A third of the inputs are ticks and completed writes on which the library does not act. The server
// announces them, and the simulator delivers them with the next input, which saves a round trip each.
// The library gets the same calls in the same order, except that the end of a Ready may pass quiet
// ticks. Each announcement is verified on delivery, so a fork that differs cannot go unnoticed.

const deferralHint = "; if a fork intends that, pass `deferInputs: false` to etcdPeer"

// announceQuietInputs ends a step. hasTicked says whether its input was a tick, and isReadyNew whether
// it began the Ready in flight.
func (s *server) announceQuietInputs(hasTicked, isReadyNew bool) {
	leads := s.view.Role == raftsim.Leader
	// Any step may complete a configuration change.
	if s.wantsCampaign || leads && (isJoint(s.storage.configuration()) || !isVoter(s.storage.configuration(), s.config.ID)) {
		return
	}
	if !s.transport.isSending() {
		if leads {
			s.out.QuietTicks(s.node.ticker.quietLeaderTicks(s.library.HeartbeatTick))
		} else {
			s.out.QuietTicks(s.node.ticker.quietTicks(hasTicked))
		}
	}
	if s.loop.durable < s.out.LastWrite() && len(s.loop.appends) == 0 && (!s.loop.inFlight || isReadyNew && s.endsQuietly()) {
		s.out.QuietWrites()
	}
}

// endsQuietly reports whether the Ready in flight has nothing to apply and will lead to no other.
// The node must have had no input since that Ready.
func (s *server) endsQuietly() bool {
	rd := &s.loop.ready
	if len(rd.CommittedEntries) > 0 || len(rd.ReadStates) > 0 || !raft.IsEmptySnap(rd.Snapshot) ||
		s.view.CommitIndex != s.storage.hard.Commit {
		return false
	}
	// Since 3.6, a node counts its own vote and its own entries only when they are durable.
	switch s.view.Role {
	case raftsim.Leader:
		for _, p := range s.view.Progress {
			if p.ID == s.config.ID {
				return p.MatchIndex == s.storage.lastIndex()
			}
		}
		return false
	case raftsim.Candidate:
		return len(s.storage.configuration().Voters) > 1
	}
	return !s.view.PreCandidate
}

// takeDeferredInputs begins a step.
func (s *server) takeDeferredInputs(in *raftsim.Input) {
	if in.DeferredToken != 0 {
		s.loop.durable = in.DeferredToken
		if s.loop.inFlight {
			s.finishReady()
		}
		if !s.loop.inFlight && s.node.HasReady() {
			panic("the library acted on a Ready that had nothing to apply" + deferralHint)
		}
	}
	for _, random := range in.DeferredTicks {
		if !s.node.ticker.quietTick(random) {
			panic("the library acted on a tick that is not a timeout" + deferralHint)
		}
	}
}
