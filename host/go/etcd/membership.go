//go:build go1.21

package main

import (
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A history lists the configurations of a log in index order. The first is that of the snapshot.
type history []configurationAt

type configurationAt struct {
	index uint64
	state confState
}

// at returns the configuration as of index.
func (h history) at(index uint64) confState {
	return h.upTo(index).last().state
}

// upTo returns the history without the configurations after index.
func (h history) upTo(index uint64) history {
	for len(h) > 1 && h.last().index > index {
		h = h[:len(h)-1]
	}
	return h
}

// with returns the history extended by a change. A change that a snapshot has overtaken replaces the
// snapshot's configuration, as it does in the library.
func (h history) with(index uint64, state confState) history {
	return append(h, configurationAt{max(index, h.last().index), state})
}

func (h history) last() *configurationAt { return &h[len(h)-1] }

func toConfiguration(state confState) *raftsim.Configuration {
	return &raftsim.Configuration{Voters: state.Voters, Outgoing: state.VotersOutgoing, Learners: state.Learners}
}

func isJoint(state confState) bool { return len(state.VotersOutgoing) > 0 }

func isVoter(state confState, id uint64) bool {
	return contains(state.Voters, id) || contains(state.VotersOutgoing, id)
}

func isChange(e entry) bool { return e.Type != pb.EntryNormal }

func decodeChange(e entry) change {
	v2 := &pb.ConfChangeV2{}
	if e.Type == pb.EntryConfChange {
		v1 := &pb.ConfChange{}
		unmarshal(e.Data, v1)
		v2 = upgradeChange(v1)
	} else {
		unmarshal(e.Data, v2)
	}
	result := readChange(v2)
	result.IsV1 = e.Type == pb.EntryConfChange
	return result
}

// String formats a change for reports.
func (c change) String() string {
	var fields []string
	if c.Transition != pb.ConfChangeTransitionAuto {
		fields = append(fields, c.Transition.String())
	}
	for _, single := range c.Changes {
		fields = append(fields, fmt.Sprintf("%v %d", single.Type, single.NodeID))
	}
	if c.Context != "" {
		fields = append(fields, "to "+c.Context)
	}
	text := "{" + strings.ReplaceAll(strings.Join(fields, ", "), "ConfChange", "") + "}"
	if c.IsV1 {
		return "ConfChange" + text
	}
	return "ConfChangeV2" + text
}

// bytesOf returns nil for the empty text, so that a protocol buffer omits the field.
func bytesOf(text string) []byte { return append([]byte(nil), text...) }

// changeTo returns the change from a configuration to the one that an operator asks for. The
// library uses a joint configuration if the change affects more than one server.
func changeTo(from confState, voters, learners, servers []uint64, autoLeave bool) (change change) {
	add := func(kind pb.ConfChangeType, id uint64) {
		change.Changes = append(change.Changes, singleChange{kind, id})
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
func afterChange(state confState, change change) confState {
	if change.Context != "" {
		return state
	}
	if len(change.Changes) == 0 {
		for _, id := range state.LearnersNext {
			state.Learners = with(state.Learners, id)
		}
		return confState{Voters: state.Voters, Learners: state.Learners}
	}
	if len(change.Changes) > 1 || change.Transition != pb.ConfChangeTransitionAuto {
		state.VotersOutgoing = state.Voters
		state.AutoLeave = change.Transition != pb.ConfChangeTransitionJointExplicit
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

func contains(ids []uint64, id uint64) bool { return slices.Contains(ids, id) }

// with returns a sorted copy of ids that contains id.
func with(ids []uint64, id uint64) []uint64 {
	result := append(without(ids, id), id)
	slices.Sort(result)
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
