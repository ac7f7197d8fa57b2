// Computes the digest by which the states of an application's servers are compared. It depends on
// neither addresses nor the order of a map, and it includes private fields.

package sim

import (
	"math"
	"reflect"
	"sync"
	"time"
	"unsafe"
)

// maxDepth ends the walk of a cyclic value.
const maxDepth = 200

func digestOf(state any) uint32 {
	return uint32(digestValue(reflect.ValueOf(state), 0) >> 33)
}

func mix(hash, word uint64) uint64 {
	hash = (hash ^ word) * 0x9e3779b97f4a7c15
	return hash ^ hash>>29
}

// digestValue gives a nil map or slice the digest of an empty one, because encodings confuse them.
func digestValue(v reflect.Value, depth int) uint64 {
	if depth++; depth > maxDepth {
		panic("sim: State must return data without cycles, such as the store's map, but its result refers to itself through a " + v.Type().String())
	}
	hash := uint64(1)
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		return mix(hash, uint64(bit(v.Bool())))
	case v.CanInt():
		return mix(hash, uint64(v.Int()))
	case v.CanUint():
		return mix(hash, v.Uint())
	case v.CanFloat():
		return mix(hash, math.Float64bits(v.Float()))
	case kind == reflect.String:
		for _, each := range []byte(v.String()) {
			hash = mix(hash, uint64(each))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < v.Len(); i++ {
			hash = mix(hash, digestValue(v.Index(i), depth))
		}
	case kind == reflect.Map:
		for each := v.MapRange(); each.Next(); {
			hash += digestPair(each.Key(), each.Value(), depth)
		}
	case kind == reflect.Pointer || kind == reflect.Interface:
		return digestValue(v.Elem(), depth)
	case kind == reflect.Struct:
		return digestStruct(v, depth)
	case kind == reflect.UnsafePointer && !v.IsNil():
		panic("sim: State cannot compare an unsafe.Pointer or an atomic.Pointer; return what it points to")
	}
	return hash
}

func digestPair(key, value reflect.Value, depth int) uint64 {
	return mix(mix(2, digestValue(key, depth)), digestValue(value, depth))
}

func digestStruct(v reflect.Value, depth int) uint64 {
	hash := uint64(1)
	switch t := v.Type(); {
	case t == reflect.TypeOf(time.Time{}):
		// Only the instant counts, because an encoding drops the zone and the monotonic reading.
		fields := struct {
			wall uint64
			ext  int64
			zone *time.Location
		}{v.Field(0).Uint(), v.Field(1).Int(), nil}
		instant := *(*time.Time)(unsafe.Pointer(&fields))
		return mix(mix(hash, uint64(instant.Unix())), uint64(instant.Nanosecond()))
	case t == reflect.TypeOf((*sync.Map)(nil)).Elem():
		if !v.CanAddr() {
			panic("sim: State must return a pointer to a sync.Map, not a copy")
		}
		(*sync.Map)(v.Addr().UnsafePointer()).Range(func(key, value any) bool {
			hash += digestPair(reflect.ValueOf(key), reflect.ValueOf(value), depth)
			return true
		})
	case t.PkgPath() != "sync":
		for i := 0; i < v.NumField(); i++ {
			hash = mix(hash, digestValue(v.Field(i), depth))
		}
	}
	return hash
}
