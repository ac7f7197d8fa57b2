package sim

import (
	"math/rand"
	"time"
)

// A Lag makes the work of one goroutine take time, such as that of a state machine. Its zero value
// is ready to use.
type Lag struct{ next time.Time }

// lagging is the number of goroutines that sleep in Wait or Stall.
var lagging int

// Wait may sleep, until the server's next input or for up to half an election timeout. A rest follows,
// in which a server with many entries to apply catches up. It never sleeps while the server starts.
func (l *Lag) Wait() { l.sleep(false) }

// Stall is like Wait, but may also sleep for as long as nothing depends on the goroutine: until the
// server leads or has stored a snapshot, or has got requests for up to five election timeouts. So a
// stall may outlast a partition.
func (l *Lag) Stall() { l.sleep(true) }

func (l *Lag) sleep(mayStall bool) {
	began := time.Now()
	if !hasStarted || began.Before(l.next) {
		return
	}
	lagging++
	if choice := rand.Intn(8); choice < 3 {
		time.Sleep(1 + time.Duration(choice)*ElectionTimeout/4)
	} else if choice < 6 && mayStall {
		stall(1 + rand.Intn(20))
	}
	lagging--
	l.next = time.Now().Add(min(time.Since(began), 2*ElectionTimeout))
}

func stall(quarters int) {
	for stored := snapshot; quarters > 0 && shownRole != Leader && snapshot == stored; {
		before := requests
		if time.Sleep(ElectionTimeout / 4); requests > before {
			quarters--
		}
	}
}
