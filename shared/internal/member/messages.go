package member

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// How long the TTL of an entry lasts, where no number is known.
const (
	justWritten = time.Duration(math.MaxInt64) // all of it
	byClocks    = time.Duration(-1)
)

// The states that a member tells before its entries.
const (
	stateComplete = "complete" // it has all that the map has
	stateNew      = "new"      // it has all that its members have, and none of them is complete
	stateWaiting  = "waiting"  // it has not heard all its members
	stateCut      = "cut"      // it has only a part of what a member had
)

// state is the message STATE.
type state struct {
	word    string
	clock   int64
	hasFile bool
	waited  int64    // for stateCut: milliseconds since the answer broke off
	owners  []zre.ID // other members that have bound entries
}

func (s state) encode() []byte {
	b := wire.AppendFirst(nil, engine.Magic, "STATE", s.word)
	b = wire.AppendNumber(b, "clock", s.clock)
	if s.hasFile {
		b = wire.AppendLine(b, "file", "yes")
	}
	if s.word == stateCut {
		b = wire.AppendNumber(b, "waited", s.waited)
	}
	b = wire.AppendBody(b, nil)
	for _, id := range s.owners {
		b = append(b, id[:]...)
	}
	return b
}

func parseState(message []byte) (s state, ok bool) {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil || string(m.Verb) != "STATE" {
		return s, false
	}
	s.word = m.Word(0)
	s.clock, _ = m.Number("clock")
	s.waited, _ = m.Number("waited")
	_, s.hasFile = m.Line("file")
	for id := range slices.Chunk(m.Body, len(zre.ID{})) {
		if len(id) == len(zre.ID{}) {
			s.owners = append(s.owners, zre.ID(id))
		}
	}
	return s, true
}

// mayBeBound is a quick test that every bound entry passes.
func mayBeBound(message []byte) bool {
	return bytes.Contains(message[:min(len(message), wire.MaxHead)], []byte("bound: "))
}

func isBound(message []byte) bool {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return false
	}
	bound, _ := m.Line("bound")
	return bound == "yes"
}

// A Moment is a time on both clocks of a member, in milliseconds since 1970.
type Moment struct {
	steady int64
	wall   int64
}

// leftLine begins the line that says how long a TTL lasts, and at which wall clock that was so.
// It is the second line of a message, and no part of the entry.
const leftLine = "left: "

// Message returns the message of an entry. If the entry has a TTL, the message says how much of
// that is left at this moment. The result must not be changed.
func (at Moment) Message(e *engine.Entry) []byte {
	ends, hasTTL := e.Ends()
	if !hasTTL {
		return e.Message()
	}
	left := max(ends-at.steady, 0) + 1 // It is rounded up, so that no entry ends early.
	return withLeft(e.Message(), remainder{millis: left, wall: at.wall})
}

func withLeft(message []byte, left remainder) []byte {
	second := bytes.IndexByte(message, '\n') + 1
	line := leftLine + strconv.FormatInt(left.millis, 10) + " " + strconv.FormatInt(left.wall, 10) + "\n"
	return slices.Concat(message[:second], []byte(line), message[second:])
}

// remainder is the content of the line left.
type remainder struct {
	millis int64
	wall   int64
}

// cutLeft returns a message without its line left. ok is false if there is no such line.
func cutLeft(message []byte) (entry []byte, left remainder, ok bool) {
	second := bytes.IndexByte(message, '\n') + 1
	rest, found := bytes.CutPrefix(message[second:], []byte(leftLine))
	if !found {
		return message, left, false
	}
	line, rest, _ := bytes.Cut(rest, []byte("\n"))
	millis, wall, _ := bytes.Cut(line, []byte(" "))
	left.millis, ok = wire.Number(string(millis))
	left.wall, _ = wire.Number(string(wall))
	return slices.Concat(message[:second], rest), left, ok
}

// duration converts the milliseconds that are left of a TTL.
func duration(millis int64) time.Duration {
	return time.Duration(min(max(millis, 0), justWritten.Milliseconds())) * time.Millisecond
}
