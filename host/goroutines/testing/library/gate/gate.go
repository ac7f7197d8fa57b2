// Package gate is a second package of the library.
package gate

import "sync"

// A Gate admits one function at a time.
type Gate struct{ mu sync.Mutex }

func (g *Gate) Do(action func()) {
	g.mu.Lock() // lock
	defer g.mu.Unlock()
	action()
}
