package mapcmd

import (
	"bytes"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// maxMillis is the latest time that members accept. JSON cannot represent every later one.
const maxMillis = 1<<47 - 1

// A Record is an entry or a change, as a member reports it.
type Record struct {
	Key     string
	Value   []byte
	Stamp   string    // the greater stamp wins; compared as text
	Time    time.Time // when it was written, according to the members' clocks; zero without a stamp
	Deleted bool
	bound   bool
	Ready   bool // marks the end of the initial entries; such a record has no key
	// reserved holds the header lines of the stamp that a member has reserved for a write, if Ready is set.
	reserved []byte
}

// parseRecord returns false for a message of another kind.
func parseRecord(message []byte) (Record, bool) {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return Record{}, false
	}
	verb := string(m.Verb)
	if verb == "READY" {
		return Record{Ready: true, reserved: reservation(&m)}, true
	}
	rec := Record{Key: m.Word(0), Value: bytes.Clone(m.Body), Deleted: verb == "DEL"}
	rec.Stamp, _ = m.Line("stamp")
	when, _, _ := strings.Cut(rec.Stamp, "-")
	if millis, ok := m.Number("map-time"); ok && millis <= maxMillis {
		rec.Time = time.UnixMilli(millis)
	} else if n, err := strconv.ParseUint(when, 16, 64); err == nil {
		rec.Time = time.UnixMilli(engine.Stamp{Time: n}.Millis())
	}
	bound, _ := m.Line("bound")
	rec.bound = bound == "yes"
	return rec, verb == "SET" || rec.Deleted
}

// reservation returns the lines "stamp" and "time" of a READY message, or nil if it lacks them.
func reservation(ready *wire.Message) []byte {
	stamp, hasStamp := ready.Line("stamp")
	millis, hasTime := ready.Number("time")
	if !hasStamp || !hasTime {
		return nil
	}
	return wire.AppendNumber(wire.AppendLine(nil, "stamp", stamp), "time", millis)
}
