package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	verifyTime  = 5 * time.Second // a bridge answers an ask within this time, unless its link is very slow
	maxDeferred = 1 << 20         // bytes of marks and handovers that are buffered for the peers with one key
	spanBytes   = 128             // memory of a buffered mark or span, without its strings
)

// verifier decides which peers of a roster mesh are bridges. Any member can join a group or send a
// mark, so a peer counts only once a report at the server has named its ID and its key.
type verifier struct {
	peers    map[zre.ID]*peer
	reports  map[zre.ID]string // the key of each bridge
	deferred map[string]int    // bytes, by key
	doubted  []zre.ID          // unverified peers that have joined a group of bridges, until they are reported
	askDue   bool              // a peer has become doubted since the last request for reports
	asked    mono.Time
}

// peer is a connected node. Until it is verified, its inputs are buffered, because its report may
// arrive after them.
type peer struct {
	key      string
	verified bool
	site     string    // the site whose group it was in before it was verified
	joinedAt mono.Time // when it joined that group
	doubted  bool
	deferred []deferredInput
}

// deferredInput is a mark or a handover.
type deferredInput struct {
	mark     *Shout
	handover *Handover
	bytes    int
}

func newVerifier() verifier {
	return verifier{peers: map[zre.ID]*peer{}, reports: map[zre.ID]string{}, deferred: map[string]int{}}
}

// Entered records the authenticated key of a peer, before its other inputs. It is needed only if
// Config.Key is set.
func (e *Engine) Entered(now mono.Time, id zre.ID, key string) {
	p := e.verifier.peers[id]
	isKnown := p != nil && p.key == key
	if e.cfg.Key == "" || isKnown {
		return
	}
	e.Exited(now, id)
	e.verifier.peers[id] = &peer{key: key}
	e.verify(now, id)
}

// Exited records that a peer has left the mesh, and with that the group of its site.
func (e *Engine) Exited(now mono.Time, id zre.ID) {
	if p := e.verifier.peers[id]; p != nil {
		e.verifier.release(id, p)
		delete(e.verifier.peers, id)
	}
	e.Member(now, id, e.cfg.Site, false)
	e.Member(now, id, "", false) // It may have been a bridge of another site.
}

// Believes reports whether a peer may act as a bridge. Without Config.Key, every peer may.
func (e *Engine) Believes(id zre.ID) bool {
	if e.cfg.Key == "" || id == e.cfg.ID {
		return true
	}
	p := e.verifier.peers[id]
	return p != nil && p.verified
}

// admits reports whether a peer's change of group takes effect now.
func (e *Engine) admits(now mono.Time, id zre.ID, site string, joined bool) bool {
	v := &e.verifier
	p := v.peers[id]
	switch {
	case p == nil:
		return e.Believes(id) || !joined
	case p.verified:
		return true // for any site, because its report may be from before a restart with another site name
	case joined:
		p.site = site
		p.joinedAt = now
		if !p.doubted {
			p.doubted = true
			v.doubted = append(v.doubted, id)
			v.askDue = true
		}
	case site == p.site:
		p.site = ""
	}
	return false
}

// noteReport records that a bridge is connected to the server. A report without a key verifies nobody.
func (e *Engine) noteReport(now mono.Time, r *Report) {
	v := &e.verifier
	if e.cfg.Key == "" || r.Key == "" || r.Bridge == e.cfg.ID {
		return
	}
	if _, known := v.reports[r.Bridge]; !known && len(v.reports) >= maxSiblings {
		clear(v.reports) // Verified peers stay verified, and others cause an ask when they join.
	}
	v.reports[r.Bridge] = r.Key
	e.verify(now, r.Bridge)
}

