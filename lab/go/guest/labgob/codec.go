// A fast path for gob's wire format. encoding/gob compiles a decoder and describes its types anew
// for each stream, and every RPC and every persist is a new stream. This does that work once per
// type. It gives up on whatever it does not know, and the caller then uses encoding/gob.

package labgob

import (
	"bytes"
	"encoding"
	"encoding/gob"
	"math/bits"
	"reflect"
	"slices"
	"unsafe"
)

// A shape tells how to walk a value in memory.
type shape struct {
	typ  reflect.Type
	kind reflect.Kind
	size uintptr
	// elem is the element of a slice or the target of a pointer.
	elem *shape
	// fields are those that gob sends, in order.
	fields []field
	// memo is set for a slice of structs.
	memo *memo
}

type field struct {
	offset uintptr
	*shape
}

// byteSlice is a kind of its own, because gob sends it like a string.
const byteSlice = reflect.UnsafePointer + 1

// The type identifiers that gob predefines, as they appear on the wire.
const (
	wireInt    = 4
	wireString = 12
)

type codec struct {
	root *shape
	id   int64
	// descriptions are the messages that describe the types in ids.
	descriptions [][]byte
	ids          []int64
}

type known struct {
	// key identifies a type. Solutions use only a few, so a list is faster than a map.
	key      unsafe.Pointer
	codec    *codec
	warnings []string
}

var codecs []*known

// codecOf returns nil if the type has no fast encoding.
func codecOf(typ reflect.Type) *codec {
	entry := lookUp(typ)
	for _, text := range entry.warnings {
		Warn(text)
	}
	entry.warnings = nil
	return entry.codec
}

func lookUp(typ reflect.Type) *known {
	key := (*[2]unsafe.Pointer)(unsafe.Pointer(&typ))[1]
	for _, entry := range codecs {
		if entry.key == key {
			return entry
		}
	}
	entry := &known{key: key}
	if typ.Kind() == reflect.Pointer {
		*entry = *lookUp(typ.Elem())
		entry.key = key
	} else {
		entry.codec = newCodec(typ)
		checkFields(typ, map[reflect.Type]bool{}, func(text string) {
			entry.warnings = append(entry.warnings, text)
		})
	}
	codecs = append(codecs, entry)
	return entry
}

// newCodec takes the type descriptions from what encoding/gob writes for a zero value.
func newCodec(typ reflect.Type) *codec {
	root := shapeOf(typ, 0)
	var sample bytes.Buffer
	if root == nil || root.kind == reflect.Interface ||
		gob.NewEncoder(&sample).EncodeValue(reflect.New(typ)) != nil {
		return nil
	}
	c := &codec{root: root}
	for r := (reader{data: sample.Bytes()}); ; {
		start := r.at
		end := int(r.uint())
		end += r.at
		if c.id = r.int(); c.id >= 0 {
			return c
		}
		c.ids = append(c.ids, -c.id)
		c.descriptions = append(c.descriptions, r.data[start:end])
		r.at = end
	}
}

func encodesItself(typ reflect.Type) bool {
	switch reflect.Zero(reflect.PointerTo(typ)).Interface().(type) {
	case gob.GobEncoder, gob.GobDecoder, encoding.BinaryMarshaler, encoding.BinaryUnmarshaler,
		encoding.TextUnmarshaler:
		return true
	}
	return false
}

// maxDepth stops at recursive types.
const maxDepth = 8

func shapeOf(typ reflect.Type, depth int) *shape {
	if depth > maxDepth || encodesItself(typ) {
		return nil
	}
	s := &shape{typ: typ, kind: typ.Kind(), size: typ.Size()}
	switch s.kind {
	case reflect.Int, reflect.Int64:
		s.kind = reflect.Int64
	case reflect.Uint, reflect.Uint64:
		s.kind = reflect.Uint64
	case reflect.Bool, reflect.Int8, reflect.Int32, reflect.Uint8, reflect.Uint32, reflect.String:
	case reflect.Interface:
		if typ.NumMethod() > 0 {
			return nil
		}
	case reflect.Slice, reflect.Pointer:
		s.elem = shapeOf(typ.Elem(), depth+1)
		if s.elem == nil || s.kind == reflect.Pointer && s.elem.kind != reflect.Struct {
			return nil
		}
		if s.elem.kind == reflect.Uint8 {
			s.kind = byteSlice
		} else if s.kind == reflect.Slice {
			s.memo = newMemo(s.elem)
		}
	case reflect.Struct:
		for i := 0; i < typ.NumField(); i++ {
			each := typ.Field(i)
			if !each.IsExported() {
				continue
			}
			inner := shapeOf(each.Type, depth+1)
			if inner == nil {
				return nil
			}
			s.fields = append(s.fields, field{each.Offset, inner})
		}
		if len(s.fields) == 0 || len(s.fields) > 127 {
			return nil
		}
	default:
		return nil
	}
	return s
}

