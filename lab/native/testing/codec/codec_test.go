// These tests use what raft-sim adds to packages gob and runtime, so only raft-sim can run them.
package codec

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"reflect"
	"runtime"
	"strings"
	"testing"
)

type Op struct {
	Key    string
	Seq    int64
	Share  float64
	Inner  any
	Count  *int
	Items  []int
	Groups map[string]int
	Table  [2]*int
	Clock  Clock
	Done   chan bool
	hidden *int
}

type Flat struct {
	Key   string
	Inner any
	Count *int
	Items []int
	Done  chan bool
	local []int
}

// A Clock encodes itself, from memory that its fields do not show.
type Clock struct{ Zone int }

var now byte

func (Clock) GobEncode() ([]byte, error) { return []byte{now}, nil }

func (c *Clock) GobDecode(data []byte) error {
	c.Zone = int(data[0])
	return nil
}

type Index int

type Unregistered struct{ N int }

type Entry struct {
	Term    int
	Command any
	Next    *Entry
}

// Loose can be decoded from an Entry, and Mismatched cannot.
type Loose struct{ Term int }
type Mismatched struct{ Term string }

func init() {
	for _, each := range []any{Op{}, Flat{}, &Loose{}, Clock{}, Index(0), map[string]int{}, [1]*int{}} {
		gob.Register(each)
	}
}

// newCommand returns a command. It appends to edits what changes the command afterwards.
func newCommand(edits *[]func(), depth int) any {
	n, items, groups := rand.Intn(1<<rand.Intn(40)), []int{1}, map[string]int{"a": 1, "b": 2}
	loose := &Loose{n}
	*edits = append(*edits, func() { n++; items[0]++; groups[fmt.Sprint(n%3)]++; loose.Term++; now++ })
	var inner any
	if depth < 2 && rand.Intn(2) == 0 {
		inner = newCommand(edits, depth+1)
	}
	text := strings.Repeat("x", rand.Intn(1<<rand.Intn(12)))
	commands := []any{
		nil, n, -n, n % 9, Index(n), text, true, 0.5, items, groups, loose, Clock{}, [1]*int{&n},
		Flat{}, Flat{Key: text, Inner: inner}, Flat{Count: &n}, Flat{Items: items},
		Flat{Done: make(chan bool), local: items},
		Op{Key: text, Seq: int64(n), Inner: inner, Groups: groups, Table: [2]*int{&n, &n}, hidden: &n},
	}
	if rand.Intn(500) == 0 {
		return []any{Unregistered{}, (*Loose)(nil)}[rand.Intn(2)]
	}
	return commands[rand.Intn(len(commands))]
}

// agree requires that action has the same result and the same cost with and without the shortcuts.
func agree[T any](t *testing.T, action func() T) T {
	t.Helper()
	measure := func(hasShortcuts bool) (T, int) {
		// Both calls then iterate over maps in the same order.
		defer runtime.SimBeginQuiet().End()
		gob.SimShortcuts = hasShortcuts
		before := runtime.SimCoding()
		result := action()
		return result, runtime.SimCoding() - before
	}
	// Go 1.24 iterates over a map when it first meets a type.
	measure(false)
	plain, plainCost := measure(false)
	short, shortCost := measure(true)
	if !reflect.DeepEqual(plain, short) || plainCost != shortCost {
		t.Fatalf("plain gob gives %v for %d, and the shortcuts %v for %d", plain, plainCost, short, shortCost)
	}
	return plain
}

type encoded struct {
	data   []byte
	errors string
}

func encode(values []any) (result encoded) {
	buffer := new(bytes.Buffer)
	encoder := gob.NewEncoder(buffer)
	for _, each := range values {
		result.errors += fmt.Sprint(encoder.Encode(each))
	}
	result.data = buffer.Bytes()
	return result
}

// decode reads a value of each type. If isMisused, each gets a new decoder, which lacks the descriptions.
func decode(data []byte, types []reflect.Type, isMisused bool) (results []any) {
	buffer := bytes.NewBuffer(data)
	decoder := gob.NewDecoder(buffer)
	for _, each := range types {
		if isMisused {
			decoder = gob.NewDecoder(buffer)
		}
		value := reflect.New(each).Interface()
		results = append(results, fmt.Sprint(decoder.Decode(value)), value)
	}
	return results
}

func TestShortcutsAgree(t *testing.T) {
	var edits []func()
	var log []Entry
	for range 300 {
		if rand.Intn(20) == 0 {
			log = log[:len(log)/2]
		}
		log = append(log, Entry{Term: len(log), Command: newCommand(&edits, 0)})
		for range 3 {
			edits[len(edits)-1-rand.Intn(min(len(edits), 20))]()
		}
		last := log[len(log)-1]
		values := []any{len(log), log, log[rand.Intn(len(log)):], last, Entry{Next: &last}}
		rand.Shuffle(len(values), reflect.Swapper(values))
		data := agree(t, func() encoded { return encode(values) }).data
		var types []reflect.Type
		for _, each := range values {
			others := []any{each, each, each, each, Loose{}, Mismatched{}}
			types = append(types, reflect.TypeOf(others[rand.Intn(len(others))]))
		}
		if rand.Intn(10) == 0 {
			data = data[:rand.Intn(len(data))]
		}
		isMisused := rand.Intn(10) == 0
		agree(t, func() []any { return decode(data, types, isMisused) })
	}
}

func TestDamageSpoilsNoLaterStream(t *testing.T) {
	intact := encode([]any{Loose{1}}).data
	types := []reflect.Type{reflect.TypeOf(Loose{})}
	for i := range intact {
		damaged := bytes.Clone(intact)
		damaged[i]--
		agree(t, func() []any { return decode(damaged, types, false) })
		agree(t, func() []any { return decode(intact, types, false) })
	}
}

// The course's tests of memory collect garbage, and then read the size of the heap.
func TestKeepsNothing(t *testing.T) {
	heap := func() (stats runtime.MemStats) {
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return stats
	}
	before := heap().HeapAlloc
	for range 5000 {
		encode([]any{Entry{Command: 0}, Entry{Command: "first"}, Entry{Command: strings.Repeat("x", 500)}})
	}
	if after := heap().HeapAlloc; after > before+1<<20 {
		t.Fatalf("the heap has grown from %d to %d bytes", before, after)
	}
}

func TestEncodesUnexportedField(t *testing.T) {
	holder := struct{ log []Entry }{[]Entry{{Command: 1}, {Command: 2}}}
	agree(t, func() error { return gob.NewEncoder(new(bytes.Buffer)).EncodeValue(reflect.ValueOf(holder).Field(0)) })
}
