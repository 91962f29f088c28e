package node

import (
	"net/netip"
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zre"
)

// NoteDuplicateID is the Text of the note reporting that two nodes share an ID, typically because
// a machine or an ID file was cloned. Such nodes keep replacing each other's sessions. Info
// contains both endpoints.
const NoteDuplicateID = "two nodes have this ID and replace each other"

// NoteOwnID is the Text of the note reporting that another node uses this node's ID. Info contains
// both endpoints.
const NoteOwnID = "another node has the ID of this node"

// duplicateReportPrefix starts the report that tells a peer that another node has its ID. The endpoint of
// that node follows.
const duplicateReportPrefix = "duplicate,"

// maxRuns limits how many incarnations of nodes with a persistent ID the engine remembers.
const maxRuns = 256

// duplicateDetector collects evidence that two nodes use one ID.
type duplicateDetector struct {
	runs        []idRun    // recent runs of peers that keep their ID, latest HELLO last; at most maxRuns
	rivals      rivalLog   // the same for those that are refused because of their key
	ownIDHeard  ownIDHeard // the current series of beacons from elsewhere with this node's ID
	ownIDDialAt mono.Time  // until then, a hint for this node's ID causes no further dial
}

// idRun is a run of a node that keeps its ID, as its last HELLO described it.
type idRun struct {
	id          zre.ID
	incarnation uint64
	endpoint    zre.Endpoint
}

// incarnationOf returns the run that has sent h. It reports false for a node that does not keep its ID.
func incarnationOf(h *zre.Hello) (uint64, bool) {
	text, _ := h.Headers.Get(incarnationHeader)
	incarnation, err := strconv.ParseUint(text, 10, 64)
	return incarnation, err == nil
}

// checkIncarnation finds two nodes with one ID. A node that is restarted never returns to an
// earlier incarnation, so two incarnations that alternate belong to two nodes. They replace each other,
// so each gets a report in turn.
func (d *duplicateDetector) checkIncarnation(l *inbound, h *zre.Hello, at zre.Endpoint, fx *Effects) {
	id := l.id
	incarnation, ok := incarnationOf(h)
	if !ok {
		return
	}
	i := slices.IndexFunc(d.runs, func(r idRun) bool { return r.id == id && r.incarnation == incarnation })
	if i >= 0 {
		for _, later := range slices.Backward(d.runs[i+1:]) {
			if later.id == id {
				fx.note(id, NoteDuplicateID, later.endpoint.String()+" and "+at.String())
				if announcesAcks(h.Headers) {
					l.reportDuplicate(later.endpoint.String(), fx)
				}
				break
			}
		}
	} else if len(d.runs) == maxRuns {
		i = 0
	}
	if i >= 0 {
		d.runs = slices.Delete(d.runs, i, i+1)
	}
	d.runs = append(d.runs, idRun{id, incarnation, at})
}

// refuseRival refuses a HELLO whose ID belongs to a peer with another key. If its sender is a clone of that
// peer, both get a report.
func (e *Engine) refuseRival(now mono.Time, l *inbound, h *zre.Hello, fx *Effects) {
	p := e.peers.get(l.id)
	incarnation, keepsID := incarnationOf(h)
	offered := l.offered(h, &e.host)
	mayBePreviousRun := l.link < p.recv.link
	isRival := keepsID && len(offered) > 0 && !mayBePreviousRun && p.isConnected()
	if !isRival || !e.duplicates.rivals.see(now, rival{l.id, l.key, incarnation}, &p.pings) {
		e.refuse(now, l, otherKeyText, l.remote.String(), fx)
		if isRival {
			e.pingOnce(now, p, fx)
		}
		return
	}
	fx.note(l.id, naming.NoteSharedID, zone.Strip(p.profile.endpoint)+" and "+offered[0].String())
	if ofPeer := e.links.inbound[p.recv.link]; ofPeer != nil && p.isLossless() {
		ofPeer.reportDuplicate(offered[0].String(), fx)
	}
	if announcesAcks(h.Headers) {
		l.reportDuplicate(zone.Strip(p.profile.endpoint), fx)
	}
	e.links.forgetInbound(l)
	fx.Closes = append(fx.Closes, Close{Link: l.link, Flush: true, Reason: otherKeyText})
}

// reportDuplicate tells the sender on l that the node at the endpoint other has its ID.
func (l *inbound) reportDuplicate(other string, fx *Effects) {
	if text := duplicateReportPrefix + other; len(text) <= maxPathText && l.queuedReports < maxQueuedReports {
		l.report(text, fx)
	}
}

// ownIDHeard tracks how long beacons with this node's ID have been arriving from another address.
type ownIDHeard struct {
	since mono.Time // when the series began, or was last reported
	last  mono.Time // when the latest arrived
}

// heardOwnID handles a beacon with this node's own ID, which is usually this node's own beacon.
// Another node is using the ID only if such beacons keep coming from an address that is not ours. A
// single one may be left over from before a restart, or come from an address that is new to this
// host.
func (e *Engine) heardOwnID(now mono.Time, from netip.AddrPort, fx *Effects) {
	if from.Port() == 0 || len(e.host.addrs) == 0 || e.host.isOwnInbox(from) {
		return
	}
	h := &e.duplicates.ownIDHeard
	if now.Sub(h.last) > e.cfg.beaconTimeout() {
		h.since = now
	}
	h.last = now
	if now.Sub(h.since) >= e.cfg.beaconTimeout() {
		h.since = now
		e.noteOwnID(endpointOf(from).String(), fx)
	}
}

// foundOwnID handles a hint that this node's own ID is at another endpoint. The hint may be
// left from before a restart, so the endpoint is dialed: another node that has the ID answers
// with it.
func (e *Engine) foundOwnID(now mono.Time, in *Found) {
	i := slices.IndexFunc(in.Endpoints, e.host.isDialable)
	matchesSecurity := in.Key.IsZero() == e.cfg.Key.IsZero()
	if i < 0 || now < e.duplicates.ownIDDialAt || !matchesSecurity {
		return
	}
	isBeingChecked := func(s *staticEndpoint) bool { return s.hasOwnID || s.endpoint == in.Endpoints[i] }
	if slices.ContainsFunc(e.statics, isBeingChecked) {
		return
	}
	s := newStaticEndpoint(Target{Endpoint: in.Endpoints[i], Key: in.Key})
	s.hasOwnID = true
	if s.dialingPeer(e.peers.sorted) != nil {
		return
	}
	s.dialAt = now
	e.duplicates.ownIDDialAt = now.Add(staticBackoff.Max)
	e.statics = append(e.statics, s)
	e.ticks.wake(now)
}

// leadsToThisNode reports whether a static endpoint where this node's ID answers is this node,
// and not another one that has the ID too.
func (s *staticEndpoint) leadsToThisNode(in *Up, host *localHost, cfg *Config) bool {
	sameHost := in.Local.Addr() == in.Remote.Addr() || host.ownsAddr(in.Remote.Addr().Unmap())
	isOwnInbox := sameHost && in.Remote.Port() == cfg.Port
	return isOwnInbox || slices.Contains(cfg.Advertise, s.endpoint)
}

func (e *Engine) noteOwnID(other string, fx *Effects) {
	own := "this node"
	if eps := e.Endpoints(); len(eps) > 0 {
		own = eps[0].String()
	}
	fx.note(e.cfg.ID, NoteOwnID, own+" and "+other)
}
