// Package labgob replaces the course's wrapper around encoding/gob. It writes the same bytes, so
// size limits mean the same, but it avoids gob's set-up cost for common types (see codec.go).
package labgob

import (
	"bytes"
	"encoding/gob"
	"io"
	"reflect"
	"slices"
	"unsafe"
)

// Warn receives the mistakes that gob would let pass silently.
var Warn = func(text string) {}

// LabEncoder writes a gob stream.
type LabEncoder struct {
	out io.Writer
	// sent lists the types that the stream has described.
	sent []int64
	// encoded lists the types of the values so far.
	encoded []reflect.Type
	// slow handles the first value that has no fast encoding, and all later ones.
	slow *gob.Encoder
}

func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{out: w} }

// scratch is safe to share, because encoding never yields to another goroutine.
var scratch []byte

func (e *LabEncoder) Encode(value any) error { return e.EncodeValue(reflect.ValueOf(value)) }

func (e *LabEncoder) EncodeValue(value reflect.Value) error {
	if value.IsValid() {
		if c := codecOf(value.Type()); c != nil && e.slow == nil {
			isStoring = true
			if data, ok := c.appendStream(scratch[:0], addressOf(value), e.sent); ok {
				if !slices.Contains(e.encoded, c.root.typ) {
					e.encoded = append(e.encoded, c.root.typ)
					e.sent = append(e.sent, c.ids...)
				}
				scratch = nil
				_, err := e.out.Write(data)
				scratch = data
				return err
			}
		}
	}
	if e.slow == nil {
		e.slow = e.resume()
	}
	return e.slow.EncodeValue(value)
}

// resume returns a gob encoder that knows which types the stream has described.
func (e *LabEncoder) resume() *gob.Encoder {
	out := &struct{ io.Writer }{io.Discard}
	encoder := gob.NewEncoder(out)
	for _, typ := range e.encoded {
		_ = encoder.EncodeValue(reflect.New(typ))
	}
	out.Writer = e.out
	return encoder
}

// addressOf returns the address of the value behind any pointers, or nil if one of them is nil.
func addressOf(value reflect.Value) unsafe.Pointer {
	for value.Kind() == reflect.Pointer {
		if value.IsNil() || value.Type().Elem().Kind() != reflect.Pointer {
			return value.UnsafePointer()
		}
		value = value.Elem()
	}
	if kind := value.Kind(); kind == reflect.Slice || kind == reflect.Int || kind == reflect.String {
		// An interface holds the address of such a value.
		boxed := value.Interface()
		return (*[2]unsafe.Pointer)(unsafe.Pointer(&boxed))[1]
	}
	copied := reflect.New(value.Type())
	copied.Elem().Set(value)
	return copied.UnsafePointer()
}

// LabDecoder reads a gob stream.
type LabDecoder struct {
	in io.Reader
	// read holds the bytes of the values so far, and seen lists the types that they describe.
	read   []byte
	values int
	seen   []int64
	// slow handles the first value that has no fast encoding, and all later ones.
	slow *gob.Decoder
}

func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{in: r} }

func (d *LabDecoder) Decode(target any) error {
	c := decoderOf(reflect.ValueOf(target))
	if c != nil && d.slow == nil {
		data := unread(d.in)
		if size := d.tryToRead(c, data, reflect.ValueOf(target)); size > 0 {
			d.read = append(d.read, data[:size]...)
			if buffer, ok := d.in.(*bytes.Buffer); ok {
				buffer.Next(size)
			} else {
				_, _ = d.in.(*bytes.Reader).Seek(int64(size), io.SeekCurrent)
			}
			d.seen = append(d.seen, c.ids...)
			d.values++
			return nil
		}
	}
	if d.slow == nil {
		d.slow = d.resume()
	}
	return d.slow.Decode(target)
}

