// Reads the server's fields by reflection. It takes no lock, calls no method of the solution and
// runs no other goroutine, so it does not change the run.

package host

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"
)

func inspect(kind, a int, data []byte) {
	switch kind {
	case inWatch:
		watched, shift = nil, a
		for _, path := range strings.Split(string(data), "\n") {
			watched = append(watched, &watch{names: strings.Split(path, ".")})
		}
	case inFields:
		at := begin(outText, 0, 0)
		output = appendValue(output, reflect.ValueOf(raft), 0)
		end(at)
	}
}

const (
	maxDepth = 8
	// Of a longer list, the first item and the last maxItems are shown.
	maxItems = 64
)

// appendValue appends a value as JSON.
func appendValue(data []byte, v reflect.Value, depth int) []byte {
	switch kind := v.Kind(); {
	case kind == reflect.Invalid:
	case depth > maxDepth:
		return append(data, `"..."`...)
	case kind == reflect.Bool:
		return strconv.AppendBool(data, v.Bool())
	case v.CanInt():
		if v.Type() == reflect.TypeOf(time.Duration(0)) {
			return appendString(data, time.Duration(v.Int()).String())
		}
		return strconv.AppendInt(data, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(data, v.Uint(), 10)
	case v.CanFloat():
		if f := v.Float(); !math.IsNaN(f) && !math.IsInf(f, 0) {
			return strconv.AppendFloat(data, f, 'g', -1, 64)
		}
	case kind == reflect.String:
		return appendString(data, v.String())
	case kind == reflect.Pointer || kind == reflect.Interface:
		return appendValue(data, v.Elem(), depth+1)
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return fmt.Appendf(data, `"%d bytes"`, v.Len())
	case kind == reflect.Slice || kind == reflect.Array:
		data = append(data, '[')
		for i, count := 0, v.Len(); i < count; i++ {
			if skipped := count - maxItems - 1; i == 1 && skipped > 0 {
				data = fmt.Appendf(data, `"%d more",`, skipped)
				i += skipped
			}
			data = append(appendValue(data, v.Index(i), depth+1), ',')
		}
		return closeWith(data, ']')
	case kind == reflect.Map:
		return appendMap(data, v, depth)
	case kind == reflect.Struct:
		return appendStruct(data, v, depth)
	}
	return append(data, "null"...)
}

func closeWith(data []byte, bracket byte) []byte {
	if data[len(data)-1] == ',' {
		data = data[:len(data)-1]
	}
	return append(data, bracket)
}

func appendString(data []byte, text string) []byte {
	data = append(data, '"')
	for _, r := range text {
		if r < ' ' || r == '"' || r == '\\' {
			data = fmt.Appendf(data, `\u%04x`, r)
		} else {
			data = utf8.AppendRune(data, r)
		}
	}
	return append(data, '"')
}

// appendMap sorts the keys. Iterating draws a random number, but the next step reseeds that stream.
func appendMap(data []byte, v reflect.Value, depth int) []byte {
	var items [][2]string
	for each := v.MapRange(); each.Next(); {
		key := strings.Trim(string(appendValue(nil, each.Key(), depth+1)), `"`)
		items = append(items, [2]string{key, string(appendValue(nil, each.Value(), depth+1))})
	}
	slices.SortFunc(items, func(a, b [2]string) int { return cmp.Compare(a[0], b[0]) })
	data = append(data, '{')
	for _, item := range items {
		data = append(append(append(appendString(data, item[0]), ':'), item[1]...), ',')
	}
	return closeWith(data, '}')
}

func appendStruct(data []byte, v reflect.Value, depth int) []byte {
	typ := v.Type()
	if typ == reflect.TypeOf(time.Time{}) && v.CanAddr() {
		moment := *(*time.Time)(unsafe.Pointer(v.UnsafeAddr()))
		if moment.IsZero() {
			return append(data, `"never"`...)
		}
		return fmt.Appendf(data, `"at %.3f s"`, float64(moment.UnixNano()-runtime.SimEpoch-origin)/1e9)
	}
	// An atomic.Int64 and its relatives hold their value in this field.
	if typ.PkgPath() == "sync/atomic" {
		return appendValue(data, v.FieldByName("v"), depth+1)
	}
	data = append(data, '{')
	for _, f := range shownFields(typ) {
		data = append(appendValue(append(data, f.label...), v.Field(f.index), depth+1), ',')
	}
	return closeWith(data, '}')
}

type shownField struct {
	index int
	label string
}

var shown = map[reflect.Type][]shownField{}

func shownFields(typ reflect.Type) []shownField {
	fields, ok := shown[typ]
	if !ok {
		for i := 0; i < typ.NumField(); i++ {
			if f := typ.Field(i); isState(f.Type) {
				fields = append(fields, shownField{i, `"` + f.Name + `":`})
			}
		}
		shown[typ] = fields
	}
	return fields
}

// OwnPackages lists the import paths of the solution's packages. Generated code sets it.
var OwnPackages []string

// isState is false for machinery such as locks, channels, timers and loggers, and for references
// back to the server.
func isState(typ reflect.Type) bool {
	switch typ.Kind() {
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return false
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return typ != serverType && (typ.Elem() == typ || isState(typ.Elem()))
	case reflect.Interface:
		return typ.NumMethod() == 0 || slices.Contains(OwnPackages, typ.PkgPath())
	case reflect.Struct:
		path := typ.PkgPath()
		isOwn := path == "" || slices.Contains(OwnPackages, path) && typ.Name() != "Persister"
		return isOwn || path == "sync/atomic" || typ == reflect.TypeOf(time.Time{})
	}
	return true
}

// A watch is a path of field names, such as log.entries.
type watch struct {
	names []string
	// indexes caches the positions of the fields in a value of type root.
	indexes []int
	root    reflect.Type
}

// watched holds the paths of the vote, the log and its offset within the server, and those of the
// term, the command and the index within a log entry. An empty path is not read.
var watched []*watch

const (
	watchVote = iota
	watchLog
	watchOffset
	watchTerm
	watchCommand
	watchIndex
)

func indirect(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		dependOn(v)
		v = v.Elem()
	}
	return v
}

