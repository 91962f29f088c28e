package member

import (
	"fmt"
	"strconv"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// A member without keep cannot use up the stamps of a key, which would make its entry final.
const (
	lastWriterStamp = 1 << 62 // in the year 4199
	maxStep         = 1 << 24 // most by which a later stamp may exceed the newest one of its key
)

// Rights are what a roster allows one key on this map.
type Rights interface {
	Keeps() bool // it may write every key, and its answer makes a member complete
	Writes(key string) bool
	WritesBelow(prefix string) bool
	Refusal(key string) error
	Summary() string // equal for equal rights
}

// Rules return the rights of a key. A machine without a roster has none.
type Rules func(curve.Key) Rights

// A Sender is a peer with the key that its connection has proved.
type Sender struct {
	ID  zre.ID
	Key curve.Key
}

// A Refusal is an entry or a write that the rules do not allow.
type Refusal struct {
	From curve.Key
	Key  string
}

// everything are the rights of all peers in a mesh without a roster.
type everything struct{}

func (everything) Keeps() bool             { return true }
func (everything) Writes(string) bool      { return true }
func (everything) WritesBelow(string) bool { return true }
func (everything) Refusal(string) error    { return nil }
func (everything) Summary() string         { return "keep" }

func (m *Machine) rightsOf(key curve.Key) Rights {
	if m.rules == nil {
		return everything{}
	}
	return m.rules(key)
}

// SetRules applies the rules of a roster from now on. Stored entries stay.
func (m *Machine) SetRules(now mono.Time, rules Rules) {
	if m.phase >= Stopped {
		return
	}
	m.rules = rules
	kept := m.own.Keeps()
	m.own = rules(m.key)
	if kept && !m.own.Keeps() && m.disk != nil {
		const text = "this member lacks the right to keep a shared map: others get from its file only the keys that it may write"
		m.note(Note{Level: Info, Text: text})
	}
	m.recheckTime = firstRecheck
	if m.recheckAt != mono.Never {
		m.recheckAt = m.recheckAt.Min(now.Add(firstRecheck))
	}
	for _, p := range m.order {
		rights := rules(p.key)
		if rights.Summary() != p.rights.Summary() {
			m.regrade(now, p, rights)
		}
		p.rights = rights
		p.large.removeUnless(m.own.Writes)
	}
	for _, c := range m.syncs {
		if c.member.gone {
			c.member.rights = rules(c.member.key)
		}
	}
	m.countClocks(now)
}

// regrade forgets what a member has answered with its former rights, and asks it again.
func (m *Machine) regrade(now mono.Time, p *member, rights Rights) {
	m.unschedule(now, p)
	p.rights = rights
	p.answered = false
	p.failed = false
	p.again = false
	p.difference = nil
	p.shunnedUntil = 0
	if p.sync != nil {
		p.sync.outdated = true
	}
	delete(m.warned, p.id)
	m.enschedule(now, p)
	if p.gives() {
		m.askAgain(p)
	}
}

// gives reports whether a member may have an entry that this one takes. No other is asked.
func (p *member) gives() bool { return p.rights.WritesBelow("") }

// admit returns an error unless this member may take a message from the owner of key.
func (m *Machine) admit(key curve.Key, rights Rights, message []byte) error {
	if rights.Keeps() {
		return nil
	}
	parsed, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return err
	}
	name := parsed.Word(0)
	if !rights.Writes(name) {
		return m.refuse(key, rights, name)
	}
	newest := m.content.Newest(name).Time
	if stampTime(&parsed) > max(lastWriterStamp, newest+maxStep) {
		return fmt.Errorf("the time of key %q is after the year 4199: set the clock of its writer", name)
	}
	return nil
}

func (m *Machine) refuse(from curve.Key, rights Rights, key string) error {
	m.fx.Refusals = append(m.fx.Refusals, Refusal{From: from, Key: key})
	return rights.Refusal(key)
}

// stampTime returns the time and count of a stamp. It is zero for one that the content refuses.
func stampTime(message *wire.Message) uint64 {
	const digits = 16
	stamp, _ := message.Line("stamp")
	time, _ := strconv.ParseUint(stamp[:min(len(stamp), digits)], 16, 64)
	return time
}

// isNeedless reports whether a piece of an answer is not allowed, but would change nothing either.
// A member that does not know the rules sends such copies, and they are not worth a warning.
func (m *Machine) isNeedless(p *member, message []byte) bool {
	if p.rights.Keeps() {
		return false
	}
	parsed, err := wire.Parse(engine.Magic, message)
	if err != nil || p.rights.Writes(parsed.Word(0)) {
		return false
	}
	stamp, _ := parsed.Line("stamp")
	return stamp <= m.content.Newest(parsed.Word(0)).String()
}

// toldClock notes the wall clock of a member.
func (m *Machine) toldClock(now mono.Time, p *member, clock int64) {
	m.content.Clock(m.steady(now), p.id, clock)
	if !p.hasClock {
		p.hasClock = true
		m.countClocks(now)
	}
}

// countClocks chooses the clocks that give the time of the map: one for each key that may keep it.
func (m *Machine) countClocks(now mono.Time) {
	if m.rules == nil {
		return
	}
	var ids []zre.ID
	counted := map[curve.Key]bool{}
	if m.own.Keeps() {
		ids = append(ids, m.id)
		counted[m.key] = true
	}
	for _, p := range m.order {
		if p.hasClock && p.rights.Keeps() && !counted[p.key] {
			ids = append(ids, p.id)
			counted[p.key] = true
		}
	}
	m.content.TrustClocks(m.steady(now), ids)
}
