package member

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// With rules, two members can differ permanently, because one has entries that the other may not accept
// from it. The caller of sync therefore remembers the XOR of both members' digests after a response,
// and applies it to its next request. An entry that both receive later does not affect that difference.

const (
	buckets    = 256
	digestSize = 8

	// deniedBackoff is the pause after a response with a denied bound entry, which every response would
	// repeat.
	deniedBackoff = time.Hour
	resendTime    = 6 * time.Hour // delay before a caller without a roster is sent the same response again
)

// recheckBackoff is the delay before a member that responded under different rules is asked again.
var recheckBackoff = backoff.Policy{First: 250 * time.Millisecond, Max: time.Minute}

// digests has the format of a sync request.
type digests [buckets * digestSize]byte

func (d *digests) bucket(i int) []byte { return d[i*digestSize : (i+1)*digestSize] }

func (m *Machine) ownDigests() *digests {
	d := new(digests)
	copy(d[:], m.content.Digests())
	return d
}

// tally holds a member's digests, as far as its response reveals them.
type tally struct {
	digests digests
	known   [buckets]bool
}

// add counts a shared entry. A response contains either all or none of a bucket's entries, unless it
// ends with WITHHELD.
func (t *tally) add(message []byte) {
	parsed, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return
	}
	if bound, _ := parsed.Line("bound"); bound == "yes" {
		return
	}
	key := parsed.Word(0)
	stamp, _ := parsed.Line("stamp")
	i := int(sha256.Sum256([]byte(key))[0])
	sum := sha256.Sum256([]byte(key + " " + stamp))
	subtle.XORBytes(t.digests.bucket(i), t.digests.bucket(i), sum[:digestSize])
	t.known[i] = true
}

// request returns the digests that a member would have if it had nothing new for this one.
func (m *Machine) request(p *member) []byte {
	if p.difference == nil {
		return m.content.Digests()
	}
	d := m.ownDigests()
	subtle.XORBytes(d[:], d[:], p.difference[:])
	return d[:]
}

// rememberDifference records the difference that remains after a complete response.
func (m *Machine) rememberDifference(c *Call) {
	if c.tally == nil || !slices.Contains(c.tally.known[:], true) {
		return
	}
	p := c.member
	if p.difference == nil {
		p.difference = new(digests)
	}
	own := m.ownDigests()
	for i, isKnown := range c.tally.known {
		if isKnown {
			subtle.XORBytes(p.difference.bucket(i), own.bucket(i), c.tally.digests.bucket(i))
		}
	}
	if *p.difference == (digests{}) {
		p.difference = nil
	}
}

// unanswered adjusts the request of a caller without a roster, which does not track differences.
// Buckets that differ exactly as they did at the last complete response are treated as equal.
func (m *Machine) unanswered(q *Question) []byte {
	if m.rules == nil || q.HasRules || q.member == nil || len(q.Digests) != len(digests{}) {
		return q.Digests
	}
	own := m.ownDigests()
	q.difference = new(digests)
	subtle.XORBytes(q.difference[:], own[:], q.Digests)
	if q.member.sentFor == nil {
		return q.Digests
	}
	request := digests(q.Digests)
	for i := range buckets {
		if bytes.Equal(q.difference.bucket(i), q.member.sentFor.bucket(i)) {
			copy(request.bucket(i), own.bucket(i))
		}
	}
	return request[:]
}

// forgetSent periodically allows a response to be resent to a caller without a roster, in case the end
// of the last one was lost.
func (p *member) forgetSent(now mono.Time) {
	if now >= p.sentUntil {
		p.sentFor = nil
		p.sentUntil = now.Add(resendTime)
	}
}

const withheldStart = engine.Magic + " WITHHELD "

// withhold removes the entries that the caller would reject from the response of a member with these rights
// and digests. It is not for a caller without a roster, which rejects nothing and would mistake the rest for
// the whole map.
func (q *Question) withhold(entries []*engine.Entry, rights Rights, own *digests) []*engine.Entry {
	allowed := slices.DeleteFunc(entries, func(e *engine.Entry) bool { return !rights.Writes(e.Key) })
	if len(allowed) < len(entries) {
		q.Last = wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "WITHHELD", rights.Summary()), own[:])
	}
	return allowed
}

// handleWithheld handles a WITHHELD piece, and reports whether piece was one.
func (c *Call) handleWithheld(piece []byte) bool {
	if !bytes.HasPrefix(piece, []byte(withheldStart)) {
		return false
	}
	parsed, err := wire.Parse(engine.Magic, piece)
	if err != nil || len(parsed.Body) != len(digests{}) {
		return false
	}
	c.outdated = c.outdated || parsed.Word(0) != c.member.rights.Summary()
	if c.tally != nil {
		copy(c.tally.digests[:], parsed.Body)
		for i := range c.tally.known {
			c.tally.known[i] = true
		}
	}
	return true
}

// recheck schedules another sync with a member, by which time both probably have the same roster.
func (m *Machine) recheck(now mono.Time, p *member) {
	p.differs = true
	if m.recheckAt == mono.Never {
		m.recheckAt = now.Add(m.recheckTime)
		m.recheckTime = recheckBackoff.Next(m.recheckTime)
	}
}

func (m *Machine) tickRecheck(now mono.Time) {
	if now < m.recheckAt {
		return
	}
	m.recheckAt = mono.Never
	for _, p := range m.order {
		if p.differs {
			m.askAgain(p)
		}
	}
}
