package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// update is a write that has no stamp yet.
type update struct {
	writer  zre.ID
	key     string
	value   []byte
	ttl     time.Duration
	deleted bool
	bound   bool
}

var errTTL = errors.New("expected 1 ms to 10 years")

// Set writes a value. If ttl is positive, the entry expires that long after now.
func (m *Map) Set(now int64, key string, value []byte, ttl time.Duration, bound bool) error {
	return m.write(now, update{writer: m.id, key: key, value: value, ttl: ttl, bound: bound})
}

// Delete removes a value, including this member's own bound entry for the key.
func (m *Map) Delete(now int64, key string) error { return m.delete(now, m.id, key) }

// WriteFor performs a request to the write endpoint: a SET or DEL without a stamp. The entry is stamped
// with this member's time and the caller's ID.
func (m *Map) WriteFor(now int64, caller zre.ID, request []byte) error {
	r, err := wire.Parse(Magic, request)
	if err != nil {
		return err
	}
	ttl, _ := r.Number("ttl")
	_, bound := r.Line("bound")
	switch verb := string(r.Verb); {
	case bound:
		return errors.New("an entry written for another peer cannot be bound to this member")
	case ttl > maxTTL.Milliseconds():
		return fmt.Errorf("ttl of %d ms: %w", ttl, errTTL)
	case verb == "SET":
		return m.write(now, update{writer: caller, key: r.Word(0), value: r.Body, ttl: time.Duration(ttl) * time.Millisecond})
	case verb == "DEL":
		return m.delete(now, caller, r.Word(0))
	default:
		return fmt.Errorf("expected SET or DEL, not %q", verb)
	}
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
	e := newEntry(u, m.nextStamp(now, u.writer, over), over)
	if !m.makeRoom(e, ownLimitFactor) {
		return m.full(e)
	}
	if e.Bound {
		it = m.items[e.Key] // makeRoom may have forgotten it.
	}
	if e.expiresAt > 0 {
		e.expireAfter(now, e.ttl())
	}
	e.writtenAt = now
	e.hadTime = m.time(now) >= firstMillis
	e.renewals = maxRenewals
	m.replace(it.held(e), e, notOverruled)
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
