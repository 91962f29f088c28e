// Package record contains the state machines that replicate a lease's record: a [Holder] for each term, and a [Copy]
// at each voter. It is pure. docs/protocols/lease.md specifies the protocol, and the scripts in testdata show it.
package record

import (
	"bytes"
	"cmp"
	"errors"
	"strconv"
)

// A Verb is an endpoint of a voter.
type Verb string

// The endpoints for a record. Each responds with the head of the voter's copy.
const (
	Open Verb = "open" // raises the fence
	Read Verb = "read" // also returns the content
	Put  Verb = "put"  // changes the content
)

// A Ballot identifies a term. Its random Nonce distinguishes terms with the same epoch, which can occur after a voter
// has lost its disk.
type Ballot struct{ Epoch, Nonce uint64 }

// A Version identifies the content that a record had when the term with Epoch had written Offset bytes.
type Version struct{ Epoch, Offset uint64 }

// Lost is the version of a copy whose file was found damaged, or missing although its voter knows of a record. It is blank.
var Lost = Version{Offset: 1}

// IsBlank reports whether no holder has filled the copy. It may be new, or may have lost confirmed writes.
func (v Version) IsBlank() bool { return v.Epoch == 0 }

// Compare orders versions from the oldest to the newest.
func (v Version) Compare(w Version) int {
	return cmp.Or(cmp.Compare(v.Epoch, w.Epoch), cmp.Compare(v.Offset, w.Offset))
}

// A Change is a request, a response, or a frame of a voter's file. It turns the version From into To. If From is
// blank, it replaces the whole content.
type Change struct {
	Ballot   Ballot
	From, To Version
	Voters   uint64 // identifies the list of voters of the term that has written To
	Lines    []byte // see AppendLine
}

func (c *Change) numbers() [7]*uint64 {
	return [...]*uint64{&c.Ballot.Epoch, &c.Ballot.Nonce, &c.From.Epoch, &c.From.Offset, &c.To.Epoch, &c.To.Offset, &c.Voters}
}

// MaxHead limits the length of an encoded Change without its lines.
const MaxHead = 7 * len("18446744073709551615 ")

// Append appends the encoding of c to b.
func (c *Change) Append(b []byte) []byte {
	for _, n := range c.numbers() {
		b = append(strconv.AppendUint(b, *n, 10), ' ')
	}
	b[len(b)-1] = '\n'
	return append(b, c.Lines...)
}

// ErrMalformed means that bytes do not contain a Change.
var ErrMalformed = errors.New("malformed change of a lease's record")

// Parse decodes a Change, which retains b. It ignores further words in the first line.
func Parse(b []byte) (c Change, err error) {
	head, lines, hasHead := bytes.Cut(b, []byte("\n"))
	for _, n := range c.numbers() {
		var word []byte
		word, head, _ = bytes.Cut(head, []byte(" "))
		if *n, err = strconv.ParseUint(string(word), 10, 64); err != nil {
			return Change{}, ErrMalformed
		}
	}
	if !hasHead || len(lines) > MaxSize || c.To.Epoch > c.Ballot.Epoch {
		return Change{}, ErrMalformed
	}
	c.Lines = lines
	return c, nil
}