// unread returns what is left of a source in memory, without consuming it, and otherwise nil.
func unread(in io.Reader) []byte {
	switch in := in.(type) {
	case *bytes.Buffer:
		return in.Bytes()
	case *bytes.Reader:
		data := make([]byte, in.Len())
		_, _ = in.ReadAt(data, in.Size()-int64(len(data)))
		return data
	}
	return nil
}

// tryToRead changes the target only if it succeeds. It gives up if gob would keep a part of the
// target's old value.
func (d *LabDecoder) tryToRead(c *codec, data []byte, target reflect.Value) (size int) {
	old := target.Elem()
	if len(data) == 0 || old.Kind() == reflect.Struct && !old.IsZero() {
		return 0
	}
	defer func() { _ = recover() }()
	fresh := reflect.New(old.Type())
	count := c.readStream(data, fresh.UnsafePointer(), d.seen)
	if count == 0 || old.Kind() == reflect.Slice && !old.IsNil() && old.Cap() >= fresh.Elem().Len() {
		return 0
	}
	old.Set(fresh.Elem())
	return count
}

// resume returns a gob decoder that knows which types the stream has described.
func (d *LabDecoder) resume() *gob.Decoder {
	if d.values == 0 {
		return gob.NewDecoder(d.in)
	}
	// A decoder reads ahead unless its source can read single bytes.
	type source interface {
		io.Reader
		io.ByteReader
	}
	in := &struct{ source }{bytes.NewBuffer(d.read)}
	decoder := gob.NewDecoder(in)
	for i := 0; i < d.values; i++ {
		_ = decoder.DecodeValue(reflect.Value{})
	}
	in.source = d.in.(source)
	return decoder
}

func Register(value any) {
	codecOf(reflect.TypeOf(value))
	gob.Register(value)
}

func RegisterName(name string, value any) {
	codecOf(reflect.TypeOf(value))
	gob.RegisterName(name, value)
}

// Append appends a stream that holds one value.
func Append(data []byte, value reflect.Value) ([]byte, error) {
	if value.IsValid() {
		if c := codecOf(value.Type()); c != nil {
			isStoring = false
			if longer, ok := c.appendStream(data, addressOf(value), nil); ok {
				return longer, nil
			}
		}
	}
	out := bytes.NewBuffer(data)
	err := gob.NewEncoder(out).EncodeValue(value)
	return out.Bytes(), err
}

// Read decodes a stream that holds one value into target, which is a pointer. It keeps no reference
// to data.
func Read(data []byte, target reflect.Value) error {
	if c := decoderOf(target); c != nil && c.readStream(data, target.UnsafePointer(), nil) > 0 {
		return nil
	}
	return gob.NewDecoder(bytes.NewReader(data)).DecodeValue(target)
}

// decoderOf returns nil unless target points to a value that has a fast encoding.
func decoderOf(target reflect.Value) *codec {
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return nil
	}
	if c := codecOf(target.Type()); c != nil && target.Type().Elem() == c.root.typ {
		return c
	}
	return nil
}

// Prepare does the work for a type that its first use would do, without warnings.
func Prepare(typ reflect.Type) { lookUp(typ) }

// checkFields warns of each field that gob omits because its name is not capitalised.
func checkFields(typ reflect.Type, seen map[reflect.Type]bool, warn func(string)) {
	if seen[typ] || encodesItself(typ) {
		return
	}
	seen[typ] = true
	switch typ.Kind() {
	case reflect.Struct:
		for i := 0; i < typ.NumField(); i++ {
			if field := typ.Field(i); field.IsExported() {
				checkFields(field.Type, seen, warn)
			} else {
				warn("labgob neither sends nor stores the field " + field.Name + " of " +
					typ.String() + ", because its name is not capitalised")
			}
		}
	case reflect.Map:
		checkFields(typ.Key(), seen, warn)
		checkFields(typ.Elem(), seen, warn)
	case reflect.Slice, reflect.Array, reflect.Pointer:
		checkFields(typ.Elem(), seen, warn)
	}
}
