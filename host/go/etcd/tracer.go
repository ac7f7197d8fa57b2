package main

import (
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strings"

	"go.etcd.io/etcd/raft"

	"raftsim"
)

// A tracer tells reports which calls a step made, and which lines of the library acted in them.
//
// The library is not instrumented. Its stack is visible whenever it logs or reads its Storage, which
// it does around most changes of its state. For a call without such a sample, the tracer names the
// case that handles the call's type of message.
type tracer struct {
	out *raftsim.Output
	// logs is set if the run is recorded, and locates if it is repeated for a report.
	logs, locates bool
	// samples holds the stacks seen in the current call, innermost frame first.
	samples [][]runtime.Frame
}

// tickCall is too frequent to be logged.
const tickCall = "Tick()"

var libraryPath = reflect.TypeOf(raft.Config{}).PkgPath()

// actors lists the functions that perform each action. Reports name the line that calls one.
var actors = []struct {
	action    string
	functions []string
	happened  func(before, after status) bool
}{
	{"role", []string{"becomeFollower", "becomePreCandidate", "becomeCandidate", "becomeLeader"}, func(a, b status) bool { return a.RaftState != b.RaftState }},
	{"term", []string{"becomeFollower", "becomeCandidate"}, func(a, b status) bool { return a.Term != b.Term }},
	{"commitIndex", []string{"maybeCommit", "commitTo", "restore"}, func(a, b status) bool { return a.Commit != b.Commit }},
	{"log", []string{"append"}, func(a, b status) bool { return true }},
}

// begin starts a call on node, which is nil before the first start, and returns the function that
// ends it. kind is the type of message as which the library handles the call, or nil.
func (t *tracer) begin(node *raft.RawNode, kind fmt.Stringer, call string) (end func()) {
	if call != tickCall {
		t.out.Logf("call %s", call)
	}
	if !t.locates || node == nil {
		return func() {}
	}
	t.samples = nil
	before, handler := statusOf(node), caseOf(node, kind)
	return func() {
		after := statusOf(node)
		for _, actor := range actors {
			if stack := t.callerOf(actor.functions); stack != nil && actor.happened(before, after) {
				t.out.Source(actor.action, "during "+call, stack)
			}
		}
		if handler == nil && kind != nil && len(t.samples) > 0 || call == tickCall && len(t.samples) > 0 {
			handler = t.samples[len(t.samples)-1]
		}
		if handler != nil && before.Vote != after.Vote {
			t.out.Source("votedFor", "during "+call, handler)
		}
		if handler != nil {
			t.out.Source("handle", "during "+call, handler)
		}
	}
}

// failed logs and returns the error of a call, which may be nil.
func (t *tracer) failed(err error) error {
	if err != nil {
		t.out.Logf("the call returned: %v", err)
	}
	return err
}

// sample records the library's part of the current stack.
func (t *tracer) sample() {
	if !t.locates {
		return
	}
	var stack []runtime.Frame
	for _, frame := range raftsim.Stack() {
		if strings.HasPrefix(frame.Function, libraryPath) {
			stack = append(stack, frame)
		}
	}
	if stack != nil {
		t.samples = append(t.samples, stack)
	}
}

// callerOf returns the stack from which one of functions was last called, or nil.
func (t *tracer) callerOf(functions []string) []runtime.Frame {
	for i := len(t.samples) - 1; i >= 0; i-- {
		for depth := len(t.samples[i]) - 2; depth >= 0; depth-- {
			for _, name := range functions {
				if strings.HasSuffix(t.samples[i][depth].Function, "."+name) {
					return t.samples[i][depth+1:]
				}
			}
		}
	}
	return nil
}

// caseOf returns the line at which the step function of the node's role handles kind, or nil.
func caseOf(node *raft.RawNode, kind fmt.Stringer) []runtime.Frame {
	step := privateField(node, "step")
	if kind == nil || step.Kind() != reflect.Func {
		return nil
	}
	function := runtime.FuncForPC(step.Pointer())
	file, first := function.FileLine(function.Entry())
	// Without the file there is no line to name.
	text, _ := os.ReadFile(file)
	lines := strings.Split(string(text), "\n")
	for i := first; i < len(lines) && lines[i] != "}"; i++ {
		if strings.TrimSpace(lines[i]) == "case pb."+kind.String()+":" {
			return []runtime.Frame{{Function: function.Name(), File: file, Line: i + 1}}
		}
	}
	return nil
}

// A tracedStorage samples the stack when the library looks at the ends of its log.
type tracedStorage struct {
	raft.Storage
	tracer *tracer
}

func (s tracedStorage) FirstIndex() (uint64, error) {
	s.tracer.sample()
	return s.Storage.FirstIndex()
}

func (s tracedStorage) LastIndex() (uint64, error) {
	s.tracer.sample()
	return s.Storage.LastIndex()
}