// appendStream appends the descriptions that are not in sent, and then the value at p.
func (c *codec) appendStream(data []byte, p unsafe.Pointer, sent []int64) ([]byte, bool) {
	if p == nil {
		return nil, false
	}
	for i, id := range c.ids {
		if !slices.Contains(sent, id) {
			data = append(data, c.descriptions[i]...)
		}
	}
	// The length comes first, and takes one byte for most messages.
	start := len(data)
	data = appendInt(append(data, 0), c.id)
	if c.root.kind != reflect.Struct {
		data = append(data, 0)
	}
	if data = c.root.append(data, p); data == nil {
		return nil, false
	}
	var space [9]byte
	length := appendUint(space[:0], uint64(len(data)-start-1))
	if len(length) > 1 {
		data = append(data, length[1:]...)
		copy(data[start+len(length):], data[start+1:])
	}
	copy(data[start:], length)
	return data, true
}

func appendUint(data []byte, n uint64) []byte {
	if n < 128 {
		return append(data, byte(n))
	}
	return appendLong(data, n)
}

func appendLong(data []byte, n uint64) []byte {
	count := (bits.Len64(n) + 7) / 8
	data = append(data, byte(-count))
	for shift := 8 * (count - 1); shift >= 0; shift -= 8 {
		data = append(data, byte(n>>shift))
	}
	return data
}

func zigzag(n int64) uint64 { return uint64(n<<1 ^ n>>63) }

func appendInt(data []byte, n int64) []byte { return appendUint(data, zigzag(n)) }

func uintSize(n uint64) int {
	if n < 128 {
		return 1
	}
	return 1 + (bits.Len64(n)+7)/8
}

// number returns the wire value of a Boolean or an integer, and whether s is one.
func (s *shape) number(p unsafe.Pointer) (uint64, bool) {
	switch s.kind {
	case reflect.Int64:
		return zigzag(*(*int64)(p)), true
	case reflect.Int32:
		return zigzag(int64(*(*int32)(p))), true
	case reflect.Int8:
		return zigzag(int64(*(*int8)(p))), true
	case reflect.Uint64:
		return *(*uint64)(p), true
	case reflect.Uint32:
		return uint64(*(*uint32)(p)), true
	case reflect.Bool, reflect.Uint8:
		return uint64(*(*uint8)(p)), true
	}
	return 0, false
}

// isOmitted reports whether gob leaves out a struct field with this value.
func (s *shape) isOmitted(p unsafe.Pointer) bool {
	switch s.kind {
	case reflect.Struct:
		return false
	case reflect.String:
		return len(*(*string)(p)) == 0
	case reflect.Slice, byteSlice:
		return len(*(*[]byte)(p)) == 0
	case reflect.Pointer:
		return *(*unsafe.Pointer)(p) == nil
	case reflect.Interface:
		return *(*any)(p) == nil
	}
	n, _ := s.number(p)
	return n == 0
}

// append returns nil if the value has no fast encoding.
func (s *shape) append(data []byte, p unsafe.Pointer) []byte {
	switch s.kind {
	case reflect.Struct:
		delta := byte(0)
		for _, f := range s.fields {
			delta++
			at := unsafe.Add(p, f.offset)
			// Calls are expensive in WebAssembly, so the fields of a log entry are handled here.
			switch {
			case f.kind == reflect.Int64:
				if *(*int64)(at) == 0 {
					continue
				}
				data = appendUint(append(data, delta), zigzag(*(*int64)(at)))
			case f.kind == reflect.Interface && *(*any)(at) != nil:
				data = appendAny(append(data, delta), *(*any)(at))
			case f.isOmitted(at):
				continue
			default:
				data = f.append(append(data, delta), at)
			}
			if data == nil {
				return nil
			}
			delta = 0
		}
		return append(data, 0)
	case reflect.String:
		text := *(*string)(p)
		return append(appendUint(data, uint64(len(text))), text...)
	case byteSlice:
		content := *(*[]byte)(p)
		return append(appendUint(data, uint64(len(content))), content...)
	case reflect.Slice:
		// All slices have the same header.
		items := *(*[]byte)(p)
		data = appendUint(data, uint64(len(items)))
		first := unsafe.Pointer(unsafe.SliceData(items))
		if s.memo != nil && isStoring && len(items) >= memoMinItems {
			return s.memo.appendItems(data, first, len(items))
		}
		for i := 0; i < len(items) && data != nil; i++ {
			data = s.elem.append(data, unsafe.Add(first, uintptr(i)*s.elem.size))
		}
		return data
	case reflect.Pointer:
		if target := *(*unsafe.Pointer)(p); target != nil {
			return s.elem.append(data, target)
		}
		return nil
	case reflect.Interface:
		return appendAny(data, *(*any)(p))
	}
	n, _ := s.number(p)
	return appendUint(data, n)
}