// A word is a part of the memory from which the last reading was made, with its value at that time.
type word struct {
	at    *uint64
	value uint64
}

var (
	// While these words and the last applied index are the same, so is the reading.
	words       []word
	readApplied int
	// hasAllWords is false if the reading includes a value with parts elsewhere.
	hasAllWords bool
)

// dependOn records the words of v. A value without an address is within an interface, and constant.
func dependOn(v reflect.Value) {
	if !v.CanAddr() {
		return
	}
	from := v.UnsafeAddr()
	for at, end := from&^7, from+v.Type().Size(); at < end; at += 8 {
		address := (*uint64)(unsafe.Add(nil, at))
		words = append(words, word{address, *address})
	}
}

func isReadingCurrent() bool {
	for _, each := range words {
		if *each.at != each.value {
			return false
		}
	}
	return hasAllWords && readApplied == lastApplied
}

// in returns the zero Value if a pointer on the path is nil.
func (w *watch) in(v reflect.Value) reflect.Value {
	if v = indirect(v); !v.IsValid() || w.names[0] == "" {
		return reflect.Value{}
	}
	if v.Type() != w.root {
		w.root, w.indexes = v.Type(), nil
	}
	for depth, name := range w.names {
		if v.Kind() != reflect.Struct {
			return reflect.Value{}
		}
		if depth == len(w.indexes) {
			f, ok := v.Type().FieldByName(name)
			if !ok {
				return reflect.Value{}
			}
			w.indexes = append(w.indexes, f.Index[0])
		}
		v = indirect(v.Field(w.indexes[depth]))
	}
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v")
	}
	dependOn(v)
	// The caller reads the entries of the log through other watches.
	if kind := v.Kind(); kind > reflect.Complex128 && kind != reflect.String && w != watched[watchLog] {
		hasAllWords = false
	}
	return v
}

var (
	// shift is added to the offset and a position in the log to get an index.
	shift int
	// lastApplied is the index of the last ApplyMsg.
	lastApplied int
)

func integer(v reflect.Value) int {
	if v.CanInt() {
		return int(v.Int())
	} else if v.CanUint() {
		return int(v.Uint())
	}
	return 0
}

func indexAt(log reflect.Value, offset, position int) int {
	if watched[watchIndex].names[0] == "" {
		return offset + shift + position
	}
	return integer(watched[watchIndex].in(log.Index(position)))
}

// emitReading reports [vote, [index, term, command]...] as JSON, if it has changed. The entries are
// those that had not been applied at the previous reading, and at least the last.
func emitReading() {
	if watched == nil || isReadingCurrent() {
		return
	}
	known := readApplied
	words, readApplied, hasAllWords = words[:0], lastApplied, true
	server := reflect.ValueOf(raft)
	data := appendValue(append(reading[:0], '['), watched[watchVote].in(server), 0)
	if log := watched[watchLog].in(server); log.Kind() == reflect.Slice && log.Len() > 0 {
		offset := integer(watched[watchOffset].in(server))
		first := log.Len() - 1
		for first > 0 && indexAt(log, offset, first-1) > min(known, lastApplied) {
			first--
		}
		for i := first; i < log.Len(); i++ {
			data = append(strconv.AppendInt(append(data, ",["...), int64(indexAt(log, offset, i)), 10), ',')
			data = append(appendValue(data, watched[watchTerm].in(log.Index(i)), 0), ',')
			data = append(appendValue(data, watched[watchCommand].in(log.Index(i)), 0), ']')
		}
	}
	reading = append(data, ']')
	if string(reading) != lastReading {
		lastReading = string(reading)
		emit(outReading, 0, 0, reading)
	}
}

var (
	reading     []byte
	lastReading string
)
