package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"log"
	"math/rand"
	"os"
	"reflect"
	"slices"
	"time"

	"6.5840/labgob"
)

var shared = rand.New(rand.NewSource(1))

// trigger does what a command names, so that one build serves many tests. Start calls it with the
// lock held. The tests find lines by the comments at their ends.
func (rf *Raft) trigger(command interface{}) {
	switch command {
	case "panic":
		rf.log = rf.log[:cap(rf.log)+1] // panic
	case "unlock":
		rf.mu.Unlock()
		rf.mu.Unlock() // unlock
	case "exit":
		log.Fatal("giving up") // exit
	case "recursion":
		recurse(0)
	case "lock twice":
		rf.GetState() // lock twice
	case "keep the lock":
		go func() {
			time.Sleep(time.Second)
			rf.mu.Lock()
			rf.GetState() // keep the lock
		}()
	case "sleep":
		time.Sleep(30 * time.Millisecond)
	case "spin":
		go func() {
			for end := time.Now().Add(time.Second); time.Now().Before(end); { // spin
			}
		}()
	case "call forever":
		go func() {
			for rf.peers[(rf.me+1)%3].Call("Raft.RequestVote", &RequestVoteArgs{}, &RequestVoteReply{}) {
			}
		}()
	case "lower case":
		labgob.NewEncoder(&bytes.Buffer{}).Encode(struct{ Term, index int }{})
	case "draw":
		order := ""
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true} {
			order += fmt.Sprint(key)
		}
		file, _ := os.Create("raft.log")
		fmt.Fprintln(file, "map", order)
		fmt.Println("rand", rand.Int(), "\nshared", shared.Int())
		for i := range 6 {
			go fmt.Println("goroutine", i)
		}
	case "recover":
		for depth := range 3 {
			fmt.Println("recovered", survive(depth))
		}
	case "codec":
		compareWithGob()
	}
}

// Locks is an RPC handler with many critical sections.
func (rf *Raft) Locks(count int, _ *int) {
	for range count {
		rf.mu.Lock()
		rf.mu.Unlock()
	}
}

func recurse(depth int) int { return recurse(depth+1) + 1 }

// survive is resumed within nested loops, and is entered again after a recovered panic.
func survive(depth int) (sum int) {
	defer func() {
		if recover() != nil {
			sum += 1000
		}
	}()
outer:
	for i := 0; ; i++ {
		for j := range 4 {
			if time.Sleep(time.Microsecond); j > i {
				continue outer
			}
			sum += 6 / (depth + 2 - j)
		}
		if i > 3 {
			return sum
		}
	}
}

type custom struct{ Name string }

type everything struct {
	Flag    bool
	Small   int8
	Medium  int32
	Large   uint64
	Text    string
	Data    []byte
	Nested  RequestVoteArgs
	Pointer *Entry
	Entries []Entry
	Others  []*Entry
	Numbers [][]int
}

// compareWithGob panics unless labgob writes what encoding/gob writes, and reads it back.
func compareWithGob() {
	labgob.Register(custom{})
	entries := []Entry{{}, {1, 0}, {200, -70000}, {3, ""}, {4, string(make([]byte, 300))}}
	values := []interface{}{
		0, -1, 1 << 40, "text", []byte{1}, []int{}, entries, everything{},
		everything{true, -128, -1 << 31, 1<<64 - 1, "é", []byte{0}, RequestVoteArgs{1, 0, 0, 2},
			&Entry{}, entries, []*Entry{{1, 2}}, [][]int{nil, {1}}},
		&RequestVoteArgs{Term: 3},
		// These have no fast encoding.
		[]Entry{{1, custom{"x"}}}, map[int]float64{1: 0.5}, entries,
	}
	var ours, theirs bytes.Buffer
	own, original := labgob.NewEncoder(&ours), gob.NewEncoder(&theirs)
	for _, value := range values {
		if own.Encode(value) != nil || original.Encode(value) != nil || ours.String() != theirs.String() {
			panic(fmt.Sprintf("labgob writes other bytes for %#v", value))
		}
		alone, _ := labgob.Append(nil, reflect.ValueOf(value))
		read, expected := reflect.New(reflect.TypeOf(value)), reflect.New(reflect.TypeOf(value))
		if labgob.Read(alone, read) != nil || gob.NewDecoder(bytes.NewReader(alone)).DecodeValue(expected) != nil ||
			!reflect.DeepEqual(read.Interface(), expected.Interface()) {
			panic(fmt.Sprintf("labgob reads another value for %#v", value))
		}
	}
	// A decoder changes to encoding/gob within a stream, and reports a truncated one alike.
	for _, size := range []int{ours.Len(), 0, 1, 3, 20, 150, 400, ours.Len() - 1} {
		data := ours.Bytes()[:size]
		fast, slow := labgob.NewDecoder(bytes.NewBuffer(data)), gob.NewDecoder(bytes.NewBuffer(data))
		for _, value := range values {
			read, expected := reflect.New(reflect.TypeOf(value)), reflect.New(reflect.TypeOf(value))
			if fast.Decode(read.Interface()) != slow.Decode(expected.Interface()) ||
				!reflect.DeepEqual(read.Interface(), expected.Interface()) {
				panic(fmt.Sprintf("labgob decodes another value for %#v from %d bytes", value, size))
			}
		}
	}
	// gob replaces a number and a short slice, but decodes into the items of a slice that is long enough.
	for _, length := range []int{0, 1, len(entries), 9} {
		var stream bytes.Buffer
		encoder := gob.NewEncoder(&stream)
		_, _, _ = encoder.Encode(0), encoder.Encode(entries), encoder.Encode(Entry{})
		var read [2]struct {
			number int
			items  []Entry
			item   Entry
		}
		for i, decoder := range []interface{ Decode(interface{}) error }{
			labgob.NewDecoder(bytes.NewReader(stream.Bytes())), gob.NewDecoder(&stream),
		} {
			old := &read[i]
			old.number, old.items, old.item = -1, slices.Repeat([]Entry{{7, 8}}, length), Entry{5, 6}
			_, _, _ = decoder.Decode(&old.number), decoder.Decode(&old.items), decoder.Decode(&old.item)
		}
		if !reflect.DeepEqual(read[0], read[1]) {
			panic(fmt.Sprintf("labgob leaves %v in its targets, and gob %v", read[0], read[1]))
		}
	}
	// A long log is encoded from a memo, which must notice every change.
	long, pointers := []Entry{}, []*everything{}
	for round := range 200 {
		long = append(long, Entry{round, 1000 + round}, Entry{round, fmt.Sprint(round)})
		if round%7 == 0 {
			long = long[:len(long)-round%5]
			long[rand.Intn(len(long))].Command = -round
		}
		pointers = append(pointers, &everything{Large: uint64(round)})
		if changed := pointers[rand.Intn(len(pointers))]; round > 150 {
			changed.Data = append(changed.Data, 0)
			changed.Data[0]++
		} else {
			changed.Small++
		}
		for _, value := range []interface{}{long, pointers} {
			var written, expected bytes.Buffer
			labgob.NewEncoder(&written).Encode(value)
			if gob.NewEncoder(&expected).Encode(value) != nil || written.String() != expected.String() {
				panic(fmt.Sprint("labgob writes other bytes for a long log in round ", round))
			}
		}
	}
	fmt.Printf("stream %x\n", ours.Bytes())
	var index int
	var commands []interface{}
	snapshot := gob.NewDecoder(bytes.NewReader([]byte(snapshotSample)))
	fmt.Println("snapshot", snapshot.Decode(&index), snapshot.Decode(&commands), index, commands)
}