// appendAny knows the commands of the lab's tests. Each is sent as the name of its type, the type's
// identifier, and a nested message.
func appendAny(data []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
		return append(data, 0)
	case int:
		n := zigzag(int64(value))
		return appendUint(append(data, 3, 'i', 'n', 't', wireInt, byte(1+uintSize(n)), 0), n)
	case string:
		size := uint64(len(value))
		data = append(append(data, "\x06string"...), wireString)
		data = append(appendUint(data, 1+uint64(uintSize(size))+size), 0)
		return append(appendUint(data, size), value...)
	}
	return nil
}

// A reader validates nothing, and panics at the end of its data.
type reader struct {
	data []byte
	at   int
}

func (r *reader) uint() uint64 {
	first := r.data[r.at]
	r.at++
	if first < 128 {
		return uint64(first)
	}
	n := uint64(0)
	for end := r.at + int(-first); r.at < end; r.at++ {
		n = n<<8 | uint64(r.data[r.at])
	}
	return n
}

func (r *reader) int() int64 {
	n := r.uint()
	return int64(n>>1) ^ -int64(n&1)
}

func (r *reader) bytes() []byte {
	size := int(r.uint())
	r.at += size
	return r.data[r.at-size : r.at]
}

// readStream decodes the next value into p, if the stream describes exactly this type and leaves
// out those in seen. It returns the number of bytes read. After a failure that is 0, and p may hold
// a part of the value.
func (c *codec) readStream(data []byte, p unsafe.Pointer, seen []int64) int {
	r := reader{data: data}
	for i, id := range c.ids {
		if description := c.descriptions[i]; !slices.Contains(seen, id) {
			if !Equal(description, data[r.at:min(len(data), r.at+len(description))]) {
				return 0
			}
			r.at += len(description)
		}
	}
	// A solution may decode bytes that are not a stream, or only the start of one.
	if r.at == len(data) || data[r.at] >= 128 && (data[r.at] < 252 || len(data)-r.at < 8) {
		return 0
	}
	size := int(r.uint())
	end := r.at + size
	if size < 2 || end > len(data) || r.int() != c.id {
		return 0
	}
	if c.root.kind != reflect.Struct {
		r.at++
	}
	if !c.root.read(&r, p) || r.at != end {
		return 0
	}
	return end
}

// read leaves the fields that were omitted as they are, like gob.
func (s *shape) read(r *reader, p unsafe.Pointer) bool {
	switch s.kind {
	case reflect.Struct:
		for i := -1; ; {
			delta := int(r.data[r.at])
			r.at++
			if delta == 0 {
				return true
			}
			i += delta
			f := s.fields[i]
			if f.kind == reflect.Int64 {
				*(*int64)(unsafe.Add(p, f.offset)) = r.int()
			} else if !f.read(r, unsafe.Add(p, f.offset)) {
				return false
			}
		}
	case reflect.Int64:
		*(*int64)(p) = r.int()
	case reflect.Int32:
		*(*int32)(p) = int32(r.int())
	case reflect.Int8:
		*(*int8)(p) = int8(r.int())
	case reflect.Uint64:
		*(*uint64)(p) = r.uint()
	case reflect.Uint32:
		*(*uint32)(p) = uint32(r.uint())
	case reflect.Bool, reflect.Uint8:
		*(*uint8)(p) = uint8(r.uint())
	case reflect.String:
		*(*string)(p) = string(r.bytes())
	case byteSlice:
		if cap(*(*[]byte)(p)) > 0 {
			return false
		}
		if content := r.bytes(); len(content) > 0 {
			*(*[]byte)(p) = slices.Clip(bytes.Clone(content))
		}
	case reflect.Slice:
		// gob would reuse the existing array.
		if cap(*(*[]byte)(p)) > 0 {
			return false
		}
		count := int(r.uint())
		if count == 0 {
			return true
		}
		items := reflect.MakeSlice(s.typ, count, count)
		first := items.UnsafePointer()
		*(*[]byte)(p) = unsafe.Slice((*byte)(first), count)
		for i := 0; i < count; i++ {
			if !s.elem.read(r, unsafe.Add(first, uintptr(i)*s.elem.size)) {
				return false
			}
		}
	case reflect.Pointer:
		target := (*unsafe.Pointer)(p)
		if *target == nil {
			*target = reflect.New(s.elem.typ).UnsafePointer()
		}
		return s.elem.read(r, *target)
	case reflect.Interface:
		return r.any((*any)(p))
	}
	return true
}

func (r *reader) any(target *any) bool {
	name := r.bytes()
	isInt := string(name) == "int"
	if !isInt && string(name) != "string" {
		*target = nil
		return len(name) == 0
	}
	// Skip the type's identifier and the head of the nested message.
	r.at++
	r.uint()
	r.at++
	if isInt {
		*target = int(r.int())
	} else {
		*target = string(r.bytes())
	}
	return true
}
