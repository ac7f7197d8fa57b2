package raftsim

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
)

// relay matches the functions that raise a panic on behalf of their caller.
var relay = regexp.MustCompile(`^(runtime|log)\.|\.(must|(Panic|Fatal)(f|ln|w)?)$`)

// describePanic returns the report of a panic. Call it directly from the deferred function that
// recovered. Unlike debug.Stack it prints no addresses, so the report is the same in every replay.
func describePanic(reason interface{}) JSON {
	callers := make([]uintptr, 64)
	// Skip runtime.Callers, this function and the deferred one.
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	var at string
	var stack strings.Builder
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasSuffix(frame.Function, ".(*session).step") {
			break
		}
		place := fmt.Sprintf("%s:%d", frame.File, frame.Line)
		if at == "" && !relay.MatchString(frame.Function) {
			at = place
		}
		if at != "" {
			fmt.Fprintf(&stack, "%s\n\t%s\n", frame.Function, place)
		}
	}
	var report Object
	return report.Text("reason", fmt.Sprint(reason)).Text("at", at).Text("stack", stack.String()).JSON()
}
