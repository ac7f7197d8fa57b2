// Package counter is a server that runs in a process of its own.
package counter

import (
	"fmt"
	"time"
)

// Counter has a planted race: Next takes no lock.
type Counter struct{ count int }

// New starts a server that prints its name once a second, from a goroutine and from a timer.
func New(name string) *Counter {
	c := &Counter{}
	var again func()
	again = func() { fmt.Println("timer of", name); time.AfterFunc(time.Second, again) }
	time.AfterFunc(time.Second, again)
	go func() {
		for range time.Tick(time.Second) {
			fmt.Println("goroutine of", name)
			if name == "racy" {
				c.Next()
			}
		}
	}()
	return c
}

// Next counts a request.
func (c *Counter) Next() int {
	c.count++ // race
	return c.count
}
