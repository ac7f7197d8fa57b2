package main

import (
	"sort"

	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A history lists the configurations of a log in index order. The first is that of the snapshot.
type history []configurationAt

type configurationAt struct {
	index uint64
	state pb.ConfState
}

// at returns the configuration as of index.
func (h history) at(index uint64) pb.ConfState {
	return h.upTo(index).last().state
}

// upTo returns the history without the configurations after index.
func (h history) upTo(index uint64) history {
	for h.last().index > index {
		h = h[:len(h)-1]
	}
	return h
}

func (h history) last() *configurationAt { return &h[len(h)-1] }

func toConfiguration(state pb.ConfState) *raftsim.Configuration {
	return &raftsim.Configuration{Voters: state.Voters, Outgoing: state.VotersOutgoing, Learners: state.Learners}
}

func isJoint(state pb.ConfState) bool { return len(state.VotersOutgoing) > 0 }

func isVoter(state pb.ConfState, id uint64) bool {
	return contains(state.Voters, id) || contains(state.VotersOutgoing, id)
}

func decodeChange(e pb.Entry) (change pb.ConfChangeV2) {
	must(change.Unmarshal(e.Data))
	return change
}

// changeTo returns the change from a configuration to the one that an operator asks for. The
// library uses a joint configuration if the change affects more than one server.
func changeTo(from pb.ConfState, voters, learners, servers []uint64, autoLeave bool) (change pb.ConfChangeV2) {
	add := func(kind pb.ConfChangeType, id uint64) {
		change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: kind, NodeID: id})
	}
	for _, id := range servers {
		wasVoter, wasLearner := contains(from.Voters, id), contains(from.Learners, id)
		switch {
		case contains(voters, id):
			if !wasVoter {
				add(pb.ConfChangeAddNode, id)
			}
		case contains(learners, id):
			if !wasLearner {
				add(pb.ConfChangeAddLearnerNode, id)
			}
		case wasVoter || wasLearner:
			add(pb.ConfChangeRemoveNode, id)
		}
	}
	if len(change.Changes) == 0 {
		// An empty change would mean leaving a joint configuration.
		add(pb.ConfChangeUpdateNode, voters[0])
	} else if len(change.Changes) > 1 && !autoLeave {
		change.Transition = pb.ConfChangeTransitionJointExplicit
	}
	return change
}

// afterChange returns the membership that a change should produce. The simulator needs it when the
// entry is appended, and compares it with what the library uses once the entry is applied. It does
// not use the library's confchange package, so that this comparison also tests that package.
func afterChange(state pb.ConfState, change pb.ConfChangeV2) pb.ConfState {
	if len(change.Changes) == 0 {
		for _, id := range state.LearnersNext {
			state.Learners = with(state.Learners, id)
		}
		return pb.ConfState{Voters: state.Voters, Learners: state.Learners}
	}
	if len(change.Changes) > 1 || change.Transition != pb.ConfChangeTransitionAuto {
		state.VotersOutgoing = state.Voters
	}
	for _, single := range change.Changes {
		if single.Type == pb.ConfChangeUpdateNode {
			continue
		}
		id := single.NodeID
		state.Voters = without(state.Voters, id)
		state.Learners = without(state.Learners, id)
		state.LearnersNext = without(state.LearnersNext, id)
		switch {
		case single.Type == pb.ConfChangeAddNode:
			state.Voters = with(state.Voters, id)
		case single.Type == pb.ConfChangeAddLearnerNode && contains(state.VotersOutgoing, id):
			state.LearnersNext = with(state.LearnersNext, id)
		case single.Type == pb.ConfChangeAddLearnerNode:
			state.Learners = with(state.Learners, id)
		}
	}
	return state
}

func contains(ids []uint64, id uint64) bool {
	for _, each := range ids {
		if each == id {
			return true
		}
	}
	return false
}

// with returns a sorted copy of ids that contains id.
func with(ids []uint64, id uint64) []uint64 {
	result := append(without(ids, id), id)
	sort.Slice(result, func(i, j int) bool { return result[i] < result[j] })
	return result
}

// without returns a copy of ids that does not contain id.
func without(ids []uint64, id uint64) (result []uint64) {
	for _, each := range ids {
		if each != id {
			result = append(result, each)
		}
	}
	return result
}
