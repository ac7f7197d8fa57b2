package main

import (
	"bytes"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// requests tracks the requests that the library has taken and the server has yet to answer.
type requests struct {
	out       *raftsim.Output
	proposals []proposal
	reads     []read
	// steps counts the inputs of the server, including the `applied` inputs that it is not sent.
	steps int
	// ticks counts its ticks, and readTimeoutTicks is how long a read may take.
	ticks, readTimeoutTicks int
}

// A proposal waits for the next Ready, which reveals its index.
type proposal struct {
	id    string
	entry pb.Entry
}

type read struct {
	id string
	// The values of requests.steps and requests.ticks when the read arrived.
	steps, ticks int
}

// The library forgets a read without notice when a message is lost or the leader changes, so reads
// time out. On a busy server readTimeoutSteps comes first, because the simulator demands an answer
// within 200 steps.
const readTimeoutSteps = 150

func (r *requests) addProposal(id string, entry pb.Entry) {
	r.proposals = append(r.proposals, proposal{id, entry})
}

func (r *requests) hasProposal(id string) bool {
	for _, p := range r.proposals {
		if p.id == id {
			return true
		}
	}
	return false
}

// answerProposals answers all proposals, given the new entries of a Ready. A proposal is missing
// from them if another leader has overwritten it, or if the library has refused a configuration
// change and appended an empty entry instead.
func (r *requests) answerProposals(entries []pb.Entry, leader uint64) {
	for _, p := range r.proposals {
		if e := findEntry(entries, p.entry); e != nil {
			r.out.ProposalAccepted(p.id, e.Index, e.Term)
		} else {
			r.out.RequestDropped(p.id, leader)
		}
	}
	r.proposals = r.proposals[:0]
}

func findEntry(entries []pb.Entry, wanted pb.Entry) *pb.Entry {
	for i := range entries {
		if e := &entries[i]; e.Term == wanted.Term && e.Type == wanted.Type && bytes.Equal(e.Data, wanted.Data) {
			return e
		}
	}
	return nil
}

// addRead opens a read. One answer serves all attempts with the same ID.
func (r *requests) addRead(id string) {
	if r.findRead(id) < 0 {
		r.reads = append(r.reads, read{id, r.steps, r.ticks})
	}
}

func (r *requests) answerReads(states []raft.ReadState) {
	for _, state := range states {
		if id := string(state.RequestCtx); r.closeRead(id) {
			r.out.ReadReady(id, state.Index)
		}
	}
}

func (r *requests) dropRead(id string, leader uint64) {
	r.closeRead(id)
	r.out.RequestDropped(id, leader)
}

func (r *requests) expireReads(leader uint64) {
	for len(r.reads) > 0 {
		oldest := r.reads[0]
		if r.steps-oldest.steps < readTimeoutSteps && r.ticks-oldest.ticks < r.readTimeoutTicks {
			return
		}
		r.dropRead(oldest.id, leader)
	}
}

// closeRead reports whether the read was open.
func (r *requests) closeRead(id string) bool {
	i := r.findRead(id)
	if i >= 0 {
		r.reads = append(r.reads[:i], r.reads[i+1:]...)
	}
	return i >= 0
}

func (r *requests) findRead(id string) int {
	for i := range r.reads {
		if r.reads[i].id == id {
			return i
		}
	}
	return -1
}
