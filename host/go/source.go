package raftsim

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"strings"
)

// Source tells reports that a line acted in this step. action is "handle", "send", "write", "apply",
// "answer", or the member of the view that changed: "term", "votedFor", "role", "log", "commitIndex"
// or "progress". text says what the line did. stack has the line and its callers, innermost first.
// Source does nothing unless Config.Sources is set.
func (o *Output) Source(action, text string, stack []runtime.Frame) {
	if o.sources == nil {
		return
	}
	var note Object
	note.Text("action", action).Text("text", text).list("stack", len(stack), func(list []byte, i int) []byte {
		var frame Object
		frame.Text("file", stack[i].File).Uint("line", uint64(stack[i].Line)).Text("function", functionOf(stack[i]))
		return append(list, frame.JSON()...)
	})
	o.sources = append(o.sources, note.JSON())
}

var ownPrefix = reflect.TypeOf(Output{}).PkgPath() + "."

// Stack returns the frames from its caller to the server's Step or StartFunc, for Output.Source.
func Stack() (stack []runtime.Frame) {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); frame.Function == ownPrefix+"(*session).step" {
			break
		}
		stack = append(stack, frame)
	}
	return stack
}

// functionOf returns the name of a frame's function without its package.
func functionOf(frame runtime.Frame) string {
	name := frame.Function[strings.LastIndexByte(frame.Function, '/')+1:]
	return name[strings.IndexByte(name, '.')+1:]
}

// relay matches the functions that raise a panic on behalf of their caller.
var relay = regexp.MustCompile(`^(runtime|log)\.|\.(must|(Panic|Fatal)(f|ln|w)?)$`)

// reportPanic adds the reason and the stack of a panic to the reply. Call it directly from the
// deferred function that recovered.
func (o *Output) reportPanic(reason interface{}) {
	// Skip this function and the deferred one.
	stack := Stack()[2:]
	for len(stack) > 1 && relay.MatchString(stack[0].Function) {
		stack = stack[1:]
	}
	var report Object
	o.panic = report.Text("reason", fmt.Sprint(reason)).Text("at", fmt.Sprintf("%s:%d", stack[0].File, stack[0].Line)).JSON()
	if o.sources != nil {
		o.sources = o.sources[:0]
		o.Source("handle", "panics", withoutOverlays(stack))
	}
}

// withoutOverlays ends a stack before the first caller whose file exists only in the build.
func withoutOverlays(stack []runtime.Frame) []runtime.Frame {
	for i := 1; i < len(stack); i++ {
		if _, err := os.Stat(stack[i].File); err != nil {
			return stack[:i]
		}
	}
	return stack
}
