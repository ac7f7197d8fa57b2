// Solutions encode their whole log at every persist, although it rarely changes except at the end.
// A memo keeps the encoding of a long slice, so that only the changed items are encoded again.

package labgob

import (
	"reflect"
	"unsafe"
)

// Shorter slices are encoded directly.
const memoMinItems = 48

// isStoring is false for RPCs, whose entries start at a different index each time.
var isStoring bool

type memo struct {
	// item is the shape of an item, or of its target if the items are pointers.
	item        *shape
	arePointers bool
	// copies holds the items. That keeps what they point to from being collected, so equal bits mean
	// equal values.
	copies reflect.Value
	data   []byte
	// ends holds where each item ends in data. It stops at the first item that is not flat.
	ends []int
}

// newMemo returns nil unless the items are structs, or pointers to structs, of whole words.
func newMemo(elem *shape) *memo {
	m := &memo{item: elem, arePointers: elem.kind == reflect.Pointer}
	if m.arePointers {
		m.item = elem.elem
	}
	if m.item.kind != reflect.Struct || m.item.size == 0 || m.item.size%8 != 0 {
		return nil
	}
	return m
}

// isFlat reports whether a value's bits determine its encoding. Strings are immutable, and so are
// the interface values that appendAny accepts.
func (s *shape) isFlat(p unsafe.Pointer) bool {
	for _, f := range s.fields {
		if !f.isFlat(unsafe.Add(p, f.offset)) {
			return false
		}
	}
	return s.elem == nil || s.isOmitted(p)
}

// at returns the address of an item's value, given that of the first item.
func (m *memo) at(first unsafe.Pointer, i int) unsafe.Pointer {
	if m.arePointers {
		return *(*unsafe.Pointer)(unsafe.Add(first, 8*i))
	}
	return unsafe.Add(first, uintptr(i)*m.item.size)
}

// unchanged returns how many items at the start equal their copies.
func (m *memo) unchanged(first unsafe.Pointer, count int) int {
	if count = min(count, len(m.ends)); count == 0 {
		return 0
	}
	words, old := int(m.item.size/8), m.copies.UnsafePointer()
	if !m.arePointers {
		return equalWords(first, old, count*words) / words
	}
	for i := 0; i < count; i++ {
		now := m.at(first, i)
		if now == nil || equalWords(now, unsafe.Add(old, 8*i*words), words) < words {
			return i
		}
	}
	return count
}

// Equal is bytes.Equal, which in WebAssembly compares one byte at a time.
func Equal(a, b []byte) bool {
	if len(a) != len(b) {
		return false
	}
	words := len(a) / 8
	first, second := unsafe.Pointer(unsafe.SliceData(a)), unsafe.Pointer(unsafe.SliceData(b))
	return equalWords(first, second, words) == words && string(a[8*words:]) == string(b[8*words:])
}

// equalWords returns how many of the first count 64-bit words at a and b are equal, up to the first
// difference.
func equalWords(a, b unsafe.Pointer, count int) int {
	i := 0
	for ; i+8 <= count; i += 8 {
		x, y := (*[8]uint64)(unsafe.Add(a, 8*i)), (*[8]uint64)(unsafe.Add(b, 8*i))
		if (x[0]^y[0])|(x[1]^y[1])|(x[2]^y[2])|(x[3]^y[3])|
			(x[4]^y[4])|(x[5]^y[5])|(x[6]^y[6])|(x[7]^y[7]) != 0 {
			break
		}
	}
	for i < count && *(*uint64)(unsafe.Add(a, 8*i)) == *(*uint64)(unsafe.Add(b, 8*i)) {
		i++
	}
	return i
}

// appendItems returns nil if the items have no fast encoding.
func (m *memo) appendItems(data []byte, first unsafe.Pointer, count int) []byte {
	kept, size := m.unchanged(first, count), 0
	if m.ends = m.ends[:kept]; kept > 0 {
		size = m.ends[kept-1]
	}
	if !m.copies.IsValid() || m.copies.Len() < count {
		larger := reflect.MakeSlice(reflect.SliceOf(m.item.typ), 2*count, 2*count)
		if kept > 0 {
			reflect.Copy(larger, m.copies)
		}
		m.copies = larger
	}
	encoded := m.data[:size]
	for i := kept; i < count; i++ {
		item := m.at(first, i)
		if item == nil {
			return nil
		}
		if encoded = m.item.append(encoded, item); encoded == nil {
			return nil
		}
		if m.data = encoded; i == len(m.ends) && m.item.isFlat(item) {
			m.copies.Index(i).Set(reflect.NewAt(m.item.typ, item).Elem())
			m.ends = append(m.ends, len(encoded))
		}
	}
	return append(data, encoded...)
}
