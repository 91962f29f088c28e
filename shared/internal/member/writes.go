package member

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// A member whose queue is full misses entries until its next sync. Brief backpressure on a fast writer
// prevents that for members that are still reading.
const (
	paceShouts   = 1024                   // shouts between checks of the members' queues
	paceAbove    = 16_384                 // queue length above which a writer waits
	paceInterval = time.Millisecond       // interval between checks while a writer waits
	stuckTimeout = 100 * time.Millisecond // time without progress after which writers stop waiting for a member
)

// ErrAskAnother is the response to a write that this member is not allowed to relay, but another one
// is.
var ErrAskAnother = errors.New("this member is not allowed to replicate the write: send it to another member")

// Set writes a value. The phase must be Open.
func (m *Machine) Set(now mono.Time, key string, value []byte, ttl time.Duration, bound bool) error {
	if err := m.checkOwn(key); err != nil {
		return err
	}
	m.endOverdue(now, key) // The new stamp has to be greater.
	wantedUntil := mono.Never
	switch {
	case bound: // It is meant to end with this member.
		wantedUntil = now
	case ttl > 0:
		wantedUntil = now.Add(ttl)
	}
	return m.wroteOwn(now, wantedUntil, m.content.Set(m.steady(now), key, value, ttl, bound))
}

// Delete removes a value. The phase must be Open.
func (m *Machine) Delete(now mono.Time, key string) error {
	if err := m.checkOwn(key); err != nil {
		return err
	}
	return m.wroteOwn(now, mono.Never, m.content.Delete(m.steady(now), key))
}

// checkOwn returns an error if this member may not write a key.
func (m *Machine) checkOwn(key string) error {
	if m.own.Writes(key) {
		return nil
	}
	return m.own.Refusal(key)
}

// checkFor returns an error unless the caller may write a key, and this member may relay it.
func (m *Machine) checkFor(caller Sender, key string) error {
	if rights := m.rightsOf(caller.Key); !rights.Writes(key) {
		return m.refuse(caller.Key, rights, key)
	}
	switch err := m.checkOwn(key); {
	case err == nil:
		return nil
	case slices.ContainsFunc(m.order, func(p *member) bool { return !p.listens && p.rights.Writes(key) }):
		return ErrAskAnother
	default:
		return fmt.Errorf(`no connected member is allowed to relay this write; start one that has the "keep" permission: %w`, err)
	}
}

// Reserve returns the stamp and the time for a caller's next write of a key. clock is the caller's clock.
// ok is false if the caller may not write the key.
func (m *Machine) Reserve(now mono.Time, caller Sender, key string, clock int64) (stamp engine.Stamp, millis int64, ok bool) {
	if m.phase != Open || !m.rightsOf(caller.Key).Writes(key) {
		return stamp, 0, false
	}
	m.endOverdue(now, key) // The stamp has to be greater.
	stamp, millis = m.content.Reserve(m.steady(now), caller.ID, key, clock)
	return stamp, millis, true
}

// WriteFor performs a request to the write endpoint. It returns the key's shared entry, which may be nil.
// That entry must be saved even if it is not new, because the request may be a retry. The phase must be Open.
func (m *Machine) WriteFor(now mono.Time, caller Sender, request []byte) (written *engine.Entry, err error) {
	parsed, err := wire.Parse(engine.Magic, request)
	if err != nil {
		return nil, err
	}
	key := parsed.Word(0)
	if err := m.checkFor(caller, key); err != nil {
		return nil, err
	}
	if err := m.admit(caller.Key, m.rightsOf(caller.Key), request); err != nil {
		return nil, err
	}
	m.endOverdue(now, key)
	if err := m.wrote(now, m.content.WriteFor(m.steady(now), caller.ID, request)); err != nil {
		return nil, err
	}
	return m.content.Select(key, func(e *engine.Entry) bool { return !e.Bound }), nil
}

// wroteOwn is like wrote, for a write of this member.
func (m *Machine) wroteOwn(now, wantedUntil mono.Time, err error) error {
	if err == nil && !slices.ContainsFunc(m.order, func(p *member) bool { return p.responds }) {
		m.unsharedUntil = max(m.unsharedUntil, wantedUntil)
	}
	return m.wrote(now, err)
}

// HasUnshared reports whether this member has written an entry while it knew of no other replica, and no
// member has synchronized with it since. Bound and expired entries do not count.
func (m *Machine) HasUnshared(now mono.Time) bool { return now < m.unsharedUntil }

// wrote sends the entries of a write, and returns err.
func (m *Machine) wrote(now mono.Time, err error) error {
	for _, e := range m.content.Shouts() {
		if e.Bound {
			m.boundStamps += e.Stamp.Time
		}
		m.route(now, e)
	}
	return err
}

func (m *Machine) shout(e *engine.Entry) {
	m.fx.Shouts = append(m.fx.Shouts, e)
	m.shouted++
	if m.shouted%paceShouts == 0 {
		m.fx.Measure = true
	}
}

// queue tracks the send queue of a member, for backpressure.
type queue struct {
	length     int       // at the last check; zero if no writer is waiting for the member
	progressAt mono.Time // when it last became shorter
	stuck      bool
}

// Pace applies backpressure based on the members' queue lengths. It returns how long the writer must
// wait before calling Pace again, or zero if it may proceed.
func (m *Machine) Pace(now mono.Time, peers []Peer) (wait time.Duration) {
	for _, peer := range peers {
		p := m.members[peer.ID]
		if p != nil && p.queue.holdsWriter(now, peer.Queued) {
			wait = paceInterval
		}
	}
	return wait
}

func (q *queue) holdsWriter(now mono.Time, length int) bool {
	if length <= paceAbove {
		*q = queue{}
		return false
	}
	if q.length == 0 || length < q.length {
		q.progressAt = now
	}
	q.length = length
	q.stuck = q.stuck || now.Sub(q.progressAt) > stuckTimeout
	return !q.stuck
}
