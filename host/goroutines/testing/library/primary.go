// Package primary replicates a log as Raft does, but server 1 always leads term 1.
package primary

import (
	"log"
	"slices"
	"time"

	gate "example.com/primary/internal/gate/v1"
)

// An Environment is the network, the disk and the state machine.
type Environment interface {
	// Replicate sends the entries after prev, and returns the length of the receiver's log.
	Replicate(to int, prev, commit uint64) (uint64, error)
	Length() uint64
	Apply(index uint64)
}

type Server struct {
	Commit uint64
	// Match is by server. Slot 0 is unused.
	Match []uint64
	// Bug is the name of a mistake to make, or empty.
	Bug  string
	Env  Environment
	gate gate.Gate
	// waiting has a channel for each caller of Propose, by the index of its entry.
	waiting map[uint64]chan error
}

// Lead starts a goroutine for each follower.
func (s *Server) Lead(heartbeat time.Duration) {
	s.Match[1], s.waiting = s.Env.Length(), map[uint64]chan error{}
	for to := 2; to < len(s.Match); to++ {
		go func() {
			for range time.Tick(heartbeat) {
				if length, err := s.Env.Replicate(to, s.Match[to], s.Commit); err == nil {
					s.gate.Do(func() { s.matched(to, length) })
				}
			}
		}()
	}
}

// Propose runs write, which appends one entry, and waits until that is committed.
func (s *Server) Propose(write func() error) (err error) {
	if s.Bug == "lost" && s.Env.Length() == 2 {
		return nil
	}
	result := make(chan error, 1)
	s.gate.Do(func() {
		if err = write(); s.Bug == "deadlock" {
			s.gate.Do(func() {})
		}
		if err != nil {
			result <- err
		} else if s.Bug == "early" {
			result <- nil // early
		} else if s.Bug != "forgotten" || s.Env.Length() != 2 {
			s.waiting[s.Env.Length()] = result
		}
		s.matched(1, s.Env.Length())
	})
	return <-result // wait
}

// Append runs write, which stores the leader's entries, and returns the length of the log.
func (s *Server) Append(commit uint64, write func()) (length uint64) {
	s.gate.Do(func() {
		write()
		length = s.Env.Length()
		s.commitTo(min(commit, length))
	})
	return length
}

func (s *Server) matched(id int, length uint64) {
	s.Match[id] = max(s.Match[id], length)
	sorted := slices.Clone(s.Match[1:])
	slices.Sort(sorted)
	if s.Bug == "minority" {
		s.commitTo(slices.Max(sorted)) // minority
	}
	s.commitTo(sorted[(len(sorted)-1)/2])
}

func (s *Server) commitTo(index uint64) {
	for s.Commit < index {
		s.Commit++ // commit
		if s.Bug == "panic" && s.Commit == 3 {
			panic("the third entry") // panic
		}
		log.Print("committed ", s.Commit)
		s.Env.Apply(s.Commit)
		if result, ok := s.waiting[s.Commit]; ok {
			result <- nil
		}
	}
}
