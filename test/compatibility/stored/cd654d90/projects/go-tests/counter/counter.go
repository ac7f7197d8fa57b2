// Package counter has a bug: Add releases the lock between its read and its write.
package counter

import (
	"sync"
	"time"
)

type Counter struct {
	mu    sync.Mutex
	total int
}

func (c *Counter) Add() {
	total := c.Total()
	time.Sleep(time.Second)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.total = total + 1
}

func (c *Counter) Total() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.total
}