// verify applies the buffered inputs of a peer, if it matches a report.
func (e *Engine) verify(now mono.Time, id zre.ID) {
	v := &e.verifier
	p := v.peers[id]
	key, reported := v.reports[id]
	if p == nil || p.verified || !reported || key != p.key {
		return
	}
	p.verified = true
	if p.site != "" {
		e.admitLate(now, id, p)
	}
	for _, in := range p.deferred {
		if in.mark != nil {
			e.noteMark(now, *in.mark)
		} else {
			e.HandedOver(now, *in.handover)
		}
	}
	v.release(id, p) // Until here, the doubt keeps a new bridge from taking over.
}

// admitLate adds a bridge to its group with the seniority of the time when it joined.
func (e *Engine) admitLate(now mono.Time, id zre.ID, p *peer) {
	e.Member(now, id, p.site, true)
	m := e.member(id)
	if m == nil {
		return
	}
	m.since = p.joinedAt
	if own := e.member(e.cfg.ID); own != nil && m.since <= own.since {
		m.senior = true
	}
}

// release ends the doubt about a peer, and drops its buffered inputs.
func (v *verifier) release(id zre.ID, p *peer) {
	if p.doubted {
		p.doubted = false
		v.doubted = slices.DeleteFunc(v.doubted, func(other zre.ID) bool { return other == id })
	}
	for len(p.deferred) > 0 {
		v.dropOldest(p)
	}
}

func (v *verifier) dropOldest(p *peer) {
	v.deferred[p.key] -= p.deferred[0].bytes
	if v.deferred[p.key] == 0 {
		delete(v.deferred, p.key)
	}
	p.deferred = p.deferred[1:]
	if len(p.deferred) == 0 {
		p.deferred = nil
	}
}

// deferMark buffers the mark of an unverified peer, without the content of its shout.
func (v *verifier) deferMark(from zre.ID, s *Shout) {
	mark := &Shout{Site: strings.Clone(s.Site), Group: s.Group, Run: strings.Clone(s.Run), Number: s.Number}
	v.buffer(from, deferredInput{mark: mark, bytes: 2*spanBytes + len(s.Site) + len(s.Group) + len(s.Run)})
}

// deferHandover buffers the handover of an unverified peer.
func (v *verifier) deferHandover(h Handover) {
	in := deferredInput{handover: &h, bytes: spanBytes}
	for _, span := range h.Runs {
		in.bytes += spanBytes + len(span.Site) + len(span.Group) + len(span.Run)
	}
	v.buffer(h.Peer, in)
}

// buffer adds an input. Above the limit, it drops the peer's oldest ones, which can cause duplicates,
// but no loss.
func (v *verifier) buffer(from zre.ID, in deferredInput) {
	p := v.peers[from]
	if p == nil {
		return
	}
	p.deferred = append(p.deferred, in)
	v.deferred[p.key] += in.bytes
	for len(p.deferred) > 0 && v.deferred[p.key] > maxDeferred {
		v.dropOldest(p)
	}
}

// checkDoubted requests the reports of doubted peers, and lists those that have sent none in time.
func (e *Engine) checkDoubted(now mono.Time) {
	v := &e.verifier
	switch {
	case len(v.doubted) == 0:
	case !e.link || e.acceptFrom == mono.Never:
		v.askDue = true
	case v.askDue:
		if e.fx.Ask == nil && now.Sub(v.asked) < reportInterval {
			return
		}
		if e.fx.Ask == nil {
			e.fx.Ask = &Ask{}
		}
		v.askDue = false
		v.asked = now
	case e.reached(now, v.asked.Add(verifyTime)):
		for _, id := range v.doubted {
			v.peers[id].doubted = false
		}
		e.fx.Unverified = append(e.fx.Unverified, v.doubted...)
		v.doubted = nil
	}
}

// awaitsDoubted reports whether a doubted peer may be the active bridge, with its report still in
// flight. Only a new bridge waits for that, so that no member can delay a takeover.
func (e *Engine) awaitsDoubted(now mono.Time) bool {
	v := &e.verifier
	isRival := func(id zre.ID) bool { return v.peers[id].site == e.cfg.Site }
	return now < e.acceptFrom.Add(verifyTime) && slices.ContainsFunc(v.doubted, isRival)
}
