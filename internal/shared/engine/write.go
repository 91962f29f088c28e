package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// update is a write that is not an entry yet.
type update struct {
	writer  zre.ID
	stamp   Stamp // zero unless it was reserved
	time    int64 // when it was made, by the writer's clock
	mapTime int64 // when it was made, by the map's time
	key     string
	value   []byte
	ttl     time.Duration
	deleted bool
	bound   bool
	proxied bool // the writer is a caller, not this member
}

var errTTL = errors.New("expected 1 ms to 10 years")

// Set writes a value. If ttl is positive, the entry expires that long after now.
func (m *Map) Set(now int64, key string, value []byte, ttl time.Duration, bound bool) error {
	return m.write(now, update{writer: m.id, key: key, value: value, ttl: ttl, bound: bound})
}

// Delete removes a value, including this member's own bound entry for the key.
func (m *Map) Delete(now int64, key string) error { return m.delete(now, m.id, key) }

// Reserve returns the stamp and the time for a write that a peer is about to request. clock is the peer's
// clock. If all attempts of the write carry them, one that arrives late cannot replace a newer value.
func (m *Map) Reserve(now int64, caller zre.ID, key string, clock int64) (stamp Stamp, millis int64) {
	if !isSet(clock) {
		clock = m.writeTime(now)
	}
	return m.nextStamp(clock, caller, m.items[key].all()), clock
}

// WriteFor performs a request to the write endpoint: a SET or DEL with the lines "stamp" and "time" from
// Reserve. Without them, the entry is stamped with this member's time and the caller's ID.
func (m *Map) WriteFor(now int64, caller zre.ID, request []byte) error {
	r, err := wire.Parse(Magic, request)
	if err != nil {
		return err
	}
	ttl, _ := r.Number("ttl")
	_, bound := r.Line("bound")
	verb := string(r.Verb)
	switch {
	case bound:
		return errors.New("an entry written for another peer cannot be bound to this member")
	case ttl > maxTTL.Milliseconds():
		return fmt.Errorf("ttl of %d ms: %w", ttl, errTTL)
	case verb != "SET" && verb != "DEL":
		return fmt.Errorf("expected SET or DEL, not %q", verb)
	}
	u := update{writer: caller, key: r.Word(0), deleted: verb == "DEL"}
	if !u.deleted {
		u.value = r.Body
		u.ttl = time.Duration(ttl) * time.Millisecond
	}
	stamp, hasStamp := r.Line("stamp")
	millis, hasTime := r.Number("time")
	if hasStamp && hasTime {
		var ok bool
		u.stamp, ok = parseStamp([]byte(stamp))
		u.time = millis
		if !ok || u.stamp.Writer != caller || u.stamp.Millis() > lastMillis || millis > u.stamp.Millis() {
			return errors.New("invalid stamp or time: expected those that a member has reserved for this caller")
		}
	} else if u.deleted {
		return m.delete(now, caller, u.key)
	}
	return m.write(now, u)
}

// delete also removes the values that a bound entry hides, which would reappear when its owner leaves.
func (m *Map) delete(now int64, writer zre.ID, key string) error {
	it := m.items[key]
	if it == nil {
		return CheckKey(key)
	}
	if !it.boundTo(m.id).Deleted() {
		if err := m.write(now, update{writer: m.id, key: key, deleted: true, bound: true}); err != nil {
			return err
		}
	}
	hasValue := slices.ContainsFunc(it.all(), func(e *Entry) bool { return !e.deleted })
	if !hasValue {
		return nil
	}
	return m.write(now, update{writer: writer, key: key, deleted: true})
}

func (m *Map) write(now int64, u update) error {
	switch {
	case len(u.value) > m.limits.Value:
		return fmt.Errorf("%w: %d bytes exceed the limit of %d", ErrTooLarge, len(u.value), m.limits.Value)
	case u.ttl < 0 || u.ttl > maxTTL:
		return fmt.Errorf("ttl %v: %w", u.ttl, errTTL)
	}
	if err := CheckKey(u.key); err != nil {
		return err
	}
	it := m.items[u.key]
	over := it.all()
	if u.stamp == (Stamp{}) {
		u.time = m.writeTime(now)
		u.stamp = m.nextStamp(u.time, u.writer, over)
	} else {
		over = slices.DeleteFunc(slices.Clone(over), func(e *Entry) bool { return e.Stamp.Compare(u.stamp) >= 0 })
	}
	u.mapTime = m.time(now)
	u.proxied = u.writer != m.id
	e := newEntry(u, u.stamp, over)
	e.writtenAt = now
	e.hadMet = m.hasMet
	e.hasOtherClock = !clocksAgree(u.time, m.writeTime(now))
	if !e.hasOtherClock {
		e.writtenAt -= m.writeTime(now) - u.time // The request may have been delayed.
	}
	e.renewals = maxRenewals
	// A reserved stamp may have arrived before, or have been overtaken. It can also be too small, if it came
	// from a member that lacked a value whose stamp is ahead.
	held := it.held(e)
	isOvertaken := held != nil && held.Stamp.Compare(e.Stamp) >= 0
	isLater := isOvertaken && e.mayOverrule(held) && !held.mayHaveSeen(e) && e.time > held.time
	if isOvertaken && !isLater {
		return nil
	}
	if !m.makeRoom(e, ownLimitFactor) {
		return m.full(e)
	}
	if e.Bound {
		held = m.items[e.Key].held(e) // makeRoom may have forgotten it.
	}
	if e.expiresAt > 0 {
		e.expireAfter(now, e.ttl())
	}
	if isOvertaken {
		m.renew(now, e, held)
		return nil
	}
	m.replace(held, e, notOverruled)
	m.shouts.add(e)
	return nil
}

// full returns the error for an entry that does not fit, with the current usage.
func (m *Map) full(e *Entry) error {
	if e.Bound {
		o := m.owner(e.Stamp.Writer)
		return fmt.Errorf("%w: this node's bound entries are at their limit (%d entries, %d bytes)", ErrFull, len(o.entries), o.bytes)
	}
	return fmt.Errorf("%w: %d entries, %d bytes", ErrFull, m.count, m.bytes)
}
