package raftsim

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
)

// JSON is the text of one JSON value. Its methods read it without reflection, because
// encoding/json takes several times as long as a step of Raft. A server that does not need the
// speed can pass the text to json.Unmarshal.
//
// The methods panic with a SyntaxError if the value is not of the expected type.
type JSON []byte

// A SyntaxError reports a JSON value of an unexpected type.
type SyntaxError struct {
	Expected string
	Found    JSON
}

func (e SyntaxError) Error() string {
	return fmt.Sprintf("expected %s, found %.80s", e.Expected, []byte(e.Found))
}

// IsNull reports whether the value is null or absent.
func (j JSON) IsNull() bool { return len(j) == 0 || string(j) == "null" }

// Bool returns the value of a boolean.
func (j JSON) Bool() bool {
	if string(j) != "true" && string(j) != "false" {
		panic(SyntaxError{"a boolean", j})
	}
	return j[0] == 't'
}

// Uint returns the value of a non-negative integer.
func (j JSON) Uint() uint64 {
	if n, ok := parseShort(j); ok {
		return n
	}
	n, err := strconv.ParseUint(string(j), 10, 64)
	if err != nil {
		panic(SyntaxError{"a non-negative integer", j})
	}
	return n
}

// parseShort parses a number that is too short to overflow, without allocating.
func parseShort(digits []byte) (n uint64, ok bool) {
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = 10*n + uint64(c-'0')
	}
	return n, len(digits) > 0 && len(digits) < 20
}

// Text returns the value of a string.
func (j JSON) Text() string { return string(j.unquote()) }

// Bytes returns the bytes that a string holds in base64.
func (j JSON) Bytes() []byte {
	text := j.unquote()
	data := make([]byte, base64.StdEncoding.DecodedLen(len(text)))
	n, err := base64.StdEncoding.Decode(data, text)
	if err != nil {
		panic(SyntaxError{"base64", j})
	}
	return data[:n]
}

// ID returns the server that a name such as "n2" stands for, or None for null.
func (j JSON) ID() ID {
	if j.IsNull() {
		return None
	}
	if name := j.unquote(); len(name) > 1 && name[0] == 'n' {
		if id, ok := parseShort(name[1:]); ok {
			return id
		}
	}
	panic(SyntaxError{"the name of a server", j})
}

// IDs returns the servers in a list of names.
func (j JSON) IDs() (ids []ID) {
	j.Items(func(name JSON) { ids = append(ids, name.ID()) })
	return ids
}

// Items calls visit for each item of a list, in order.
func (j JSON) Items(visit func(item JSON)) {
	for at, more := j.open('[', ']', "a list"); more; {
		end := j.endOfValue(at)
		visit(j[at:end:end])
		at, more = j.next(end, ']')
	}
}

// Fields calls visit for each field of an object, in order.
func (j JSON) Fields(visit func(name []byte, value JSON)) {
	for at, more := j.open('{', '}', "an object"); more; {
		end := j.endOfValue(at)
		name := j[at:end].unquote()
		if at = j.skipSpace(end); j.byteAt(at) != ':' {
			panic(SyntaxError{"a colon", j[at:]})
		}
		at = j.skipSpace(at + 1)
		end = j.endOfValue(at)
		visit(name, j[at:end:end])
		at, more = j.next(end, '}')
	}
}

// Field returns the named field of an object, or nil if there is none.
func (j JSON) Field(name string) (found JSON) {
	j.Fields(func(each []byte, value JSON) {
		if string(each) == name {
			found = value
		}
	})
	return found
}

// open returns the position of the first member of a list or an object, and whether it has one.
func (j JSON) open(opening, closing byte, expected string) (int, bool) {
	at := j.skipSpace(0)
	if j.byteAt(at) != opening {
		panic(SyntaxError{expected, j})
	}
	at = j.skipSpace(at + 1)
	return at, j.byteAt(at) != closing
}

// next returns the position of the member after the one that ends at end, and whether there is one.
func (j JSON) next(end int, closing byte) (int, bool) {
	at := j.skipSpace(end)
	if c := j.byteAt(at); c != ',' && c != closing {
		panic(SyntaxError{"a comma or " + string(closing), j[at:]})
	}
	return j.skipSpace(at + 1), j[at] == ','
}

// byteAt returns 0 beyond the end.
func (j JSON) byteAt(at int) byte {
	if at < len(j) {
		return j[at]
	}
	return 0
}

