package selects

import (
	"runtime"
	"testing"
	"time"
)

var idleTimers []*time.Timer

// After the collection, a new channel gets a lower address than the older ones.
func TestSelectsAfterCollection(t *testing.T) {
	for range 520 {
		idleTimers = append(idleTimers, time.NewTimer(time.Hour))
	}
	older := append([]*time.Timer(nil), idleTimers[500:]...)
	idleTimers = nil
	runtime.GC()
	for _, first := range older {
		first.Reset(time.Second)
		second := time.NewTimer(time.Second)
		select {
		case <-first.C:
		case <-second.C:
			t.Fatal("the newer timer came first")
		}
	}
}
