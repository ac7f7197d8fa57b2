// Lets a pause outlast inputs, and records what ../../pauses.ts needs to report one.

package host

import "runtime"

// Before longPausesUntil, a pause may outlast inputs. The oldest one began at pausedSince.
var longPausesUntil, pausedSince int64

// maxPause is the time in nanoseconds after which the next input ends a long pause.
const maxPause = 100e6

// staysPaused reports whether an input leaves the paused goroutines as they are, as three in four
// do. It draws no number, so that the same step without long pauses keeps its other choices.
func staysPaused(until int64, seed uint32) bool {
	return until-origin < longPausesUntil && until-pausedSince < maxPause && seed%4 != 0
}

// TracedPoint is Point, and records when the goroutine reaches and passes it.
func TracedPoint() {
	if Tracing && runtime.SimStarted && runtime.SimGoroutine() != observerID {
		record("point", int(runtime.SimInstant), "", 0)
		defer func() { record("passed", int(runtime.SimInstant), "", 0) }()
	}
	Point()
}

// enter precedes each call that the service or the network makes.
func enter() {
	if Tracing {
		record("enter", 0, "", 0)
	}
}

// leave follows the service's call of the named method.
func leave(method string) {
	if Tracing {
		record("leave", 0, method, 0)
	}
}
