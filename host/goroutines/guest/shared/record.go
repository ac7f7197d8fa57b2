// Records which lines act, for ../../symbols.ts. That must not change the run, so it has a buffer of
// its own, never blocks, and neither creates nor iterates over a map: both draw random numbers.

package host

import (
	"fmt"
	"runtime"
	"strconv"
)

var (
	// Tracing guards the calls that ../../trace-points.ts inserts.
	Tracing bool
	// trace has one line for each action of this step.
	trace []byte
)

// record appends "kind goroutine number name line pc...". A line other than 0 replaces that of the
// user's innermost frame. The last address is that of the go statement.
func record(kind string, number int, name string, line int) {
	trace = append(append(trace, kind...), ' ')
	trace = append(strconv.AppendUint(trace, runtime.SimGoroutine(), 10), ' ')
	trace = append(strconv.AppendInt(trace, int64(number), 10), ' ')
	trace = append(append(trace, name...), ' ')
	trace = strconv.AppendInt(trace, int64(line), 10)
	var stack [17]uintptr
	depth := runtime.Callers(2, stack[:len(stack)-1])
	stack[depth] = runtime.SimCreator()
	for _, pc := range stack[:depth+1] {
		trace = strconv.AppendUint(append(trace, ' '), uint64(pc), 10)
	}
	trace = append(trace, '\n')
}

// appendFrame appends the file, the line and the function of a return address.
func appendFrame(data []byte, pc uintptr) []byte {
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return fmt.Appendf(data, "%s\n%d\n%s", frame.File, frame.Line, frame.Function)
}

// Returns precedes each return statement without results. In an application, it precedes all of them,
// and begins each function.
func Returns() { record("return", 0, "", 0) }
