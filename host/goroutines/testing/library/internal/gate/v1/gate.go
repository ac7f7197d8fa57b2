// Package gate has a path that is internal, and that no module may have.
package gate

import "sync"

// A Gate admits one function at a time.
type Gate struct{ mu sync.Mutex }

func (g *Gate) Do(action func()) {
	g.mu.Lock() // lock
	defer g.mu.Unlock()
	action()
}
