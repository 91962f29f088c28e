package member

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// Under rules, two members can differ for good: one has entries that the other may not take from
// it. So the caller of sync remembers the XOR of both digests after an answer, and adds it to its
// next request. An entry that both get later changes neither side of that comparison.

const (
	buckets    = 256
	digestSize = 8

	// A member that has answered by other rules is asked again after a time that doubles.
	firstRecheck = 250 * time.Millisecond
	lastRecheck  = time.Minute

	// shunTime is the pause after an answer with a refused bound entry, which every answer would repeat.
	shunTime   = time.Hour
	resendTime = 6 * time.Hour // after which a caller without a roster gets the same answer again
)

// digests has the form of a request of sync.
type digests [buckets * digestSize]byte

func (d *digests) bucket(i int) []byte { return d[i*digestSize : (i+1)*digestSize] }

func (m *Machine) ownDigests() *digests {
	d := new(digests)
	copy(d[:], m.content.Digests())
	return d
}

// tally has the digests of a member, as far as its answer shows them.
type tally struct {
	digests digests
	known   [buckets]bool
}

// add counts a shared entry. An answer has all entries of a bucket, or none, or ends with WITHHELD.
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

// request returns the digests that a member has if it has nothing new for this one.
func (m *Machine) request(p *member) []byte {
	if p.difference == nil {
		return m.content.Digests()
	}
	d := m.ownDigests()
	subtle.XORBytes(d[:], d[:], p.difference[:])
	return d[:]
}

// rememberDifference notes what remains after a complete answer.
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

// unanswered returns the request of a caller without a roster, which remembers no difference.
// Buckets that differ just as they did at the last complete answer count as equal.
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

// forgetSent lets a caller without a roster have an answer again, in case it has lost its end.
func (p *member) forgetSent(now mono.Time) {
	if now >= p.sentUntil {
		p.sentFor = nil
		p.sentUntil = now.Add(resendTime)
	}
}

const withheldStart = engine.Magic + " WITHHELD "

// withhold removes the entries from an answer that the caller would refuse. A caller without a
// roster refuses none, and would take the rest for the whole map.
func (m *Machine) withhold(q *Question, entries []*engine.Entry) []*engine.Entry {
	if !q.HasRules || m.own.Keeps() {
		return entries
	}
	allowed := slices.DeleteFunc(entries, func(e *engine.Entry) bool { return !m.own.Writes(e.Key) })
	if len(allowed) < len(entries) {
		q.Last = wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "WITHHELD", m.own.Summary()), m.ownDigests()[:])
	}
	return allowed
}

// heardWithheld takes the piece WITHHELD, and reports whether it is one.
func (c *Call) heardWithheld(piece []byte) bool {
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

// recheck has a member asked again when both probably have the same roster.
func (m *Machine) recheck(now mono.Time, p *member) {
	p.differs = true
	if m.recheckAt == mono.Never {
		m.recheckAt = now.Add(m.recheckTime)
		m.recheckTime = min(2*m.recheckTime, lastRecheck)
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
