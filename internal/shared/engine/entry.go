package engine

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Magic begins every message of this protocol.
const Magic = "ZKV1"

// Stamp identifies when and by whom an entry was written. The greater stamp wins.
type Stamp struct {
	Time   uint64 // 48 bits of Unix milliseconds, followed by a 16-bit counter
	Writer zre.ID
}

const stampSize = 16 + 1 + 32

// Millis returns the time of a stamp in Unix milliseconds.
func (s Stamp) Millis() int64 { return int64(s.Time >> 16) }

// Compare compares stamps, in the same order as their text forms.
func (s Stamp) Compare(t Stamp) int {
	return cmp.Or(cmp.Compare(s.Time, t.Time), bytes.Compare(s.Writer[:], t.Writer[:]))
}

func (s Stamp) String() string { return string(s.append(nil)) }

func (s Stamp) append(b []byte) []byte {
	var time [8]byte
	binary.BigEndian.PutUint64(time[:], s.Time)
	b = hex.AppendEncode(b, time[:])
	return hex.AppendEncode(append(b, '-'), s.Writer[:])
}

func isUpper(c byte) bool { return c-'A' <= 'Z'-'A' }

func parseStamp(b []byte) (s Stamp, ok bool) {
	if len(b) != stampSize || b[16] != '-' || slices.ContainsFunc(b, isUpper) {
		return s, false
	}
	var time [8]byte
	_, err := hex.Decode(time[:], b[:16])
	_, err2 := hex.Decode(s.Writer[:], b[17:])
	s.Time = binary.BigEndian.Uint64(time[:])
	return s, err == nil && err2 == nil
}

// Entry is one version of a key's value. It must not be modified.
type Entry struct {
	Key   string
	Value []byte
	Stamp Stamp
	Bound bool // the entry exists only while its writer is a member

	deleted       bool
	bucket        uint8
	renewals      uint8  // how often Reconcile may still repeat the write; 0 unless this member made it
	hasOtherClock bool   // time is from the clock of a caller, which differs from this member's
	hadMet        bool   // Map.hasMet when this member made the write
	writtenAt     int64  // when this member made the write, on its monotonic clock
	time          int64  // when the write was made, by its writer's clock; the stamp may have been raised above it
	mapTime       int64  // the same moment by the map's time; it does not affect the order
	message       []byte // the encoded entry; Value is its suffix
	seen          []Stamp
	expiresAt     int64          // expiry, or 0; based on the stamp until the entry is merged, then on the local clock
	counted       uint64         // its contribution to its bucket's digest; 0 if not yet counted
	place         mono.HeapPlace // its position in Map.expiry, or in Map.tombstones if it is deleted
}

// Deleted reports whether the entry is a tombstone or nil.
func (e *Entry) Deleted() bool { return e == nil || e.deleted }

// Message returns the wire encoding of the entry. It must not be modified.
func (e *Entry) Message() []byte { return e.message }

// Millis returns when the entry was written according to the members' clocks, in Unix milliseconds.
func (e *Entry) Millis() int64 { return e.mapTime }

// Ends returns when the entry's TTL expires, on the clock of the member that holds it. ok is false if
// it has no TTL.
func (e *Entry) Ends() (now int64, ok bool) { return e.expiresAt, e.expiresAt > 0 && !e.deleted }

func (e *Entry) size() int64 { return int64(len(e.message)) }

// MaxKey is the maximum length of a key, in bytes.
const MaxKey = 255

const (
	maxSeen  = 8
	headSize = 100 // header size of a typical entry, excluding the key
	maxTTL   = 10 * 365 * 24 * time.Hour
)

// Errors for malformed messages.
var (
	errVerb  = errors.New("expected SET or DEL and a key")
	errStamp = errors.New("expected a timestamp of 49 bytes")
)

// CheckKey returns an error if a key is invalid.
func CheckKey(key string) error {
	if !wire.IsWord(key) {
		return fmt.Errorf("key %q: expected 1 to %d bytes without spaces or control characters", key, MaxKey)
	}
	return nil
}

