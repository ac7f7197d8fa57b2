// Records which lines of the solution act, for ../../trace.ts, under the rules in
// host/goroutines/guest/shared/record.go.

package host

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"
)

var (
	// ApplyCh is set by generated code.
	ApplyCh any

	// root is the server, which is known before Make returns.
	root    any
	servers int
	fields  tracked
	replies []*openReply
)

// Made wraps each expression that allocates a Raft.
func Made(server any) any {
	if root == nil {
		root = server
	}
	return server
}

// Wrote follows each statement that may change the server or a reply.
func Wrote(line int) {
	before := len(trace)
	if fields.compare(reflect.ValueOf(root), "field", 0, line, 0); len(trace) > before {
		recordLog(line)
	}
	for _, each := range replies {
		each.fields.compare(each.value, "answer", each.id, line, 0)
	}
}

// Yields precedes each return statement with results.
func Yields() { record("result", 0, "", 0) }

// A longer log is recorded as "?".
const maxRecordedEntries = 256

var recordedLog = "none"

// recordLog records "index,term,digest of the command;" for each entry, if any of that has changed.
func recordLog(line int) {
	if watched == nil {
		return
	}
	// The next reading must not notice that the watches were used.
	defer func(count int, all bool) { words, hasAllWords = words[:count], all }(len(words), hasAllWords)
	log, text := watched[watchLog].in(reflect.ValueOf(root)), []byte{'?'}
	if log.Kind() != reflect.Slice {
		return
	}
	if log.Len() <= maxRecordedEntries {
		offset := integer(watched[watchOffset].in(reflect.ValueOf(root)))
		text = nil
		for i := 0; i < log.Len(); i++ {
			term, command := watched[watchTerm].in(log.Index(i)), watched[watchCommand].in(log.Index(i))
			text = fmt.Appendf(text, "%d,%d,%d;", indexAt(log, offset, i), integer(term), digestOf(command, 0))
		}
	}
	if string(text) != recordedLog {
		recordedLog = string(text)
		record("log", 0, recordedLog, line)
	}
}

// Sent follows each channel send.
func Sent(channel any, line int) {
	if reflect.ValueOf(channel).UnsafePointer() == reflect.ValueOf(ApplyCh).UnsafePointer() {
		record("apply", 0, "", line)
	}
}

// An openReply is the reply of a handler that has not returned.
type openReply struct {
	id     int
	value  reflect.Value
	fields tracked
}

func openHandler(id int, reply reflect.Value) {
	enter()
	replies = append(replies, &openReply{id: id, value: reply})
}

func closeHandler(id int) {
	replies = slices.DeleteFunc(replies, func(each *openReply) bool { return each.id == id })
	record("reply", id, "", 0)
}

// A tracked value is a struct with tracked fields, or any other value with its last digest.
type tracked struct {
	path   string
	index  int
	typ    reflect.Type
	fields []tracked
	digest uint64
	length int
}

const (
	maxTrackedDepth = 4
	// Only so many items at the end of a list are compared.
	maxTrackedItems = 16
)

// compare records each field that has changed since the last call, or from its zero value.
func (t *tracked) compare(v reflect.Value, kind string, number, line, depth int) {
	for hops := 0; hops < 2 && (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface); hops++ {
		v = v.Elem()
	}
	if v.Kind() == reflect.Slice && v.Len() == servers && depth < maxTrackedDepth && !isEntry(v.Type().Elem()) {
		for i := 0; i < servers; i++ {
			if i == len(t.fields) {
				t.fields = append(t.fields, tracked{path: t.path + "[" + strconv.Itoa(i) + "]"})
			}
			t.fields[i].compare(v.Index(i), kind, number, line, depth+1)
		}
		return
	}
	if v.Kind() != reflect.Struct || depth == maxTrackedDepth || v.Type().PkgPath() == "sync/atomic" {
		if digest := digestOf(v, 0); digest != t.digest {
			record(kind, number, t.path+t.update(v, digest), line)
		}
		return
	}
	if typ := v.Type(); typ != t.typ {
		t.typ, t.fields = typ, nil
		for i := 0; i < typ.NumField(); i++ {
			if f := typ.Field(i); isState(f.Type) && f.Type != reflect.TypeOf(time.Time{}) {
				t.fields = append(t.fields, tracked{path: t.path + "." + f.Name, index: i})
			}
		}
	}
	for i := range t.fields {
		t.fields[i].compare(v.Field(t.fields[i].index), kind, number, line, depth+1)
	}
}

// isEntry reports whether typ can hold a command. A list of such items is not one with an item for each server.
func isEntry(typ reflect.Type) bool {
	for i := 0; typ.Kind() == reflect.Struct && i < typ.NumField(); i++ {
		if typ.Field(i).Type.Kind() == reflect.Interface {
			return true
		}
	}
	return typ.Kind() == reflect.Interface || typ.Kind() == reflect.Pointer && isEntry(typ.Elem())
}

// update stores a new digest, and returns "=old,new" for a scalar and "#old,new" for a list's length.
func (t *tracked) update(v reflect.Value, digest uint64) string {
	old, oldLength := t.digest, t.length
	t.digest = digest
	switch {
	case v.Kind() == reflect.Bool:
		return "=" + strconv.FormatBool(old != 0) + "," + strconv.FormatBool(digest != 0)
	case v.CanInt() || v.CanUint():
		return "=" + strconv.FormatInt(int64(old), 10) + "," + strconv.FormatInt(int64(digest), 10)
	case v.Kind() == reflect.Slice && v.Len() != oldLength:
		t.length = v.Len()
		return "#" + strconv.Itoa(oldLength) + "," + strconv.Itoa(t.length)
	}
	return ""
}

// digestOf returns 0 for a zero value.
func digestOf(v reflect.Value, depth int) (digest uint64) {
	const prime = 1099511628211
	switch kind := v.Kind(); {
	case depth > maxTrackedDepth:
	case kind == reflect.Bool:
		return uint64(bit(v.Bool()))
	case v.CanInt() || v.CanUint():
		return uint64(integer(v))
	case kind == reflect.String:
		text := v.String()
		for i := 0; i < len(text); i++ {
			digest = digest*prime + uint64(text[i])
		}
	case kind == reflect.Map:
		return uint64(v.Len())
	case kind == reflect.Pointer || kind == reflect.Interface:
		return digestOf(v.Elem(), depth+1)
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			digest = uint64(v.Len())
		}
		for i := max(0, v.Len()-maxTrackedItems); i < v.Len(); i++ {
			digest = digest*prime + digestOf(v.Index(i), depth+1)
		}
	case kind == reflect.Struct && v.Type() != reflect.TypeOf(time.Time{}):
		for i := 0; i < v.NumField(); i++ {
			digest = digest*prime + digestOf(v.Field(i), depth+1)
		}
	}
	return digest
}
