// This file is added to package gob. Every RPC has a new encoder and a new decoder, which would write
// and read the same descriptions of types, and compile the same engines again. Each description is
// therefore encoded once. Decoders that have received the same ones in the same order share their engines.

package gob

import (
	"internal/race"
	"reflect"
	"runtime"
)

// SimShortcuts is false under the race detector, which would report that all goroutines share the
// caches. A test also turns it off, to compare them with plain gob.
var SimShortcuts = !race.Enabled

// simDescribe writes the description of a type.
func (enc *Encoder) simDescribe(b *encBuffer, info *typeInfo) {
	if SimShortcuts && info.simBytes != nil {
		b.Write(info.simBytes)
		runtime.SimCode(info.simCost)
		return
	}
	start, before := b.Len(), runtime.SimCoding()
	enc.encode(b, reflect.ValueOf(info.wire), wireTypeUserInfo)
	if SimShortcuts && enc.err == nil {
		info.simBytes, info.simCost = append([]byte(nil), b.Bytes()[start:]...), runtime.SimCoding()-before
	}
}

// simMaxDescriptions bounds the memory that is kept, for a program that sends its types in ever new orders.
const simMaxDescriptions = 1 << 12

// A simReceived stands for a sequence of descriptions. They form a tree, whose root is the empty one.
type simReceived struct {
	// These describe the last of the sequence: its type, its encoding, and the cost of decoding that.
	id    typeId
	wire  *wireType
	bytes string
	cost  int
	// endsMessage is true if nothing followed it. A damaged description may end only for that reason.
	endsMessage bool

	next    []*simReceived
	engines map[reflect.Type]map[typeId]**decEngine
}

var (
	simNothingReceived = &simReceived{engines: map[reflect.Type]map[typeId]**decEngine{}}
	simDescriptions    int
)

// simShare lets a new decoder use the tree.
func (dec *Decoder) simShare() {
	if SimShortcuts {
		dec.simReceived, dec.decoderCache = simNothingReceived, simNothingReceived.engines
	}
}

// simRecvType does what recvType does.
func (dec *Decoder) simRecvType(id typeId) {
	last, unread := dec.simReceived, dec.buf.Bytes()
	if last == nil {
		dec.recvType(id)
		return
	}
	for _, known := range last.next {
		n := len(known.bytes)
		fits := n == len(unread) || n < len(unread) && !known.endsMessage
		if known.id == id && fits && string(unread[:n]) == known.bytes {
			dec.buf.Drop(n)
			runtime.SimCode(known.cost)
			dec.wireType[id], dec.simReceived, dec.decoderCache = known.wire, known, known.engines
			return
		}
	}
	before := runtime.SimCoding()
	dec.recvType(id)
	dec.simReceived, dec.decoderCache = nil, map[reflect.Type]map[typeId]**decEngine{}
	if dec.err == nil && simDescriptions < simMaxDescriptions {
		simDescriptions++
		bytes := string(unread[:len(unread)-dec.buf.Len()])
		dec.simReceived = &simReceived{id, dec.wireType[id], bytes, runtime.SimCoding() - before, dec.buf.Len() == 0, nil, dec.decoderCache}
		last.next = append(last.next, dec.simReceived)
	}
}
