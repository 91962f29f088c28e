package fileguard

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// ParsePlain implements appendfile.PlainParser for a line as encoding/json writes it, unless that has escapes.
// A mirror reads a receipt for each file in every run.
func (Receipt) ParsePlain(line []byte) (r Receipt, ok bool) {
	line, ok = bytes.CutSuffix(line, []byte("}\n"))
	if !ok || !isPlain(line) {
		return r, false
	}
	rest := string(line) // All fields share this allocation.
	cutField := func(start string) (value string) {
		if after, hasField := strings.CutPrefix(rest, start); hasField {
			var isClosed bool
			value, rest, isClosed = strings.Cut(after, `"`)
			ok = ok && isClosed
		}
		return value
	}
	r.Name = cutField(`{"name":"`)
	r.Sender = cutField(`,"sender":"`)
	r.SHA256 = cutField(`,"sha256":"`)
	r.Before = cutField(`,"before":"`)
	r.Mirror = cutField(`,"mirror":"`)
	rest, r.WasLinked = strings.CutPrefix(rest, `,"linked":true`)
	return r, ok && r.Name != "" && rest == ""
}

// isPlain reports whether the strings in JSON text are equal to their values.
func isPlain(text []byte) bool {
	for _, b := range text {
		if b < ' ' || b == '\\' {
			return false
		}
	}
	return utf8.Valid(text)
}
