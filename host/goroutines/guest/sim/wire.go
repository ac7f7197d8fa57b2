// The data of inputs and outputs, as 32-bit numbers and counted bytes. ../../wire.ts is the other side.

package sim

import (
	"encoding/binary"
	"slices"
	"strconv"
)

const maxNumber = 1<<32 - 1

// kinds has the types of message, by number.
var kinds []string

func put(n uint64) {
	if n > maxNumber {
		panic("sim: " + strconv.FormatUint(n, 10) + " is too large for an index, a term or Extra")
	}
	output = binary.LittleEndian.AppendUint32(output, uint32(n))
}

func putBytes[T string | []byte](data T) {
	if put(uint64(len(data))); len(data) > 0 {
		output = append(output, data...)
	}
}

func putConfiguration(c Configuration) {
	put(uint64(c.Voters))
	put(uint64(c.Outgoing))
	put(uint64(c.Learners))
}

func putEntries(list []Entry) {
	if put(uint64(len(list))); len(list) > 0 {
		put(list[0].Index)
	}
	for i := range list {
		e := &list[i]
		if e.Index == 0 || e.Index != list[0].Index+uint64(i) {
			panic("sim: entries must have consecutive indices above 0")
		}
		put(e.Term)
		put(uint64(e.Kind) | uint64(e.Tag)<<8)
		putBytes(e.Meta)
		if putBytes(e.Data); e.Kind == Config {
			putConfiguration(e.Configuration)
		}
	}
}

func putSnapshot(s *Snapshot) {
	put(s.Index)
	put(s.Term)
	putConfiguration(s.Configuration)
	putBytes(s.Meta)
	putBytes(s.Data)
}

// The flags of a message, which follow its kind in one number.
const (
	isOK = 1 << (8 + iota)
	hasSnapshot
)

func putMessage(m *Message) {
	put(uint64(kindOf(m.Type) | isOK*bit(m.OK) | hasSnapshot*bit(m.Snapshot != nil)))
	for _, n := range [...]uint64{m.Term, m.Index, m.LogTerm, m.Commit, m.Match, m.Extra[0], m.Extra[1]} {
		put(n)
	}
	putBytes(m.Data)
	putBytes(m.Error)
	if putEntries(m.Entries); m.Snapshot != nil {
		putSnapshot(m.Snapshot)
	}
}

func kindOf(name string) int {
	if i := slices.Index(kinds, name); i >= 0 {
		return i
	}
	panic("sim: the type of a message must be one of the peer's kinds, but is " + strconv.Quote(name))
}

// A reader decodes the input buffer. Its results do not refer to that buffer.
type reader struct {
	data []byte
	at   int
}

func newReader(data []byte) *reader { return &reader{data: data} }

func (r *reader) number() uint64 {
	r.at += 4
	return uint64(binary.LittleEndian.Uint32(r.data[r.at-4:]))
}

func (r *reader) bytes() []byte {
	size := int(r.number())
	if size == 0 {
		return nil
	}
	if size > len(slab) {
		slab = make([]byte, max(size, 1024))
	}
	copied := slab[:size:size]
	slab, r.at = slab[size:], r.at+copy(copied, r.data[r.at:])
	return copied
}

// slab is the unused part of a buffer that copies share, because an allocation costs more than a copy.
var slab []byte

func (r *reader) configuration() Configuration {
	return Configuration{Set(r.number()), Set(r.number()), Set(r.number())}
}

func (r *reader) entries() []Entry {
	count := r.number()
	if count == 0 {
		return nil
	}
	list, first := make([]Entry, count), r.number()
	for i := range list {
		e := &list[i]
		e.Index, e.Term = first+uint64(i), r.number()
		kind := r.number()
		if e.Kind, e.Tag, e.Meta, e.Data = Kind(kind), uint8(kind>>8), r.bytes(), r.bytes(); e.Kind == Config {
			e.Configuration = r.configuration()
		}
	}
	return list
}

func (r *reader) snapshot() *Snapshot {
	return &Snapshot{r.number(), r.number(), r.configuration(), r.bytes(), r.bytes()}
}

func (r *reader) message() *Message {
	head, m := r.number(), new(Message)
	m.Type, m.OK = kinds[uint8(head)], head&isOK != 0
	m.Term, m.Index, m.LogTerm, m.Commit, m.Match = r.number(), r.number(), r.number(), r.number(), r.number()
	m.Extra[0], m.Extra[1] = r.number(), r.number()
	m.Data, m.Error, m.Entries = r.bytes(), string(r.bytes()), r.entries()
	if head&hasSnapshot != 0 {
		m.Snapshot = r.snapshot()
	}
	return m
}
