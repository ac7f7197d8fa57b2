// This file is added to the course's package labrpc. It implements the calls that
// ../../watch-points.ts inserts, and writes the records that ../../timeline.ts reads. Like record.go,
// it must compile with the language of any edition, and calls none of the user's methods.

package labrpc

import (
	"bytes"
	"hash/crc32"
	"reflect"
	"runtime"
	"strconv"
	"strings"
)

// Of a longer list only the end is compared.
const raftsimMaxItems, raftsimMaxNesting = 16, 5

// Of a larger map only the size is compared. A service has an entry for each key and each clerk, and
// changes much less often than its Raft.
const raftsimMaxRaftKeys, raftsimMaxServiceKeys = 32, 256

// A raftsimActor is a Raft, a service or a clerk.
type raftsimActor struct {
	value reflect.Value
	// fields has one line for each value in it: the path, a tab, and the text.
	fields []byte
}

// A raftsimStruct is what raftsimFieldsOf knows of a type.
type raftsimStruct struct {
	names   []string
	isOther bool
}

type raftsimSite struct {
	stack [10]uintptr
	line  int
}

var (
	// Actors are numbered from 1.
	raftsimActors  = []*raftsimActor{nil}
	raftsimNumbers = map[interface{}]int{}
	raftsimSites   = map[raftsimSite]string{}
	raftsimStructs = map[reflect.Type]*raftsimStruct{}
	raftsimBuffer  []byte
	// raftsimMaxKeys is the limit for the actor that is being listed.
	raftsimMaxKeys int
)

func init() {
	runtime.Tracing = runtime.SimIsWatching()
	runtime.SimMade, runtime.Enter, runtime.Wrote = raftsimBecome, raftsimEnter, raftsimWrote
	runtime.Returns = func() { raftsimActed("return", nil) }
	runtime.SimActed, runtime.Operates = raftsimActed, raftsimOperates
}

// raftsimHere says which actor and which stack the next record belongs to. A line other than 0
// replaces that of the user's innermost frame.
func raftsimHere(line int) {
	if !runtime.Tracing {
		return
	}
	site, frames := raftsimSite{line: line}, ""
	depth := runtime.Callers(3, site.stack[:])
	if raftsimSites[site] == "" {
		raftsimSites[site] = strconv.Itoa(len(raftsimSites))
		frames = runtime.SimFramesText(site.stack[:depth])
	}
	runtime.SimRecord("here", strconv.Itoa(*runtime.SimActor()), raftsimSites[site], strconv.Itoa(line), frames)
}

func raftsimActed(kind string, value interface{}) {
	if runtime.SimIsRecording() && (*runtime.SimActor() != 0 || kind == "print") {
		raftsimHere(0)
		runtime.SimRecord(kind, raftsimText(reflect.ValueOf(value), 0))
	}
}

// raftsimBecome lets the calling goroutine, and those that it starts, act for the given pointer.
func raftsimBecome(pointer interface{}) {
	value, current := reflect.ValueOf(pointer).Elem(), runtime.SimActor()
	// A server that uses a clerk stays that server.
	if !value.IsValid() || *current != 0 && value.Type().Name() == "Clerk" || !runtime.SimIsRecording() {
		return
	}
	if *current = raftsimNumbers[pointer]; *current == 0 {
		*current = len(raftsimActors)
		raftsimNumbers[pointer] = *current
		raftsimActors = append(raftsimActors, &raftsimActor{value: value})
		raftsimCompare("made", 0, value.Type().Name())
	}
}

// raftsimEnter begins a function, and returns what ends it. pointer is nil in a constructor. method is
// empty unless the function is Kill or looks like the handler of an RPC.
func raftsimEnter(pointer interface{}, method string, args, reply interface{}) func() {
	current := runtime.SimActor()
	outer, id := *current, ""
	if pointer != nil {
		raftsimBecome(pointer)
	}
	if outer == 0 && *current != 0 && method != "Kill" {
		if name := raftsimActors[*current].value.Type().Name(); name == "KVServer" || name == "ShardKV" {
			raftsimEntersService(reply != nil)
		}
	}
	if method != "" && outer != *current && runtime.SimIsRecording() {
		raftsimHere(0)
		id = strconv.FormatUint(raftsimHandlers, 10)
		raftsimHandlers++
		runtime.SimRecord("enter", id, method, raftsimText(reflect.ValueOf(args), 0))
	}
	return func() {
		if id != "" && reply != nil && runtime.SimIsRecording() {
			raftsimHere(0)
			runtime.SimRecord("leave", id, method, raftsimText(reflect.ValueOf(reply), 0))
		}
		*current = outer
	}
}

var raftsimHandlers uint64

func raftsimWrote(line int) {
	if *runtime.SimActor() != 0 && runtime.SimIsRecording() {
		raftsimCompare("change", line, "")
	}
}

