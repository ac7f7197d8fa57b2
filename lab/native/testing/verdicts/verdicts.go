// Package verdicts has a test for each way in which a run can end. Comments mark the lines that
// reports must name.
package verdicts

import (
	"fmt"
	"sync"
	"time"
)

type server struct {
	mu    sync.Mutex
	state map[int]int
}

func (s *server) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprint(s.state)
}

func (s *server) size() int {
	s.mu.Lock() // second lock
	defer s.mu.Unlock()
	return len(s.state)
}

func (s *server) lockTwice() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size()
}

func (s *server) put(key int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state[key]++ // panic
}

func (s *server) spinUntil(size int) {
	for s.size() < size {
	}
}

// shuffle lets the order of a map decide how long it sleeps.
func (s *server) shuffle() {
	for key := range 40 {
		s.put(key)
		// print
	}
	s.mu.Lock()
	sum := 0
	for key := range s.state {
		sum = (sum*31 + key) % 1000
	}
	s.mu.Unlock()
	time.Sleep(time.Duration(sum) * time.Microsecond)
}

// applier delivers entries until it is killed.
type applier struct {
	mu       sync.Mutex
	isKilled bool
}

func (a *applier) run(entries chan<- int) {
	for {
		time.Sleep(time.Millisecond)
		a.mu.Lock()
		isKilled := a.isKilled
		a.mu.Unlock()
		if isKilled {
			return
		}
		entries <- 1
	}
}

func (a *applier) Kill() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.isKilled = true
}

func (a *applier) lock() {
	a.mu.Lock()
	a.mu.Unlock()
}

func tick() {
	for {
		time.Sleep(time.Second)
	}
}

func spin(n int) {
	for n != 0 { // loop
		n |= 1
	}
}
