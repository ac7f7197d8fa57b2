// Package service is a counter behind a log, as a key/value service is behind Raft. It has two
// planted bugs.
package service

import (
	"log"
	"sync"
	"time"
)

// Request adds one to the counter. A client numbers its requests from 1.
type Request struct{ Client, Number int }

// Server applies each request once, in the order of its log.
type Server struct {
	mu      sync.Mutex
	entries chan entry
	total   int
	applied map[int]int
	calls   int
}

type entry struct {
	request Request
	done    chan int
}

// NewServer starts a server.
func NewServer() *Server {
	s := &Server{entries: make(chan entry, 64), applied: map[int]int{}}
	go s.apply()
	return s
}

// Add returns the total after the request.
func (s *Server) Add(request Request) int {
	s.mu.Lock()
	total, isDuplicate := s.total, s.applied[request.Client] >= request.Number
	s.mu.Unlock()
	if isDuplicate {
		return total
	}
	// Planted: a copy of the request may arrive before the first is applied, and apply does not
	// look for duplicates.
	done := make(chan int, 1)
	s.entries <- entry{request, done}
	return <-done
}

func (s *Server) apply() {
	for e := range s.entries {
		s.mu.Lock()
		s.total++
		s.applied[e.request.Client] = e.request.Number
		log.Printf("applied request %d of client %d", e.request.Number, e.request.Client)
		e.done <- s.total
		s.mu.Unlock()
	}
}

// CountCall has the second planted bug: it takes no lock.
func (s *Server) CountCall() {
	s.calls++ // race
}

// Client sends requests one at a time.
type Client struct {
	ID   int
	Call func(Request) int
	// Patience is the time after which it sends a request again.
	Patience time.Duration
	number   int
}

// Add returns the total after its request.
func (c *Client) Add() int {
	c.number++
	request := Request{c.ID, c.number}
	replies := make(chan int, 64)
	for {
		go func() { replies <- c.Call(request) }()
		select {
		case total := <-replies:
			return total
		case <-time.After(c.Patience):
		}
	}
}
