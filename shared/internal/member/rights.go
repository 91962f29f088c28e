package member

import (
	"fmt"
	"strconv"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// These limits keep a member without the keep permission from exhausting a key's stamps, which would
// make its entry impossible to overwrite.
const (
	lastWriterStamp = 1 << 62 // in the year 4199
	maxStep         = 1 << 24 // how far a stamp beyond that may exceed the newest one of its key
)

// Rights are the permissions that a roster grants to one public key on this map.
type Rights interface {
	Keeps() bool // it may write every key, and its response makes a member complete
	Writes(key string) bool
	WritesBelow(prefix string) bool
	Refusal(key string) error
	Summary() string // equal for equal rights
}

// Rules returns the rights of a public key. It is nil in a machine without a roster.
type Rules func(curve.Key) Rights

// A Sender is a peer with the authenticated key of its connection.
type Sender struct {
	ID  zre.ID
	Key curve.Key
}

// A Refusal is an entry or a write that the rules do not allow.
type Refusal struct {
	From curve.Key
	Key  string
}

// allRights implements the rights of all peers in a mesh without a roster.
type allRights struct{}

func (allRights) Keeps() bool             { return true }
func (allRights) Writes(string) bool      { return true }
func (allRights) WritesBelow(string) bool { return true }
func (allRights) Refusal(string) error    { return nil }
func (allRights) Summary() string         { return "keep" }

func (m *Machine) rightsOf(key curve.Key) Rights {
	if m.rules == nil {
		return allRights{}
	}
	return m.rules(key)
}

// SetRules applies a roster's rules from now on. Existing entries are kept.
func (m *Machine) SetRules(now mono.Time, rules Rules) {
	if m.phase >= Stopped {
		return
	}
	m.rules = rules
	kept := m.own.Keeps()
	m.own = rules(m.key)
	if kept && !m.own.Keeps() && m.disk != nil {
		const text = "this member lacks the keep permission for a shared map: other members accept from its file only the keys that it may write"
		m.note(Note{Level: Info, Text: text})
	}
	m.recheckTime = recheckBackoff.First
	if m.recheckAt != mono.Never {
		m.recheckAt = m.recheckAt.Min(now.Add(recheckBackoff.First))
	}
	for _, p := range m.order {
		rights := rules(p.key)
		if rights.Summary() != p.rights.Summary() {
			m.resetForNewRights(now, p, rights)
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

// resetForNewRights discards the sync state from a member's former rights, and asks it again.
func (m *Machine) resetForNewRights(now mono.Time, p *member, rights Rights) {
	m.unschedule(now, p)
	p.rights = rights
	p.answered = false
	p.failed = false
	p.askAgain = false
	p.difference = nil
	p.boundVersion = ""
	p.skipUntil = 0
	if p.sync != nil {
		p.sync.outdated = true
	}
	delete(m.warned, p.id)
	m.addToSchedule(now, p)
	if p.maySupply() {
		m.askAgain(p)
	}
}

// maySupply reports whether a member may have an entry that this one would accept. Other members are never
// asked.
func (p *member) maySupply() bool { return p.rights.WritesBelow("") }

// admit returns an error unless this member may accept a message from the owner of key.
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
		return fmt.Errorf("the timestamp of key %q is after the year 4199: correct the clock on the host that wrote it", name)
	}
	return nil
}

func (m *Machine) refuse(from curve.Key, rights Rights, key string) error {
	m.fx.Refusals = append(m.fx.Refusals, Refusal{From: from, Key: key})
	return rights.Refusal(key)
}

// stampTime returns the time and counter of a message's stamp, or zero if the stamp is malformed.
func stampTime(message *wire.Message) uint64 {
	const digits = 16
	stamp, _ := message.Line("stamp")
	time, _ := strconv.ParseUint(stamp[:min(len(stamp), digits)], 16, 64)
	return time
}

// isRedundant reports whether a piece of a response is denied, but would change nothing anyway. A
// member that does not know the rules sends such copies, and they do not deserve a warning.
func (m *Machine) isRedundant(p *member, message []byte) bool {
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

// recordClock records the wall clock of a member.
func (m *Machine) recordClock(now mono.Time, p *member, clock int64) {
	m.content.Clock(m.steady(now), p.id, clock)
	if !p.hasClock {
		p.hasClock = true
		m.countClocks(now)
	}
}

// countClocks selects the clocks that determine the map's time: one for each public key with the keep
// permission.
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
