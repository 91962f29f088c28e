// Package wire is part of service: it reads and writes the messages that services, shared maps and
// letters exchange in whispers and shouts. For example:
//
//	ZSV1 CALL 9f3c1b7ad204e6f8-1 reverse
//	timeout: 5000
//
//	hello
//
// The head ends with the first empty line; what follows it is the body. A receiver ignores unknown
// header lines and extra words, so that later versions can extend the format.
package wire

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// MaxHead is the maximum size of a message's head in bytes, including the empty line.
const MaxHead = 4096

const (
	maxWord  = 255
	maxVerb  = 16
	maxName  = 32
	maxDigit = 15
)

// Message is a parsed message. It aliases the buffer that it was parsed from.
type Message struct {
	Verb  []byte
	words []byte // what follows the verb, separated by single spaces
	lines []byte // each with its line feed
	Body  []byte
}

var (
	errHead = fmt.Errorf("no empty line within %d bytes", MaxHead)
	errVerb = errors.New("expected a verb of 1 to 16 capital letters and at least one argument after the protocol prefix")
	errWord = errors.New("a header field is empty, too long, or contains a control character")
	errLine = errors.New("a line is not of the form “name: value”")
)

// Parse reads the message in b, which begins with magic and a space.
func Parse(magic string, b []byte) (Message, error) {
	var m Message
	end := bytes.Index(b[:min(len(b), MaxHead)], []byte("\n\n"))
	if end < 0 {
		return m, errHead
	}
	if len(b) <= len(magic) || string(b[:len(magic)]) != magic || b[len(magic)] != ' ' {
		return m, fmt.Errorf("does not begin with %q and a space", magic)
	}
	m.Body = b[end+2:]
	// The head ends with a line feed, which ends each of these loops.
	head := b[len(magic)+1 : end+1]
	at := 0
	for isUpper(head[at]) {
		at++
	}
	if at == 0 || at > maxVerb || head[at] != ' ' {
		return m, errVerb
	}
	m.Verb = head[:at]
	for head[at] == ' ' {
		at++
		begin := at
		for inWord(head[at]) {
			at++
		}
		if at == begin || at-begin > maxWord {
			return m, errWord
		}
	}
	if head[at] != '\n' {
		return m, errWord
	}
	m.words = head[len(m.Verb)+1 : at]
	m.lines = head[at+1:]
	if len(m.lines) == 0 {
		return m, nil
	}
	return m, m.checkLines()
}

func (m *Message) checkLines() error {
	names := make([][]byte, 0, 8)
	for rest := m.lines; len(rest) > 0; {
		// Each line ends with a line feed, which ends both loops.
		colon := 0
		for inName(rest[colon]) {
			colon++
		}
		if colon == 0 || colon > maxName || rest[colon] != ':' || rest[colon+1] != ' ' {
			return errLine
		}
		end := colon + 2
		for inValue(rest[end]) {
			end++
		}
		if rest[end] != '\n' {
			return errLine
		}
		names = append(names, rest[:colon])
		rest = rest[end+1:]
	}
	slices.SortFunc(names, bytes.Compare)
	for i := 1; i < len(names); i++ {
		if bytes.Equal(names[i-1], names[i]) {
			return fmt.Errorf("duplicate line %q", names[i])
		}
	}
	return nil
}

// ID returns the first word after the verb. It refers to the bytes of the message.
func (m *Message) ID() []byte {
	id, _ := cut(m.words, ' ')
	return id
}

// Word returns the word at index i after the verb, or "" if there is none.
func (m *Message) Word(i int) string { return string(m.word(i)) }

// word is separate so that Word is inlined, and allocates only if its result is kept.
func (m *Message) word(i int) []byte {
	words := m.words
	for ; i > 0; i-- {
		_, words = cut(words, ' ')
	}
	w, _ := cut(words, ' ')
	return w
}

// cut is a faster bytes.Cut for a separator of one byte.
func cut(b []byte, separator byte) (before, after []byte) {
	if i := bytes.IndexByte(b, separator); i >= 0 {
		return b[:i], b[i+1:]
	}
	return b, nil
}

// Line returns the value of a line, and whether there is such a line.
func (m *Message) Line(name string) (string, bool) { return Line(m.lines, name) }

// Line returns the value of a line among lines, and whether there is such a line.
func Line(lines []byte, name string) (string, bool) {
	v, ok := find(lines, name)
	return string(v), ok
}

// Lines returns all lines of the head as they were received, each with its line feed.
func (m *Message) Lines() []byte { return m.lines }

// Number returns the value of a numeric header line. A malformed number counts as absent.
func (m *Message) Number(name string) (int64, bool) {
	v, ok := find(m.lines, name)
	if !ok {
		return 0, false
	}
	return Number(string(v))
}

// Number parses a decimal number of 1 to 15 digits.
func Number(s string) (int64, bool) {
	if len(s) == 0 || len(s) > maxDigit {
		return 0, false
	}
	var n int64
	for _, c := range []byte(s) {
		if !isDigit(c) {
			return 0, false
		}
		n = 10*n + int64(c-'0')
	}
	return n, true
}

func find(lines []byte, name string) ([]byte, bool) {
	for len(lines) > 0 {
		var line []byte
		line, lines = cut(lines, '\n')
		if len(line) >= len(name)+2 && string(line[:len(name)]) == name && line[len(name)] == ':' {
			return line[len(name)+2:], true
		}
	}
	return nil, false
}

// AppendFirst appends the first line of a message.
//
//go:noinline // saves space
func AppendFirst(b []byte, magic, verb string, words ...string) []byte {
	b = append(append(append(b, magic...), ' '), verb...)
	for _, w := range words {
		b = append(append(b, ' '), w...)
	}
	return append(b, '\n')
}

// AppendLine appends a line of the head.
func AppendLine(b []byte, name, value string) []byte {
	return append(append(append(append(b, name...), ": "...), value...), '\n')
}

// AppendNumber appends a line that has a number, which must not be negative.
func AppendNumber(b []byte, name string, n int64) []byte {
	b = append(append(b, name...), ": "...)
	return append(strconv.AppendInt(b, n, 10), '\n')
}

// AppendBody ends the head and appends the body.
func AppendBody(b, body []byte) []byte { return append(append(b, '\n'), body...) }

// IsWord reports whether w is valid as a word of a message's first line.
func IsWord[T string | []byte](w T) bool {
	return len(w) > 0 && len(w) <= maxWord && all([]byte(w), inWord)
}

// CheckLine returns an error if the name or value of a header line is invalid.
func CheckLine(name, value string) error {
	if len(name) == 0 || len(name) > maxName || !all([]byte(name), inName) {
		return fmt.Errorf("line %q: expected a name of 1 to %d letters a to z and hyphens", name, maxName)
	}
	if !all([]byte(value), inValue) {
		return fmt.Errorf("line %q: its value has a control character", name)
	}
	return nil
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }
func isUpper(c byte) bool { return c >= 'A' && c <= 'Z' }
func isLower(c byte) bool { return c >= 'a' && c <= 'z' }
func inName(c byte) bool  { return isLower(c) || c == '-' }
func inWord(c byte) bool  { return c > ' ' && c != 0x7f }
func inValue(c byte) bool { return c >= ' ' && c != 0x7f }

func all(b []byte, ok func(byte) bool) bool {
	for _, c := range b {
		if !ok(c) {
			return false
		}
	}
	return true
}
