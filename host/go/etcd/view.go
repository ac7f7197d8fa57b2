package main

import (
	"strconv"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/tracker"

	"raftsim"
)

// A view is the server's last view, kept to reuse its memory.
type view struct {
	raftsim.View
	configuration raftsim.Configuration
}

// show reports the state of the node. The library reveals new entries only through Ready, so the
// log in the view is that of the latest Ready, and the commit index is limited to that log.
func (s *server) show() {
	status, v := s.node.status(), &s.view
	v.Role, v.PreCandidate = raftsim.Follower, status.RaftState == raft.StatePreCandidate
	v.Term, v.VotedFor, v.Leader = status.Term, status.Vote, status.Lead
	v.Progress = v.Progress[:0]
	// A follower's newer commit index may refer to entries that replace those in the view.
	commit := s.storage.hard.Commit
	switch status.RaftState {
	case raft.StateCandidate:
		v.Role = raftsim.Candidate
	case raft.StateLeader:
		v.Role = raftsim.Leader
		if status.Commit <= s.storage.lastIndex() && status.Term == s.storage.hard.Term {
			commit = status.Commit
		}
		s.node.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			v.Progress = append(v.Progress, raftsim.Progress{ID: id, MatchIndex: p.Match, NextIndex: p.Next})
		})
	}
	// A leader that is deposed before its next Ready has shown more than that Ready.
	if !s.loop.inFlight || commit > v.CommitIndex {
		v.CommitIndex = commit
	}
	v.TickLease = s.options.LeaseReads && v.Role == raftsim.Leader
	v.configuration = *toConfiguration(s.storage.configuration())
	v.Configuration = &v.configuration
	if s.config.Diagnostics {
		v.State = s.describe(status)
	}
	s.out.Show(&v.View)
}

// describe returns what a debugger shows beyond the view.
func (s *server) describe(status status) raftsim.JSON {
	var state, progress raftsim.Object
	state.Text("raftState", status.RaftState.String()).Uint("committed", status.Commit).Uint("applied", status.Applied)
	state.Text("config", s.node.Status().Config.String()).Bool("readyInFlight", s.loop.inFlight)
	if status.RaftState == raft.StateLeader {
		all := s.node.Status().Progress
		for _, id := range s.config.Peers {
			if p, ok := all[id]; ok {
				progress.Text("n"+strconv.FormatUint(id, 10), p.String())
			}
		}
		state.ID("leadTransferee", status.LeadTransferee).Raw("progress", progress.JSON())
	}
	return state.JSON()
}
