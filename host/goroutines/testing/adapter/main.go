package main

import (
	"errors"

	"example.com/primary"
	_ "example.com/primary/internal/gate/v1"
	"raftsim/sim"
)

func init() { sim.Register(start) }

type environment struct{}

func (environment) Length() uint64 { return sim.LastIndex() }

func (environment) Apply(index uint64) {
	e, _ := sim.Get(index)
	sim.Apply(e)
}

func (environment) Replicate(to int, prev, commit uint64) (uint64, error) {
	m := &sim.Message{Type: "Append", Term: 1, Index: prev, LogTerm: min(prev, 1), Commit: commit}
	for e, ok := sim.Get(prev + 1); ok; e, ok = sim.Get(e.Index + 1) {
		m.Entries = append(m.Entries, e)
	}
	reply, err := sim.Call(to, m, sim.ElectionTimeout)
	if err != nil {
		return 0, err
	}
	return reply.Match, nil
}

func start() sim.Server {
	if sim.IsEmpty() {
		sim.Log("bootstrapping")
		sim.SaveState(sim.State{Term: 1, Vote: 1, Own: []byte("bootstrapped")})
		sim.Store([]sim.Entry{{Index: 1, Term: 1, Kind: sim.Config, Configuration: sim.Bootstrap}})
	} else if string(sim.LoadState().Own) != "bootstrapped" || sim.LastIndex() == 0 {
		panic("the first start is half done")
	}
	s := &primary.Server{Match: make([]uint64, sim.Servers+1), Bug: sim.String("bug"), Env: environment{}}
	if sim.Me == 1 {
		s.Lead(sim.ElectionTimeout / 4)
	}
	return sim.Server{
		Serve: func(_ sim.ID, m *sim.Message) *sim.Message {
			length := s.Append(m.Commit, func() { sim.Store(m.Entries) })
			return &sim.Message{Type: "AppendReply", Term: 1, OK: true, Match: length}
		},
		Propose: func(command []byte) error {
			if sim.Me != 1 {
				return errors.New("not the leader")
			} else if s.Bug == "envelope" {
				command = append([]byte("op:"), command...)
			}
			return s.Propose(func() error {
				return sim.Store([]sim.Entry{{Index: sim.LastIndex() + 1, Term: 1, Data: command}})
			})
		},
		// Server 1 is the only leader, so its log has every committed entry.
		Read: func() (uint64, error) {
			if sim.Me != 1 {
				return 0, errors.New("not the leader")
			}
			return sim.LastIndex(), nil
		},
		Transfer: func(sim.ID) error {
			if s.Bug == "transfer" {
				select {}
			}
			return errors.New("server 1 always leads")
		},
		View: func(v *sim.View) {
			if v.Term, v.Leader, v.Commit = 1, 1, s.Commit; sim.Me == 1 {
				v.Role = sim.Leader
			} else if s.Bug == "transfer" {
				v.Role, v.Leader = sim.Candidate, 0
			}
		},
	}
}
