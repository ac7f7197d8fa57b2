package main

import (
	"bytes"
	"fmt"
	"strings"

	"go.etcd.io/etcd/raft"

	"raftsim"
)

// requests matches the library's output with the requests that it has taken. The host times out
// reads, and ignores answers to requests that are no longer open.
type requests struct {
	out       *raftsim.Output
	proposals []proposal
	// contexts holds the context of the latest attempt of each unanswered read. It is nil if a read's
	// ID is its context.
	contexts map[string]string
	// incarnation and attempts make a context unique among all servers and their restarts.
	incarnation string
	attempts    int
}

// A proposal waits for the next Ready, which reveals its index.
type proposal struct {
	id    string
	entry entry
}

func newRequests(config *raftsim.Config, o options, out *raftsim.Output) requests {
	if o.ReuseReadContexts {
		return requests{out: out}
	}
	return requests{out: out, contexts: map[string]string{}, incarnation: fmt.Sprintf("%d.%08x", config.ID, config.Random)}
}

func (r *requests) addProposal(id string, e entry) {
	r.proposals = append(r.proposals, proposal{id, e})
}

// answerProposals answers all proposals, given the new entries of a Ready. A proposal is missing
// from them if another leader has overwritten it, or if the library has refused a configuration
// change and appended an empty entry instead.
func (r *requests) answerProposals(entries []entry, leader uint64) {
	for _, p := range r.proposals {
		if at := findEntry(entries, p.entry); at >= 0 {
			r.out.ProposalAccepted(p.id, entries[at].Index, entries[at].Term)
		} else {
			r.out.RequestDropped(p.id, leader)
		}
	}
	r.proposals = r.proposals[:0]
}

func findEntry(entries []entry, wanted entry) int {
	for i, e := range entries {
		if e.Term == wanted.Term && e.Type == wanted.Type && bytes.Equal(e.Data, wanted.Data) {
			return i
		}
	}
	return -1
}

// addRead returns the context for an attempt of a read.
func (r *requests) addRead(id string) string {
	if r.contexts == nil {
		return id
	}
	r.attempts++
	r.contexts[id] = fmt.Sprintf("%s#%s.%d", id, r.incarnation, r.attempts)
	return r.contexts[id]
}

func (r *requests) answerReads(states []raft.ReadState) {
	for _, state := range states {
		context := string(state.RequestCtx)
		if r.contexts == nil {
			r.out.ReadReady(context, state.Index)
		} else if end := strings.LastIndexByte(context, '#'); end >= 0 && r.contexts[context[:end]] == context {
			delete(r.contexts, context[:end])
			r.out.ReadReady(context[:end], state.Index)
		}
	}
}