func (j JSON) skipSpace(at int) int {
	for at < len(j) && j[at] <= ' ' {
		at++
	}
	return at
}

// endOfValue returns the position after the value that begins at start.
func (j JSON) endOfValue(start int) int {
	depth := 0
	for at := start; at < len(j); at++ {
		switch j[at] {
		case '"':
			for at++; at < len(j) && j[at] != '"'; at++ {
				if j[at] == '\\' {
					at++
				}
			}
			if depth == 0 && at < len(j) {
				return at + 1
			}
		case '{', '[':
			depth++
		case '}', ']':
			if depth == 0 {
				return at
			}
			if depth--; depth == 0 {
				return at + 1
			}
		case ',', ' ', '\t', '\r', '\n':
			if depth == 0 {
				return at
			}
		}
	}
	panic(SyntaxError{"a complete value", j[start:]})
}

func (j JSON) unquote() []byte {
	if len(j) < 2 || j[0] != '"' {
		panic(SyntaxError{"a string", j})
	}
	if bytes.IndexByte(j, '\\') < 0 {
		return j[1 : len(j)-1]
	}
	var text string
	if json.Unmarshal(j, &text) != nil {
		panic(SyntaxError{"a string", j})
	}
	return []byte(text)
}

// An Object builds a JSON object field by field. The zero value is an empty object. Field names
// must not need escaping.
type Object struct {
	text []byte
}

// Reset empties the object and invalidates the results of JSON.
func (o *Object) Reset() *Object {
	o.text = o.text[:0]
	return o
}

// JSON returns the text of the object. It is valid until the object changes.
func (o *Object) JSON() JSON {
	if len(o.text) == 0 {
		return JSON("{}")
	}
	closed := append(o.text, '}')
	o.text = closed[:len(o.text)]
	return closed
}

// Raw adds a field with any value. An empty value is written as null.
func (o *Object) Raw(name string, value JSON) *Object {
	if len(value) == 0 {
		value = JSON("null")
	}
	o.text = append(o.field(name), value...)
	return o
}

// Bool adds a boolean.
func (o *Object) Bool(name string, value bool) *Object {
	o.text = strconv.AppendBool(o.field(name), value)
	return o
}

// Uint adds an integer. The simulator rounds values above 2^53; use Bytes or Text for those.
func (o *Object) Uint(name string, value uint64) *Object {
	o.text = strconv.AppendUint(o.field(name), value, 10)
	return o
}

// Text adds a string.
func (o *Object) Text(name, value string) *Object {
	o.text = appendText(o.field(name), value)
	return o
}

// Bytes adds bytes as a base64 string.
func (o *Object) Bytes(name string, value []byte) *Object {
	text := append(o.field(name), '"')
	start := len(text)
	text = append(text, make([]byte, base64.StdEncoding.EncodedLen(len(value)))...)
	base64.StdEncoding.Encode(text[start:], value)
	o.text = append(text, '"')
	return o
}

// ID adds the name of a server, or null for None.
func (o *Object) ID(name string, id ID) *Object {
	o.text = appendID(o.field(name), id)
	return o
}

// IDs adds a list of server names.
func (o *Object) IDs(name string, ids []ID) *Object {
	return o.list(name, len(ids), func(text []byte, i int) []byte { return appendID(text, ids[i]) })
}

func (o *Object) list(name string, length int, appendItem func(text []byte, i int) []byte) *Object {
	text := append(o.field(name), '[')
	for i := 0; i < length; i++ {
		if i > 0 {
			text = append(text, ',')
		}
		text = appendItem(text, i)
	}
	o.text = append(text, ']')
	return o
}

func (o *Object) isEmpty() bool { return len(o.text) == 0 }

// field returns the text of the object, extended up to the value of a new field.
func (o *Object) field(name string) []byte {
	separator := byte(',')
	if o.isEmpty() {
		separator = '{'
	}
	return append(append(append(o.text, separator, '"'), name...), '"', ':')
}

func appendID(text []byte, id ID) []byte {
	if id == None {
		return append(text, "null"...)
	}
	return append(strconv.AppendUint(append(text, '"', 'n'), id, 10), '"')
}

func appendText(text []byte, value string) []byte {
	for i := 0; i < len(value); i++ {
		if c := value[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, _ := json.Marshal(value) // A string always marshals.
			return append(text, quoted...)
		}
	}
	return append(append(append(text, '"'), value...), '"')
}
