package member

import (
	"bytes"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// Two leaves never connect, so the other members pass their writes on. A fresh write is shouted again.
// For everything else, the leaves are invited to sync, which preserves TTLs, skips what a leaf already
// has, and adapts to its link. Only entries from leaves are shouted again, so there are no loops.

const (
	// forwardBudget limits the bytes that are shouted in each forwardPeriod, counted once for each
	// member. A message counts as forwardOverhead more than its size. The budget lets each of a
	// thousand leaves write once, because a sync sends whole buckets, and would cost more.
	forwardBudget   = 512 << 20
	forwardPeriod   = 5 * time.Second
	forwardOverhead = 256
	// minFanOut is the least number of members to count. It limits the shouts that wait in the driver.
	minFanOut = 64

	// Invitations wait for inviteDelay plus inviteDelayPerLeaf for each leaf. That limits the rate of
	// the resulting syncs, whatever the number of leaves.
	inviteDelay        = 250 * time.Millisecond
	inviteDelayPerLeaf = 3 * time.Millisecond

	// maxExtraTurns limits how many leaves are asked concurrently, besides the first.
	maxExtraTurns = 63
)

// forwarding is the state of a member that has leaves among its peers.
type forwarding struct {
	leaves      map[zre.ID]bool // the peers that are leaves, even if they are not members
	leafMembers int
	extraTurns  int              // see hasFreeTurn
	forwarded   fairshare.Ledger // what each key has used of forwardBudget until periodEnd
	periodEnd   mono.Time
	inviteAt    mono.Time
}

// LeafEntered reports that a new peer is a leaf. Call it before Joined.
func (m *Machine) LeafEntered(id zre.ID) { m.leaves[id] = true }

// hasFreeTurn reports whether another member may be asked. Asking a thousand leaves one by one would
// take minutes on a slow network. After the first, they have little to add, so each response allows one
// more concurrent call to a leaf.
func (m *Machine) hasFreeTurn() bool {
	taken := 0
	for _, c := range m.syncs {
		if !c.hasTurn() {
			continue
		}
		taken++
		if !m.leaves[c.To] || taken > m.extraTurns {
			return false
		}
	}
	return true
}

// forwardable returns the shared entry for the key of a peer's message, if this member may have to pass that
// peer's writes to the key on. Otherwise, it returns nil.
func (m *Machine) forwardable(from zre.ID, message []byte) *engine.Entry {
	if m.leafMembers == 0 || m.phase >= Closing {
		return nil
	}
	otherLeaves := m.leafMembers
	if m.leaves[from] && m.members[from] != nil {
		otherLeaves--
	}
	key := keyOf(message)
	if otherLeaves == 0 || !m.own.Writes(key) {
		return nil
	}
	return m.content.Select(key, func(e *engine.Entry) bool { return !e.Bound })
}

// forward passes on a message that has just been merged. before is the result of forwardable before the
// merge. isFresh means that the entry's TTL has just begun.
func (m *Machine) forward(now mono.Time, from Sender, message []byte, before *engine.Entry, isFresh bool) {
	e := m.forwardable(from.ID, message)
	if e == nil {
		return
	}
	// The copy from another gateway may have arrived first, but that gateway may not reach all leaves.
	isCurrentWrite := isFresh && bytes.Equal(e.Message(), message)
	switch {
	case !m.leaves[from.ID]:
		// Another gateway has shouted or synced the write of a leaf that we lack. It may lack our leaves too.
		isFromAfar := e.Stamp.Writer != from.ID && m.members[e.Stamp.Writer] == nil
		if e != before && isFromAfar {
			m.inviteSoon(now)
		}
	case isCurrentWrite && len(e.Value) <= largeValue && m.spendBudget(now, from, e):
		m.shoutInstead(e)
	case isCurrentWrite || e != before:
		m.inviteSoon(now)
	}
}

func (m *Machine) inviteSoon(now mono.Time) {
	delay := inviteDelay + time.Duration(m.leafMembers)*inviteDelayPerLeaf
	m.inviteAt = m.inviteAt.Min(now.Add(delay))
}

// spendBudget counts the shout of an entry, and reports whether it fits into forwardBudget.
func (m *Machine) spendBudget(now mono.Time, from Sender, e *engine.Entry) bool {
	if now >= m.periodEnd {
		m.periodEnd = now.Add(forwardPeriod)
		m.forwarded = fairshare.Ledger{}
	}
	cost := int64(max(len(m.order), minFanOut)) * int64(len(e.Message())+forwardOverhead)
	owner := fairshare.OwnerOf(from.Key, netip.Addr{}) // without security, all leaves count as one
	if !m.forwarded.Allows(owner, cost, forwardBudget) {
		return false
	}
	m.forwarded.Add(owner, cost)
	return true
}

// tickInvites invites the leaves, except those whose first sync is still to come.
func (m *Machine) tickInvites(now mono.Time) {
	if now < m.inviteAt {
		return
	}
	m.inviteAt = mono.Never
	for _, p := range m.order {
		p.needsInvite = m.leaves[p.id] && p.greeted
		m.invite(p)
	}
}

// invite sends the invitation that a member needs, unless an earlier one is still in progress.
func (m *Machine) invite(p *member) {
	isBusy := p.invite != nil
	if !p.needsInvite || isBusy || p.gone || m.phase >= Closing {
		return
	}
	p.needsInvite = false
	p.invite = &Call{Verb: Invite, To: p.id, member: p}
	m.fx.Calls = append(m.fx.Calls, p.invite)
}

// inviteEnded handles the end of an invitation. After other failures than a timeout, the leaf is left to
// its periodic sync.
func (m *Machine) inviteEnded(p *member, result Result) {
	p.invite = nil
	p.needsInvite = p.needsInvite || result == Stalled
	m.invite(p)
}

// Invited handles an invitation to sync. Only a leaf accepts it.
func (m *Machine) Invited(from Sender) {
	if p := m.memberOf(from); p != nil && m.isLeaf {
		m.askAgain(p)
	}
}

// areApart reports whether two peers are different leaves.
func (m *Machine) areApart(a, b zre.ID) bool { return m.leaves[a] && m.leaves[b] && a != b }

// GetFor is like Get for a peer that reads the map. A leaf does not see the bound entries of other leaves.
func (m *Machine) GetFor(reader zre.ID, key string) *engine.Entry {
	if !m.leaves[reader] {
		return m.Get(key)
	}
	isVisible := func(e *engine.Entry) bool { return !e.Bound || !m.areApart(reader, e.Stamp.Writer) }
	if e := m.content.Select(key, isVisible); !e.Deleted() {
		return e
	}
	return nil
}

// ChangeFor returns a change as GetFor shows it to a reader. ok is false if there is nothing to report.
func (m *Machine) ChangeFor(reader zre.ID, c engine.Change) (visible engine.Change, ok bool) {
	if !m.leaves[reader] {
		return c, true
	}
	isHidden := c.New != nil && c.New.Bound && m.areApart(reader, c.New.Stamp.Writer)
	c.New = m.GetFor(reader, c.Key)
	return c, !isHidden
}
