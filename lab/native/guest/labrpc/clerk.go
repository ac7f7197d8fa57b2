// This file is added to the course's package labrpc. In a watched run it records the operations of the
// tested package's clerks, for ../../history.ts. Like record.go, it must compile with the language of
// any edition, and calls none of the user's methods.
//
// A history that lacks a write would make a legal answer look wrong. Recording therefore stops permanently
// as soon as the data may change in a way that it does not show.

package labrpc

import (
	"reflect"
	"runtime"
	"strconv"
	"strings"
)

// A goroutine works for a recorded operation, which has a positive number, or else for one of these.
const (
	raftsimNoOperation = 0
	// A constructor may ask for the configuration, but it writes no key.
	raftsimConstructor = -1
	// Nothing is known of the clerk's other methods.
	raftsimOtherMethod = -2
)

// These are the forms of the course's clerks before 2025, and since then. A parameter or a result is a
// string (s), a number (n), or a named string (e).
const (
	raftsimPlainForms     = " Get(s)s Put(ss) Append(ss) Append(ss)s "
	raftsimVersionedForms = " Get(s)sne Get(s)sns Put(ssn)e Put(ssn)s "
)

// raftsimMaxHistory is the size of the keys and values that are recorded, in bytes.
const raftsimMaxHistory = 64 << 20

var raftsimHistory struct {
	hasEnded                      bool
	operations, networks, servers int
	hasRaft                       bool
	// forms lists the forms of the edition to which the first operation belongs.
	forms string
	size  int
}

// raftsimKeepsHistory reports whether the clerks still talk to one service that has kept its data. A
// server without Raft starts empty.
func raftsimKeepsHistory() bool {
	h := &raftsimHistory
	h.hasEnded = h.hasEnded || h.networks > 1 || h.servers > 1 && !h.hasRaft || h.size > raftsimMaxHistory
	return !h.hasEnded && runtime.SimIsRecording()
}

// In 2026 each server's process has a network of its own, which only forwards to the test's.
func raftsimMakeNetwork() {
	if runtime.Tracing && runtime.SimProcess() == 0 {
		raftsimHistory.networks++
	}
}

// raftsimOperationOfCall returns the number of the operation for which an RPC is being sent.
func raftsimOperationOfCall() string {
	operation := *runtime.SimOperation()
	isFromTest := operation == raftsimNoOperation && *runtime.SimActor() == 0
	if runtime.Tracing && (isFromTest || operation == raftsimOtherMethod) {
		raftsimHistory.hasEnded = true
	}
	return strconv.Itoa(operation)
}

// raftsimEntersService is called by raftsimEnter for a goroutine that begins to work for a service. A
// handler must be reached through the network, which calls it by reflection.
func raftsimEntersService(isHandler bool) {
	if *runtime.SimOperation() == raftsimNoOperation && !raftsimHistory.hasEnded {
		_, caller, _, _ := runtime.Caller(3)
		raftsimHistory.hasEnded = strings.HasSuffix(caller, "_test.go") || isHandler && !strings.HasSuffix(caller, "reflect/value.go")
	}
}

// raftsimOperates begins a method of a clerk, or with an empty name its constructor. It returns what
// ends it. results are pointers, and line will be that of the return statement.
func raftsimOperates(method string, line *int, args []interface{}, results ...interface{}) func() {
	h, current := &raftsimHistory, runtime.SimOperation()
	// An operation may use the clerk itself, as when it retries.
	if *current != raftsimNoOperation {
		return func() {}
	}
	form := " " + method + "(" + raftsimKinds(args) + ")" + raftsimKinds(results) + " "
	for _, forms := range [...]string{raftsimPlainForms, raftsimVersionedForms} {
		if h.forms == "" && strings.Contains(forms, form) {
			h.forms = forms
		}
	}
	switch {
	case method == "":
		*current = raftsimConstructor
	case !strings.Contains(h.forms, form):
		*current = raftsimOtherMethod
	default:
		h.operations++
		*current = h.operations
		raftsimRecordOperation("ask", 0, method, args)
	}
	return func() {
		if *current > 0 && !runtime.SimIsUnwinding() {
			// The course gives the result of Append a meaning only for the single server.
			if method == "Append" && h.hasRaft {
				results = nil
			}
			raftsimRecordOperation("answer", *line, method, results)
		}
		*current = raftsimNoOperation
	}
}

func raftsimKinds(values []interface{}) (kinds string) {
	for _, each := range values {
		switch v := reflect.Indirect(reflect.ValueOf(each)); {
		case v.Kind() == reflect.String && v.Type().PkgPath() == "":
			kinds += "s"
		case v.Kind() == reflect.String:
			kinds += "e"
		case v.Kind() >= reflect.Int && v.Kind() <= reflect.Uint64:
			kinds += "n"
		default:
			kinds += "?"
		}
	}
	return kinds
}

func raftsimRecordOperation(kind string, line int, method string, values []interface{}) {
	if !raftsimKeepsHistory() {
		return
	}
	fields := []string{strconv.Itoa(*runtime.SimOperation()), method}
	for _, each := range values {
		if v := reflect.Indirect(reflect.ValueOf(each)); v.Kind() == reflect.String {
			raftsimHistory.size += v.Len()
			fields = append(fields, raftsimEscape(v.String()))
		} else {
			fields = append(fields, raftsimText(v, 0))
		}
	}
	raftsimHere(line)
	runtime.SimRecord(kind, fields...)
}

// raftsimEscape works byte by byte, so that the text of an appended value is the texts of its parts.
func raftsimEscape(text string) string {
	const digits = "0123456789abcdef"
	escaped := make([]byte, 0, len(text))
	for _, c := range []byte(text) {
		switch {
		case c == '"' || c == '\\':
			escaped = append(escaped, '\\', c)
		case c < ' ' || c > '~':
			escaped = append(escaped, '\\', 'x', digits[c>>4], digits[c&15])
		default:
			escaped = append(escaped, c)
		}
	}
	return string(escaped)
}