// raftsimCompare records the path, the old text and the new text of each value that has changed in the
// goroutine's actor. A value that does not exist has an empty text.
func raftsimCompare(kind string, line int, name string) {
	// Iterating over a map draws random numbers.
	defer runtime.SimBeginQuiet().End()
	actor := raftsimActors[*runtime.SimActor()]
	raftsimBuffer, raftsimMaxKeys = raftsimBuffer[:0], raftsimMaxServiceKeys
	if actor.value.Type().Name() == "Raft" {
		raftsimMaxKeys, raftsimHistory.hasRaft = raftsimMaxRaftKeys, true
	}
	raftsimList(make([]byte, 0, 128), actor.value, 0)
	if bytes.Equal(raftsimBuffer, actor.fields) && kind == "change" {
		return
	}
	oldPaths, old := raftsimSplit(actor.fields)
	paths, now := raftsimSplit(raftsimBuffer)
	actor.fields = append(actor.fields[:0], raftsimBuffer...)
	record := []string{name}
	for _, path := range paths {
		if old[path] != now[path] {
			record = append(record, path, old[path], now[path])
		}
	}
	for _, path := range oldPaths {
		// The items of a collection that has grown too large are still there.
		if at := strings.IndexByte(path, '['); now[path] == "" && (at < 0 || now[path[:at]] == "") {
			record = append(record, path, old[path], "")
		}
	}
	if len(record) > 1 || kind == "made" {
		raftsimHere(line)
		runtime.SimRecord(kind, record...)
	}
}

func raftsimSplit(fields []byte) (paths []string, texts map[string]string) {
	texts = map[string]string{}
	for _, line := range strings.Split(string(fields), "\n") {
		if tab := strings.IndexByte(line, '\t'); tab > 0 {
			paths = append(paths, line[1:tab])
			texts[line[1:tab]] = line[tab+1:]
		}
	}
	return paths, texts
}

func raftsimPut(path []byte, text string) {
	raftsimBuffer = append(append(append(append(raftsimBuffer, path...), '\t'), text...), '\n')
}

// raftsimList appends the values in v to the buffer.
func raftsimList(path []byte, v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case depth > raftsimMaxNesting || kind == reflect.Invalid || kind == reflect.Chan || kind == reflect.Func:
	case kind == reflect.Ptr:
		if v = v.Elem(); v.Kind() != reflect.Ptr && v.Kind() != reflect.Interface {
			raftsimList(path, v, depth)
		}
	case kind == reflect.Interface:
		raftsimList(path, v.Elem(), depth)
	case kind == reflect.Struct && v.Type().PkgPath() == "time":
		if clock := v.FieldByName("ext"); clock.IsValid() {
			raftsimPut(path, strconv.FormatInt(clock.Int()/1e6, 10)+"ms")
		}
	case kind == reflect.Struct:
		for i, name := range raftsimFieldsOf(v.Type(), depth) {
			raftsimList(append(path, name...), v.Field(i), depth+1)
		}
	case kind == reflect.Map && v.Len() <= raftsimMaxKeys:
		for each := v.MapRange(); each.Next(); {
			raftsimList(append(path, "["+raftsimText(each.Key(), 0)+"]"...), each.Value(), depth+1)
		}
	case kind == reflect.Slice || kind == reflect.Array:
		raftsimListItems(path, v, depth)
	case kind == reflect.String && v.Len() > raftsimMaxText:
		// A long string is shown by its end, because that is where a service's Append changes it.
		raftsimPut(path, "..."+strconv.Quote(v.String()[v.Len()-raftsimMaxText:])+" #"+strconv.Itoa(v.Len()))
	default:
		raftsimPut(path, raftsimText(v, 0))
	}
}

// raftsimListItems lists a short table such as nextIndex item by item. Of a log, it gives the length
// and the last entry, followed by a digest of its end.
func raftsimListItems(path []byte, v reflect.Value, depth int) {
	item, length, start := v.Type().Elem().Kind(), v.Len(), len(raftsimBuffer)
	isLog := v.Kind() == reflect.Slice && (item == reflect.Struct || item == reflect.Ptr || item == reflect.Uint8)
	for i := length - raftsimMaxItems; i < length; i++ {
		if i >= 0 {
			raftsimList(append(strconv.AppendInt(append(path, '['), int64(i), 10), ']'), v.Index(i), depth+1)
		}
	}
	if !isLog && length <= raftsimMaxItems {
		return
	}
	text := raftsimText(v, 0)
	if len(raftsimBuffer) > start && item != reflect.Uint8 {
		text += " ending " + raftsimText(v.Index(length-1), 0)
	}
	// The sum does not depend on the order in which a map inside an item was listed.
	digest := uint32(0)
	for rest := raftsimBuffer[start:]; len(rest) > 0; {
		end := bytes.IndexByte(rest, '\n') + 1
		digest, rest = digest+crc32.ChecksumIEEE(rest[:end]), rest[end:]
	}
	raftsimBuffer = raftsimBuffer[:start]
	raftsimPut(path, text+" #"+strconv.FormatUint(uint64(digest), 10))
}

// raftsimFieldsOf returns the names of a struct's fields, or none if it is not part of an actor's state.
func raftsimFieldsOf(t reflect.Type, depth int) []string {
	const others = " Raft RSM KVServer ShardCtrler ShardMaster ShardKV Clerk Persister Logger "
	const libraries = " sync log os context rand bufio testing labrpc tester1 "
	known := raftsimStructs[t]
	if known == nil {
		library := t.PkgPath()[strings.LastIndexByte(t.PkgPath(), '/')+1:]
		known = &raftsimStruct{isOther: strings.Contains(others, " "+t.Name()+" ") || strings.Contains(libraries, " "+library+" ")}
		raftsimStructs[t] = known
		for i := 0; i < t.NumField(); i++ {
			name := "." + t.Field(i).Name
			if t.PkgPath() == "sync/atomic" {
				name = ""
			}
			known.names = append(known.names, name)
		}
	}
	if depth > 0 && known.isOther {
		return nil
	}
	return known.names
}
