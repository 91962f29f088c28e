package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	connectTime = 15 * time.Second // a new bridge waits at most this long to connect to the others of its site
	maxSiblings = 1024
)

// member is a bridge of this site that is in the group of the bridges, perhaps this one.
type member struct {
	id       zre.ID
	since    mono.Time
	busy     mono.Time // when it last said that shouts are in progress
	bypassed bool      // it was bypassed, because it forwarded nothing while active
	senior   bool      // it was in the group before this bridge, and has not yielded since
}

// sibling is the state of another bridge of this site. It is kept even while that bridge is not a member.
type sibling struct {
	reports bool // It sends reports, so it also sends handovers.
	seen    bool // It has been a member in this mesh.
	unseen  bool // It has reported that it is a member, and this bridge has never seen that.
}

// Handover informs another bridge of this site which shouts of other sites have been delivered.
type Handover struct {
	Peer   zre.ID // the other bridge
	Yields bool   // The sender is no longer active, and the server has received all its shouts.
	Runs   []Span
}

// Member records that a bridge joined or left the bridge group of site.
func (e *Engine) Member(now mono.Time, id zre.ID, site string, joined bool) {
	if !e.admits(now, id, site, joined) {
		return
	}
	e.members = slices.DeleteFunc(e.members, func(m member) bool { return m.id == id && site == e.cfg.Site })
	switch {
	case site != e.cfg.Site && joined:
		e.otherSite[id] = true
		e.fx.OtherSites = append(e.fx.OtherSites, Rival{Peer: id, Site: site})
	case site != e.cfg.Site:
		if e.otherSite[id] {
			e.activeSince = now // No bridge could be active before.
		}
		delete(e.otherSite, id)
	case joined:
		e.addMember(now, id)
	}
	e.advance(now)
}

func (e *Engine) addMember(now mono.Time, id zre.ID) {
	added := member{id: id, since: now}
	if id == e.cfg.ID {
		for i := range e.members {
			e.members[i].senior = true
		}
	} else {
		s := e.sibling(id)
		added.senior = s.unseen
		s.seen = true
		s.unseen = false
		if added.senior || e.member(e.cfg.ID) == nil {
			e.out.dropDoubtful() // It has listened for longer.
		}
		// The new member may have received shouts before it could receive their marks.
		if runs := e.delivered(now); len(runs) > 0 {
			e.fx.Handovers = append(e.fx.Handovers, Handover{Peer: id, Runs: runs})
		}
	}
	e.members = append(e.members, added)
	slices.SortFunc(e.members, func(a, b member) int { return a.id.Compare(b.id) })
}

// member returns the bridge with an ID, or nil.
func (e *Engine) member(id zre.ID) *member {
	at := slices.IndexFunc(e.members, func(m member) bool { return m.id == id })
	if at < 0 {
		return nil
	}
	return &e.members[at]
}

// hasSibling reports whether another bridge of this site is known to be a member.
func (e *Engine) hasSibling() bool {
	for _, s := range e.siblings { // in any order
		if s.unseen {
			return true
		}
	}
	return slices.ContainsFunc(e.members, func(m member) bool { return m.id != e.cfg.ID })
}

// sibling returns the state of a bridge, and creates it if necessary.
func (e *Engine) sibling(id zre.ID) *sibling {
	if s := e.siblings[id]; s != nil {
		return s
	}
	if len(e.siblings) >= maxSiblings {
		for old := range e.siblings { // in any order
			if e.member(old) == nil {
				delete(e.siblings, old)
			}
		}
	}
	e.siblings[id] = &sibling{}
	return e.siblings[id]
}

// siblingReports records the report of another bridge of this site.
func (e *Engine) siblingReports(now mono.Time, r *Report) {
	s := e.sibling(r.Bridge)
	s.reports = true
	unmet := r.Member && !s.seen
	if unmet && !s.unseen && e.isNew(now) {
		e.fx.Unmet = append(e.fx.Unmet, r.Bridge)
	}
	s.unseen = unmet
	if unmet {
		e.out.dropDoubtful()
	}
}

func (e *Engine) isNew(now mono.Time) bool { return now < e.acceptFrom.Add(connectTime) }

// awaitsUnseenSibling reports whether another bridge of this site may be active, although it has
// not yet connected to this one. The wait is limited, because each side of a network partition
// needs an active bridge.
func (e *Engine) awaitsUnseenSibling(now mono.Time) bool {
	if !e.isNew(now) {
		return false
	}
	for _, s := range e.siblings { // in any order
		if s.unseen {
			return true
		}
	}
	return false
}

