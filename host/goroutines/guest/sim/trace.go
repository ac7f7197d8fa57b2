// The calls that ../../trace-points.ts inserts into the library. ../../notes.ts reads their records.

package sim

import "strconv"

// tracedView is the view at the last call of noteChanges.
var tracedView View

// Made wraps each expression that allocates a Raft.
func Made(server any) any { return server }

// Sent follows each channel send. A channel of errors usually carries the result of a call.
func Sent(channel any, line int) {
	switch channel.(type) {
	case chan error, chan<- error:
		record("result", 0, "", line)
	default:
		record("sent", 0, "", line)
	}
}

// Wrote follows each statement that may change the view.
func Wrote(line int) {
	record("wrote", 0, "", line)
	noteChanges(line)
}

// noteChanges records how the view has changed since its last call.
func noteChanges(line int) {
	if !hasStarted || !tryObserve() {
		return
	}
	noteChange("role", uint64(tracedView.Role), uint64(view.Role), line)
	noteChange("term", tracedView.Term, view.Term, line)
	noteChange("commitIndex", tracedView.Commit, view.Commit, line)
	for id, each := range view.Progress {
		if each.Next != 0 {
			noteChange("progress", tracedView.Progress[id].Match, each.Match, line)
		}
	}
	tracedView = view
}

// tryObserve fails if View cannot cope with a change that is half done.
func tryObserve() (succeeded bool) {
	defer func() {
		recover()
		Tracing, observerID = true, 0
	}()
	Tracing = false
	observe()
	return true
}

func noteChange(member string, old, now uint64, line int) {
	if old != now {
		record(member, 0, strconv.FormatUint(old, 10)+","+strconv.FormatUint(now, 10), line)
	}
}
