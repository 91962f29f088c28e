package member

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// Special values for the remaining TTL of an entry, used if the exact value is unknown.
const (
	justWritten = time.Duration(math.MaxInt64) // the full TTL
	byClocks    = time.Duration(-1)
)

// The states that a member reports before its entries.
const (
	stateComplete    = "complete" // it has the whole map
	stateNew         = "new"      // it has everything that its members have, but none of them is complete
	stateWaiting     = "waiting"  // it has not heard from all its members
	stateInterrupted = "cut"      // it has only part of a member's entries, because a response was interrupted
)

// state is the STATE message.
type state struct {
	word    string
	clock   int64
	hasFile bool
	waited  int64    // for stateInterrupted: milliseconds since the response was interrupted
	bound   string   // see boundVersion
	owners  []zre.ID // other members that have bound entries
}

func (s state) encode() []byte {
	b := wire.AppendFirst(nil, engine.Magic, "STATE", s.word)
	b = wire.AppendNumber(b, "clock", s.clock)
	if s.hasFile {
		b = wire.AppendLine(b, "file", "yes")
	}
	if s.bound != "" {
		b = wire.AppendLine(b, "bound-version", s.bound)
	}
	if s.word == stateInterrupted {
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
	if version, _ := m.Line("bound-version"); isBoundVersion(version) {
		s.bound = version
	}
	_, s.hasFile = m.Line("file")
	for id := range slices.Chunk(m.Body, len(zre.ID{})) {
		if len(id) == len(zre.ID{}) {
			s.owners = append(s.owners, zre.ID(id))
		}
	}
	return s, true
}

// mayBeBound is a fast prefilter for isBound. It has no false negatives.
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

// A Moment is a reading of a member's monotonic and wall clocks, in Unix milliseconds.
type Moment struct {
	steady int64
	wall   int64
}

// leftLine begins the header line with the remaining TTL and the wall clock time at which it was
// measured. It is the second line of a message, and is not part of the entry.
const leftLine = "left: "

// Message returns the encoding of an entry. If the entry has a TTL, the message includes the time that
// remains at this moment. The result must not be modified.
func (at Moment) Message(e *engine.Entry) []byte {
	ends, hasTTL := e.Ends()
	if !hasTTL {
		return e.Message()
	}
	left := max(ends-at.steady, 0) + 1 // Round up, so that no entry expires early.
	return withLeft(e.Message(), remainder{millis: left, wall: at.wall})
}

func withLeft(message []byte, left remainder) []byte {
	second := bytes.IndexByte(message, '\n') + 1
	line := leftLine + strconv.FormatInt(left.millis, 10) + " " + strconv.FormatInt(left.wall, 10) + "\n"
	return slices.Concat(message[:second], []byte(line), message[second:])
}

// remainder is the content of the "left" line.
type remainder struct {
	millis int64
	wall   int64
}

// cutLeft removes the "left" line from a message. ok is false if there is no such line.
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

// duration converts a remaining TTL from milliseconds, clamping it to the valid range.
func duration(millis int64) time.Duration {
	return time.Duration(min(max(millis, 0), justWritten.Milliseconds())) * time.Millisecond
}