// awaitsHandover reports whether a senior member may still be active. The wait ends when that
// member yields, or when it neither handles shouts nor is busy.
func (e *Engine) awaitsHandover(now mono.Time) bool {
	size := 0
	for _, h := range []*held{&e.out, &e.in} {
		if first := h.oldest(); first != nil {
			size = max(size, first.shout.size())
		}
	}
	moved := max(e.activeSince, e.busyUntil(), e.out.last, e.in.last)
	return slices.ContainsFunc(e.members, func(m member) bool {
		willYield := m.senior && !m.bypassed && e.sibling(m.id).reports
		return willYield && !e.reached(now, max(moved, m.since).Add(e.handleTimeout(size)))
	})
}

// stepDown leaves the bridge group. This bridge joins again after a while.
func (e *Engine) stepDown(now mono.Time) {
	joined := e.member(e.cfg.ID) != nil
	if joined {
		e.fx.Leave = true
		e.fx.Join = false
		e.Member(now, e.cfg.ID, e.cfg.Site, false)
	}
	if joined || e.joinAt != mono.Never {
		e.joinAt = now.Add(joinTime)
	}
}

// advance determines the active bridge, and forwards the buffered shouts if it is this one.
func (e *Engine) advance(now mono.Time) {
	actor := zre.ID{}
	for _, m := range e.members {
		if !m.bypassed && now.Sub(m.since) >= probation {
			actor = m.id
			break
		}
	}
	if actor != e.activeID {
		e.activeID = actor
		e.activeSince = now
		e.handleFrom = now.Add(takeoverTime)
		e.yielded = false
		if !actor.IsZero() && actor != e.cfg.ID {
			e.abandonDoubtful()
		}
	}
	acted := e.acting
	isEligible := actor == e.cfg.ID && e.link && len(e.otherSite) == 0
	staysActive := isEligible && acted
	takesOver := isEligible && !acted && e.mayTakeOver(now)
	e.acting = staysActive || takesOver
	if acted && !e.acting {
		e.fx.Ping = true // The answer shows whether the next bridge has to wait.
	}
	if e.acting && !acted {
		e.publishHeld(now)
		for _, it := range e.in.waiting() {
			e.deliver(now, it)
		}
	}
	e.yield(now)
}

// abandonDoubtful reports the doubtful shouts as lost, because a bridge that started at about the same time has
// become active. Forwarding them later would break their order.
func (e *Engine) abandonDoubtful() {
	if dropped := e.out.dropDoubtful(); len(dropped) > 0 {
		e.lose(e.cfg.Site, uint64(len(dropped)), "they arrived while the bridges of this site were starting, and the active one may have missed them")
	}
}

// yield signals to the new active bridge that it may take over, once the server has received
// everything that this bridge has sent.
func (e *Engine) yield(now mono.Time) {
	due := !e.yielded && !e.activeID.IsZero() && e.activeID != e.cfg.ID && e.member(e.cfg.ID) != nil
	if due && e.reached(now, e.published) {
		e.yielded = true
		e.fx.Handovers = append(e.fx.Handovers, Handover{Peer: e.activeID, Yields: true, Runs: e.delivered(now)})
	}
}

// delivered returns the recent shouts of other sites that this bridge knows to be handled.
func (e *Engine) delivered(now mono.Time) (spans []Span) {
	firstHeld := map[*run]uint64{}
	for _, it := range slices.Backward(e.in.waiting()) {
		firstHeld[e.runs.find(it.shout.Site, it.shout.Run)] = it.shout.Number
	}
	for _, r := range e.runs.sorted(func(r *run) bool { return r.site != e.cfg.Site && now.Sub(r.used) < keepTime }) {
		end, holds := firstHeld[r]
		if !holds {
			end = r.next
		}
		if end > r.first {
			spans = append(spans, Span{Site: r.site, Group: r.group, Run: r.id, First: r.first, Last: end - 1})
		}
	}
	return spans
}

// HandedOver handles the handover of the bridge h.Peer.
func (e *Engine) HandedOver(now mono.Time, h Handover) {
	e.detectSuspend(now)
	if !e.Believes(h.Peer) {
		e.verifier.deferHandover(h)
		return
	}
	spans := map[runName]Span{}
	for _, span := range h.Runs {
		spans[runName{span.Site, span.Run}] = span
	}
	e.in.drop(func(s *Shout) bool { return spans[runName{s.Site, s.Run}].has(s.Number) })
	for _, span := range h.Runs {
		r := e.runs.find(span.Site, span.Run)
		if r == nil {
			r = e.runs.add(now, span.Site, span.Group, span.Run)
		}
		if r.next == 0 {
			r.start(span.First)
		}
		if span.has(r.next) {
			e.skip(now, r, span.Last+1)
		}
	}
	if m := e.member(h.Peer); m != nil && m.senior && h.Yields {
		m.senior = false
		e.handleFrom = max(e.handleFrom, now) // Its last shouts arrive before the reply to the next PING.
	}
	e.advance(now)
}
