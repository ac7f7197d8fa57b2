//go:build go1.21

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
	size, old := m.item.size, m.copies.UnsafePointer()
	for i := 0; i < count; i++ {
		now := m.at(first, i)
		if now == nil {
			return i
		}
		for at := uintptr(0); at < size; at += 8 {
			if *(*uint64)(unsafe.Add(now, at)) != *(*uint64)(unsafe.Add(old, uintptr(i)*size+at)) {
				return i
			}
		}
	}
	return count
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