// parse decodes an entry. The result does not alias data.
func parse(data []byte) (*Entry, error) {
	m, err := wire.Parse(Magic, data)
	if err != nil {
		return nil, err
	}
	e := &Entry{Key: m.Word(0), deleted: string(m.Verb) == "DEL"}
	if !e.deleted && string(m.Verb) != "SET" {
		return nil, errVerb
	}
	var ttl int64
	stamped := false
	hasTime := false
	hasMapTime := false
	for line := range bytes.Lines(m.Lines()) {
		name, value, _ := bytes.Cut(line[:len(line)-1], []byte(": "))
		switch string(name) {
		case "stamp":
			e.Stamp, stamped = parseStamp(value)
		case "ttl":
			ttl, _ = wire.Number(string(value))
		case "time":
			e.time, hasTime = wire.Number(string(value))
		case "map-time":
			e.mapTime, hasMapTime = wire.Number(string(value))
		case "bound":
			e.Bound = string(value) == "yes"
		case "seen":
			e.seen = parseSeen(value)
		}
	}
	if !stamped {
		return nil, errStamp
	}
	if !hasTime || e.time > e.Stamp.Millis() {
		e.time = e.Stamp.Millis()
	}
	if !hasMapTime || e.mapTime > lastMillis {
		e.mapTime = e.Stamp.Millis()
	}
	if ttl > 0 && ttl <= maxTTL.Milliseconds() {
		e.expiresAt = e.Stamp.Millis() + ttl
	}
	if e.deleted {
		// No limit counts the body of a tombstone, so it must not stay in memory.
		e.setMessage(bytes.Clone(data[:len(data)-len(m.Body)]), 0)
		return e, nil
	}
	e.setMessage(bytes.Clone(data), len(m.Body))
	return e, nil
}

// setMessage sets the encoding of an entry. Its last value bytes are the entry's value.
func (e *Entry) setMessage(message []byte, value int) {
	e.message = message
	e.Value = slices.Clip(message[len(message)-value:]) // Readers share it, and may append to it.
}

func parseSeen(text []byte) (all []Stamp) {
	for s := range bytes.SplitSeq(text, []byte(" ")) {
		st, ok := parseStamp(s)
		if !ok || len(all) == maxSeen {
			return nil
		}
		all = append(all, st)
	}
	return all
}

// newEntry creates a local write that overwrites the entries in over.
func newEntry(u update, stamp Stamp, over []*Entry) *Entry {
	// A member need not list its own writes. Those of a caller may have been performed by another member.
	var omitted zre.ID
	if !u.proxied {
		omitted = stamp.Writer
	}
	e := &Entry{Stamp: stamp, Key: u.key, Bound: u.bound, deleted: u.deleted, time: u.time, seen: seenBy(omitted, over)}
	verb := "SET"
	if u.deleted {
		verb = "DEL"
	}
	b := make([]byte, 0, headSize+len(u.key)+len(e.seen)*(stampSize+1)+len(u.value))
	b = wire.AppendFirst(b, Magic, verb, u.key)
	b = append(stamp.append(append(b, "stamp: "...)), '\n')
	if u.time != stamp.Millis() {
		b = wire.AppendNumber(b, "time", u.time)
	}
	e.mapTime = stamp.Millis()
	if !clocksAgree(u.mapTime, e.mapTime) {
		e.mapTime = max(u.mapTime, 0)
		b = wire.AppendNumber(b, "map-time", e.mapTime)
	}
	if u.ttl > 0 {
		ms := max(1, u.ttl.Milliseconds())
		b = wire.AppendNumber(b, "ttl", ms)
		e.expiresAt = stamp.Millis() + ms
	}
	if len(e.seen) > 0 {
		b = append(b, "seen:"...)
		for _, s := range e.seen {
			b = s.append(append(b, ' '))
		}
		b = append(b, '\n')
	}
	if u.bound {
		b = wire.AppendLine(b, "bound", "yes")
	}
	e.setMessage(wire.AppendBody(b, u.value), len(u.value))
	return e
}

// seenBy returns the stamps that a write over these entries has seen: the newest one of each other
// writer, newest first.
func seenBy(writer zre.ID, over []*Entry) (seen []Stamp) {
	var all []Stamp
	for _, e := range over {
		all = append(all, e.seen...)
		if e.Stamp.Writer != writer {
			all = append(all, e.Stamp)
		}
	}
	order.Sort(all, func(a, b Stamp) int { return b.Compare(a) })
	for _, s := range all {
		if s.Writer != writer && len(seen) < maxSeen && !slices.ContainsFunc(seen, func(t Stamp) bool { return t.Writer == s.Writer }) {
			seen = append(seen, s)
		}
	}
	return seen
}
