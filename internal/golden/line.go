package golden

import (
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

// Read returns a Line that stands before the first word of command.
func Read(t *testing.T, command string) *Line {
	return &Line{t: t, whole: command, rest: command}
}

// Word returns the next word, or "" at the end.
func (l *Line) Word() string {
	word, rest, _ := strings.Cut(l.rest, " ")
	l.rest = rest
	return word
}

// Rest returns the words that have not been read.
func (l *Line) Rest() string { return l.rest }

// Number returns the next word as a decimal number.
func (l *Line) Number() int {
	n, err := strconv.Atoi(l.Word())
	l.Check(err)
	return n
}

// Duration returns the next word as a duration, such as 1.5s.
func (l *Line) Duration() time.Duration {
	d, err := time.ParseDuration(l.Word())
	l.Check(err)
	return d
}

// Node returns the ID of the node that the next word names.
func (l *Line) Node() zre.ID { return ID(l.Word()) }

// Check fails the test, quoting the command, if err is not nil.
func (l *Line) Check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatalf("%s: %v", l.whole, err)
	}
}

// ID returns the ID that stands for a node's name in scripts.
func ID(name string) zre.ID {
	var id zre.ID
	copy(id[:], name)
	return id
}

// Name is the inverse of ID.
func Name(id zre.ID) string { return strings.TrimRight(string(id[:]), "\x00") }
