package service

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"sync"
	"testing"
	"time"
)

// connect returns a call that copies its request and is delayed by up to 2 ms.
func connect(s *Server) func(Request) int {
	return func(request Request) int {
		var wire bytes.Buffer
		gob.NewEncoder(&wire).Encode(request)
		time.Sleep(time.Duration(rand.Intn(2000)) * time.Microsecond)
		var copied Request
		gob.NewDecoder(&wire).Decode(&copied)
		return s.Add(copied)
	}
}

// count has three clients send five requests each, and returns the total.
func count(patience time.Duration) int {
	s := NewServer()
	var clients sync.WaitGroup
	for id := range 3 {
		clients.Add(1)
		go func() {
			defer clients.Done()
			c := Client{ID: id, Call: connect(s), Patience: patience}
			for range 5 {
				c.Add()
				time.Sleep(100 * time.Millisecond)
			}
		}()
	}
	clients.Wait()
	return s.Add(Request{Client: -1, Number: 1}) - 1
}

func TestAlwaysPasses(t *testing.T) {
	if total := count(time.Minute); total != 15 {
		t.Fatalf("the total is %d, not 15", total)
	}
}

// A request is sent again only if the server stalls.
func TestRarelyFails(t *testing.T) {
	if total := count(10 * time.Millisecond); total != 15 {
		t.Fatalf("the total is %d, not 15", total) // rare
	}
}

// It fails only with the race detector.
func TestRace(t *testing.T) {
	s := NewServer()
	go s.CountCall()
	go s.CountCall()
	time.Sleep(time.Second)
}
