// Package jsonreader reads the JSON of log records in one pass, for loops over millions of them. It accepts the
// same syntax as encoding/json, whose Decoder scans each token twice.
package jsonreader

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"
)

// A Reader reads values from the start of a text. Its methods report false if the text does not continue with what
// they read; its position is then undefined. The results share no memory with the text.
type Reader struct {
	Rest []byte // what has not been read
}

// Peek skips white space, and returns the next byte, or 0 at the end of the text.
func (r *Reader) Peek() byte {
	for ; len(r.Rest) > 0; r.Rest = r.Rest[1:] {
		if c := r.Rest[0]; c != ' ' && c != '\t' && c != '\r' && c != '\n' {
			return c
		}
	}
	return 0
}

// skip reads c if it is the next byte after white space.
func (r *Reader) skip(c byte) bool {
	if r.Peek() != c {
		return false
	}
	r.Rest = r.Rest[1:]
	return true
}

// Object reads an object. For each key, it calls value, which must read the value and report whether it could.
func (r *Reader) Object(value func(key string) bool) bool {
	return r.list('{', '}', func() bool {
		key, ok := r.text()
		return ok && r.skip(':') && value(key)
	})
}

// Array reads an array. It calls element to read each element.
func (r *Reader) Array(element func() bool) bool { return r.list('[', ']', element) }

func (r *Reader) list(opening, closing byte, item func() bool) bool {
	if !r.skip(opening) {
		return false
	}
	if r.skip(closing) {
		return true
	}
	for item() {
		if !r.skip(',') {
			return r.skip(closing)
		}
	}
	return false
}

// Scalar reads a string, a bool, null or a number, whose text it converts with number.
func (r *Reader) Scalar(number func(text string) any) (any, bool) {
	switch r.Peek() {
	case '"':
		return r.text()
	case 't':
		return true, r.word("true")
	case 'f':
		return false, r.word("false")
	case 'n':
		return nil, r.word("null")
	}
	start := r.Rest
	if !r.number() {
		return nil, false
	}
	return number(string(start[:len(start)-len(r.Rest)])), true
}

func (r *Reader) word(word string) (ok bool) {
	r.Rest, ok = bytes.CutPrefix(r.Rest, []byte(word))
	return ok
}

// number reads a number: RFC 8259, section 6.
func (r *Reader) number() bool {
	r.word("-")
	if !r.word("0") && !r.digits() {
		return false
	}
	if r.word(".") && !r.digits() {
		return false
	}
	if !r.word("e") && !r.word("E") {
		return true
	}
	if !r.word("+") {
		r.word("-")
	}
	return r.digits()
}

// digits reads one or more digits.
func (r *Reader) digits() bool {
	n := 0
	for n < len(r.Rest) && '0' <= r.Rest[n] && r.Rest[n] <= '9' {
		n++
	}
	r.Rest = r.Rest[n:]
	return n > 0
}

// text reads a string. It leaves escape sequences and invalid UTF-8 to encoding/json.
func (r *Reader) text() (string, bool) {
	if r.Peek() != '"' {
		return "", false
	}
	rest := r.Rest
	isLiteral := true
	for end := 1; end < len(rest); end++ {
		switch c := rest[end]; {
		case c < ' ':
			return "", false
		case c == '\\':
			isLiteral = false
			end++
		case c == '"':
			r.Rest = rest[end+1:]
			if isLiteral && utf8.Valid(rest[1:end]) {
				return string(rest[1:end]), true
			}
			var text string
			err := json.Unmarshal(rest[:end+1], &text)
			return text, err == nil
		}
	}
	return "", false
}
