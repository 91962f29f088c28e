package enginetest

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// A Line reads the words of a script's command from left to right.
// A word of the wrong form fails the test.
type Line struct {
	t     *testing.T
	whole string
	rest  string
}

// Read returns a Line positioned before the first word of command.
func Read(t *testing.T, command string) *Line {
	return &Line{t: t, whole: command, rest: command}
}

// Part returns a Line that reads a part of the command. Its failures quote the whole command.
func (l *Line) Part(text string) *Line { return &Line{t: l.t, whole: l.whole, rest: text} }

// Word returns the next word, or "" at the end.
func (l *Line) Word() string {
	word, rest, _ := strings.Cut(l.rest, " ")
	l.rest = rest
	return word
}

// Text is like Word, but also reads a string in Go's double quotes.
func (l *Line) Text() string {
	if !strings.HasPrefix(l.rest, `"`) {
		return l.Word()
	}
	quoted, err := strconv.QuotedPrefix(l.rest)
	l.Check(err)
	l.rest = strings.TrimPrefix(l.rest[len(quoted):], " ")
	text, err := strconv.Unquote(quoted)
	l.Check(err)
	return text
}

// Rest returns the words that have not been read.
func (l *Line) Rest() string { return l.rest }

// More reports whether a word is left.
func (l *Line) More() bool { return l.rest != "" }

// Until returns the text before the next separator, or all that is left. It skips the separator.
func (l *Line) Until(separator string) string {
	text, rest, _ := strings.Cut(l.rest, separator)
	l.rest = strings.TrimPrefix(rest, " ")
	return text
}

// Accept reads the next word if it is this one, and reports whether it was.
func (l *Line) Accept(word string) bool {
	next, rest, _ := strings.Cut(l.rest, " ")
	if next == word {
		l.rest = rest
	}
	return next == word
}

// After reads the next word, which must be this one. It returns l, to read the value that follows.
func (l *Line) After(word string) *Line {
	if !l.Accept(word) {
		l.Fail("want %q before %q", word, l.rest)
	}
	return l
}

// Number returns the next word as a decimal number.
func (l *Line) Number() int {
	n, err := strconv.Atoi(l.Word())
	l.Check(err)
	return n
}

// Uint64 is like Number for a value that may not fit an int.
func (l *Line) Uint64() uint64 {
	n, err := strconv.ParseUint(l.Word(), 10, 64)
	l.Check(err)
	return n
}

// Numbered returns the number of a word such as out2 or #2.
func (l *Line) Numbered() int {
	return l.Part(strings.TrimLeft(l.Word(), "#abcdefghijklmnopqrstuvwxyz")).Number()
}

// Duration returns the next word as a duration, such as 1.5s.
func (l *Line) Duration() time.Duration {
	d, err := time.ParseDuration(l.Word())
	l.Check(err)
	return d
}

// Endpoint returns the next word as an endpoint, such as tcp://10.0.0.2:5000.
func (l *Line) Endpoint() zre.Endpoint {
	endpoint, err := zre.ParseEndpoint(l.Word())
	l.Check(err)
	return endpoint
}

// AddrPort returns the next word as an address with a port.
func (l *Line) AddrPort() netip.AddrPort {
	addr, err := netip.ParseAddrPort(l.Word())
	l.Check(err)
	return addr
}

// Hex returns size bytes. The next word gives the leading bytes in hex, and the rest are zero.
func (l *Line) Hex(size int) []byte {
	first, err := hex.DecodeString(l.Word())
	l.Check(err)
	if len(first) > size {
		l.Fail("%X has more than %d bytes", first, size)
	}
	return append(first, make([]byte, size-len(first))...)
}

// HexID returns the ID that begins with the hex digits of the next word.
func (l *Line) HexID() zre.ID { return zre.ID(l.Hex(len(zre.ID{}))) }

// Node returns the ID of the node that the next word names.
func (l *Line) Node() zre.ID { return ID(l.Word()) }

// Check fails the test, quoting the command, if err is not nil.
func (l *Line) Check(err error) {
	l.t.Helper()
	if err != nil {
		l.Fail("%v", err)
	}
}

// Fail ends the test, quoting the command.
func (l *Line) Fail(format string, args ...any) {
	l.t.Helper()
	l.t.Fatalf("%s: %s", l.whole, fmt.Sprintf(format, args...))
}

// ID returns the ID that stands for a node's name in scripts.
func ID(name string) zre.ID {
	var id zre.ID
	copy(id[:], name)
	return id
}

// Name is the inverse of ID.
func Name(id zre.ID) string { return strings.TrimRight(string(id[:]), "\x00") }
