package pipe

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math/bits"
	"slices"
	"unicode/utf16"
	"unicode/utf8"
)

// This file reads ordinary lines in one pass, where encoding/json needs four slower ones. It declines whatever is
// invalid or rare, such as an array. encoding/json then decides, so the two cannot differ in their error messages.

// maxScanned limits the fields of a line, at all depths, and so its nesting.
const maxScanned = 256

// A field is a member of a JSON object. Its slices refer to the line.
type field struct {
	name   []byte // without its quotes; it has no escape sequences
	value  []byte // valid JSON
	fields []field
}

type scanner struct {
	rest  []byte
	count int // the fields so far
}

// scanObject returns the fields of a JSON object, or nil if it declines the text.
func scanObject(text []byte) []field {
	s := scanner{rest: text}
	var object field
	if !s.value(&object) || len(s.rest) > 0 {
		return nil
	}
	return object.fields
}

func (s *scanner) skipSpace() {
	for len(s.rest) > 0 && (s.rest[0] == ' ' || s.rest[0] == '\t') {
		s.rest = s.rest[1:]
	}
}

// take consumes c if it is next.
func (s *scanner) take(c byte) bool {
	isNext := len(s.rest) > 0 && s.rest[0] == c
	if isNext {
		s.rest = s.rest[1:]
	}
	return isNext
}

// value consumes a value and the space around it, and stores it in f.
func (s *scanner) value(f *field) (ok bool) {
	s.skipSpace()
	start := s.rest
	switch {
	case s.take('"'):
		ok = s.restOfString()
	case s.take('{'):
		f.fields, ok = s.restOfObject()
	default:
		ok = s.literal()
	}
	f.value = start[:len(start)-len(s.rest)]
	s.skipSpace()
	return ok
}

// literal consumes a number, true, false or null.
func (s *scanner) literal() bool {
	end := bytes.IndexAny(s.rest, ",} \t\r\n[")
	if end < 0 || !json.Valid(s.rest[:end]) {
		return false
	}
	s.rest = s.rest[end:]
	return true
}

func (s *scanner) restOfObject() (fields []field, ok bool) {
	if s.skipSpace(); s.take('}') {
		return nil, true
	}
	fields = make([]field, 0, 4)
	for s.count < maxScanned {
		s.count++
		if s.skipSpace(); !s.take('"') {
			break
		}
		f := field{name: s.rest[:plainLength(s.rest)]}
		s.rest = s.rest[len(f.name):]
		isClosed := s.take('"')
		if s.skipSpace(); !isClosed || !s.take(':') || !s.value(&f) {
			break
		}
		fields = append(fields, f)
		if !s.take(',') {
			return fields, s.take('}')
		}
	}
	return nil, false
}

func (s *scanner) restOfString() bool {
	for text := s.rest; ; {
		text = text[plainLength(text):]
		switch {
		case len(text) > 0 && text[0] == '"':
			s.rest = text[1:]
			return true
		case len(text) > 1 && text[0] == '\\' && unescaped[text[1]] != 0:
			text = text[2:]
		case codeUnit(text) >= 0:
			text = text[codeUnitSize:]
		default:
			return false
		}
	}
}

// plainLength returns the number of bytes before the first quote, backslash or control character.
func plainLength(text []byte) (n int) {
	const each = 0x0101010101010101
	for ; n+8 <= len(text); n += 8 {
		// Subtracting sets the high bit of each byte that is too small. A borrow affects only the later bytes.
		word := binary.LittleEndian.Uint64(text[n:])
		found := (word - ' '*each) | ((word ^ '"'*each) - each) | ((word ^ '\\'*each) - each)
		if found &= ^word & (0x80 * each); found != 0 {
			return n + bits.TrailingZeros64(found)/8
		}
	}
	for n < len(text) && text[n] >= ' ' && text[n] != '"' && text[n] != '\\' {
		n++
	}
	return n
}

// unescaped maps the second byte of a short escape sequence to its meaning.
var unescaped = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

const codeUnitSize = len(`\u0000`)

// codeUnit returns the value of the \u escape sequence at the start of text, or -1 if there is none.
func codeUnit(text []byte) (unit rune) {
	if len(text) < codeUnitSize || text[0] != '\\' || text[1] != 'u' {
		return -1
	}
	for _, c := range text[2:codeUnitSize] {
		switch lower := c | 0x20; {
		case '0' <= c && c <= '9':
			unit = unit<<4 | rune(c-'0')
		case 'a' <= lower && lower <= 'f':
			unit = unit<<4 | rune(lower-'a'+10)
		default:
			return -1
		}
	}
	return unit
}

func (f *field) isString() bool { return f.value[0] == '"' }

// text decodes a string.
func (f *field) text() string {
	var buffer [64]byte
	return string(f.appendText(buffer[:0]))
}

// appendText decodes a string. Like encoding/json, it replaces an unpaired surrogate with U+FFFD.
func (f *field) appendText(text []byte) []byte {
	rest := f.value[1 : len(f.value)-1]
	if bytes.IndexByte(rest, '\\') < 0 {
		return append(text, rest...)
	}
	text = slices.Grow(text, len(rest))
	for len(rest) > 0 {
		switch {
		case rest[0] != '\\':
			text = append(text, rest[0])
			rest = rest[1:]
		case rest[1] != 'u':
			text = append(text, unescaped[rest[1]])
			rest = rest[2:]
		default:
			r := codeUnit(rest)
			rest = rest[codeUnitSize:]
			if pair := utf16.DecodeRune(r, codeUnit(rest)); pair != utf8.RuneError {
				r = pair
				rest = rest[codeUnitSize:]
			}
			text = utf8.AppendRune(text, r)
		}
	}
	return text
}

// decoded returns what a json.Decoder with UseNumber stores in an empty interface.
func (f *field) decoded() any {
	switch f.value[0] {
	case '"':
		return f.text()
	case 't', 'f':
		return f.value[0] == 't'
	case 'n':
		return nil
	case '{':
		object := make(map[string]any, len(f.fields))
		for i := range f.fields {
			object[string(f.fields[i].name)] = f.fields[i].decoded()
		}
		return object
	}
	return json.Number(f.value)
}

// store decodes the value into the zero variable that target points to, and reports whether it could.
func (f *field) store(target any) (ok bool) {
	if f.value[0] == 'n' {
		return true
	}
	switch target := target.(type) {
	case *string:
		if ok = f.isString(); ok {
			*target = f.text()
		}
	case *bool:
		*target, ok = f.decoded().(bool)
	case *map[string]any:
		*target, ok = f.decoded().(map[string]any)
	case *seconds:
		ok = target.UnmarshalJSON(f.value) == nil
	case **seconds:
		*target = new(seconds)
		ok = f.store(*target)
	}
	return ok
}
