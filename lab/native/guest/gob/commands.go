// This file is added to package gob. A Raft encodes its whole log whenever it persists, so the bytes
// and the virtual cost of each command are remembered. A command is a value in an interface, and only
// one that cannot change is remembered.

package gob

import (
	"reflect"
	"runtime"
	"slices"
	"unsafe"
)

const (
	// The table of commands has 1<<simCommandBits slots.
	simCommandBits = 16
	// simMaxCommand is the size of the longest encoding that is kept, in bytes.
	simMaxCommand = 1 << 10
)

// simWords is the representation of an interface: its type, and the address of its value.
type simWords [2]unsafe.Pointer

type simCommand struct {
	// words keeps the value alive, so that no other value gets its address.
	words simWords
	// An encoder that has not sent all of these types must describe them first.
	types []reflect.Type
	bytes []byte
	cost  int
}

var (
	simCommands [1 << simCommandBits]*simCommand
	// simIsLearning is set while the plain encoder writes a command that will be remembered.
	simIsLearning bool
)

// simRecallCommand writes what encodeInterface would write, and reports whether it has done so.
func (enc *Encoder) simRecallCommand(b *encBuffer, iv reflect.Value) bool {
	if !SimShortcuts || simIsLearning || iv.IsNil() || !iv.CanInterface() || enc.err != nil {
		return false
	}
	value := iv.Interface()
	words := *(*simWords)(unsafe.Pointer(&value))
	slot := &simCommands[uint64(uintptr(words[1]))*0x9e3779b97f4a7c15>>(64-simCommandBits)]
	if known := *slot; known != nil && known.words == words {
		if !enc.simHasSent(known.types) {
			return false
		}
		b.Write(known.bytes)
		runtime.SimCode(known.cost)
		return true
	}
	// Most commands have few types, and one that can change then costs no allocation.
	var few [4]reflect.Type
	types, isConstant := simTypesIn(iv, few[:0])
	if !isConstant || !enc.simHasSent(types) {
		return false
	}
	start, before := b.Len(), runtime.SimCoding()
	simIsLearning = true
	defer func() { simIsLearning = false }()
	enc.encodeInterface(b, iv)
	if bytes := b.Bytes()[start:]; len(bytes) <= simMaxCommand {
		*slot = &simCommand{words, slices.Clone(types), slices.Clone(bytes), runtime.SimCoding() - before}
	}
	return true
}

func (enc *Encoder) simHasSent(types []reflect.Type) bool {
	for _, each := range types {
		if _, isSent := enc.sent[each]; !isSent {
			return false
		}
	}
	return true
}

// simTypesIn appends the types of the values that the interfaces in v hold. It also reports whether
// the encoding of v is constant, which it is not if v refers to other memory or encodes itself.
func simTypesIn(v reflect.Value, types []reflect.Type) (_ []reflect.Type, isConstant bool) {
	switch kind := v.Kind(); {
	case !v.CanInterface() || kind == reflect.Chan || kind == reflect.Func:
		// Package gob does not send such a field.
		return types, true
	case kind == reflect.Interface && !v.IsNil():
		return simTypesIn(v.Elem(), append(types, v.Elem().Type()))
	case kind == reflect.Interface || kind == reflect.Map || kind == reflect.Slice || kind == reflect.Pointer:
		return types, v.IsNil() && userType(v.Type()).externalEnc == 0
	case userType(v.Type()).externalEnc != 0:
		return nil, false
	case kind == reflect.Struct:
		isConstant = true
		for i := 0; isConstant && i < v.NumField(); i++ {
			types, isConstant = simTypesIn(v.Field(i), types)
		}
		return types, isConstant
	default:
		return types, kind <= reflect.Complex128 || kind == reflect.String
	}
}

// A test that measures its memory collects garbage first, and must not be charged for the table.
func init() {
	runtime.SimForget = func() {
		if SimShortcuts {
			clear(simCommands[:])
		}
	}
}
