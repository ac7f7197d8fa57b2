package raftsim

import (
	"fmt"
	"regexp"
	"runtime"
)

// relay matches the functions that raise a panic on behalf of their caller.
var relay = regexp.MustCompile(`^(runtime|log)\.|\.(must|(Panic|Fatal)(f|ln|w)?)$`)

// describePanic returns the reason and the source line of a panic. Call it directly from the
// deferred function that recovered.
func describePanic(reason interface{}) JSON {
	var report Object
	report.Text("reason", fmt.Sprint(reason))
	callers := make([]uintptr, 32)
	// Skip runtime.Callers, this function and the deferred one.
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); !relay.MatchString(frame.Function) {
			return report.Text("at", fmt.Sprintf("%s:%d", frame.File, frame.Line)).JSON()
		}
	}
	return report.JSON()
}
