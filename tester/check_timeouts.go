package tester

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// timeouts tracks when one engine must ping, expire or release each peer. Time in which its process did not
// run does not count.
type timeouts struct {
	lastHeard  map[zre.ID]silentPeer
	due        []overdue // deadlines for peers to be gone, by ID
	stalls     int       // how often the process did not run
	stalledFor time.Duration
	// oversleptUntil is the end of the time, on the clock of awakeTime, in which a peer's HELLO can show that the
	// session has expired there during a long stall.
	oversleptUntil mono.Time
	backlogUntil   mono.Time // on the same clock: until when beacons may be from the last stall
	helloFrom      zre.ID    // the sender of a HELLO in the current input; zero without one
}

// silentPeer records how long nothing was read from a visible peer.
type silentPeer struct {
	since    mono.Time // by the engine's clock
	awake    mono.Time // by that clock, without the time in which the process did not run
	met      mono.Time // on the clock of awake: when our last HELLO was sent to a running peer
	returned mono.Time // on the clock of awake: when a silence of outageGap last ended
	by       node.Link // the link of the last message
	held     node.Link // the link that our engine does not read; see notReading

	roundTrip  time.Duration // see noteRoundTrip
	isLossless bool          // its last message arrived in a session with acknowledgments
}

// overdue is a visible peer that must be gone at a time.
type overdue struct {
	id      zre.ID
	by      mono.Time // by the same clock as awake
	why     string
	timeout time.Duration // how long it has to reconnect; 0 unless hung
	hung    bool          // its connection broke, so it must go at once if its dial is refused
	isClean bool          // if hung, the peer has closed that connection cleanly
	lastOut node.Link     // if hung, our last dial before that; a refusal counts only for a later one
}

const (
	// leaveGrace is how long a peer may stay after its leaving beacon, once nothing more
	// is read from it.
	leaveGrace = 75 * time.Millisecond
	// backlogTime is how long after a stall a leaving beacon may be old, and need not end a session.
	backlogTime = time.Second
	// reconnectTimeout is how long a peer may stay after its connection broke.
	reconnectTimeout = 900 * time.Millisecond
	// dialRoundTrips is the same limit in round trips, for links with high latency.
	dialRoundTrips = 7
	// keepAlive is how often a peer gets a PING while it is not read.
	keepAlive = 2 * time.Second
	// outageGap is the length of a silence that suggests an outage rather than a slow peer.
	outageGap = 2500 * time.Millisecond
	// tolerance is how late an engine may be.
	tolerance = 1500 * time.Millisecond
	// stallTolerance is how much of its own stalled time an engine may count as a peer's silence.
	stallTolerance = 1250 * time.Millisecond
)

func byDue(d overdue, id zre.ID) int { return d.id.Compare(id) }

// awakeTime returns the engine's clock without the time in which its process did not run.
func (w *checker) awakeTime() mono.Time { return w.h.clock() - mono.Time(w.h.slept) }

// deadline returns the current time plus least, or plus a number of round trips to a peer if that
// is longer. It uses the longest round trip so far, because the engine may have based its deadline
// on an earlier measurement.
func (w *checker) deadline(id zre.ID, least, trips time.Duration) mono.Time {
	return w.awakeTime().Add(max(least, trips*w.noteRoundTrip(id)))
}

// noteRoundTrip returns the longest round trip that the engine has reported for a peer.
func (w *checker) noteRoundTrip(id zre.ID) time.Duration {
	s := w.timeouts.lastHeard[id]
	if w.h.engine != nil {
		info, _ := w.h.engine.Peer(id)
		s.roundTrip = max(s.roundTrip, info.RTT)
		w.timeouts.lastHeard[id] = s
	}
	return s.roundTrip
}

// noteInput sees an input before the engine does.
func (w *checker) noteInput(in node.Input) {
	p := &w.timeouts
	if w.h.slept != p.stalledFor {
		p.stalls = p.stalls + 1
		if w.h.slept-p.stalledFor >= w.h.spec.evasive() {
			p.oversleptUntil = w.awakeTime().Add(w.h.spec.expired() + tolerance)
		}
		p.backlogUntil = w.awakeTime().Add(backlogTime)
		p.stalledFor = w.h.slept
	}
	p.helloFrom = zre.ID{}
	switch in := in.(type) {
	case *node.Read:
		if l := w.ins[in.Link]; l != nil && slices.ContainsFunc(in.Msgs, func(m zre.Msg) bool { return m.Kind == zre.KindHello }) {
			p.helloFrom = l.id
		}
	case *node.Paused:
		if l := w.ins[in.Link]; l != nil && w.timeouts.lastHeard[l.id].by == in.Link {
			w.noteRead(l.id)
			w.setReading(l.id, in.Link, in.On)
		}
	case *node.Heard:
		isRecentGoodbye := in.Beacon.Port == 0 && w.awakeTime() >= p.backlogUntil
		if isRecentGoodbye && !w.h.spec.Static && w.peerVisible(in.Beacon.ID) { // nodes without beacons ignore beacons
			p.require(overdue{id: in.Beacon.ID, by: w.deadline(in.Beacon.ID, leaveGrace, 2), why: "the peer sent a leaving beacon"})
		}
	case *node.Woke: // all peers get a new chance
		for _, k := range w.h.talkerApp.peers {
			w.noteRead(k.id)
		}
	case *node.Wrote:
		if l := w.h.links[in.Link]; l != nil {
			l.seen.queued -= in.Msgs
			l.seen.resendsQueued = max(0, l.seen.resendsQueued-in.Msgs)
			l.seen.moved = w.awakeTime()
			hasPingInBurst := l.seen.lastPing > 0 && l.conn.to.spec.Kind != Ours
			if l.seen.ahead > 0 || hasPingInBurst {
				l.seen.asked = w.awakeTime()
			}
			l.seen.ahead = max(0, l.seen.ahead-in.Msgs)
			l.seen.lastPing = max(0, l.seen.lastPing-in.Msgs)
		}
	}
}

// noteSignOfLife records a sign of life. Messages on a connection that the engine closes
// in favor of a later one do not count, nor do messages that anybody may have sent.
func (w *checker) noteSignOfLife(in node.Input, fx *node.Effects) {
	r, ok := in.(*node.Read)
	if !ok || w.verdict == mustClose || w.verdict == noEffect {
		return
	}
	if l := w.ins[r.Link]; l != nil && !closes(fx, r.Link) {
		w.noteRead(l.id)
		w.setReading(l.id, r.Link, false)
	}
}

// longestSilence returns how long a peer may stay visible without a message. A lossless session outlasts
// every outage that is shorter than Expired. That may begin just before a PING, and a redial follows it.
func (w *checker) longestSilence(id zre.ID) time.Duration {
	spec := w.h.spec
	if !w.timeouts.lastHeard[id].isLossless {
		return spec.expired()
	}
	recovery := min(2*max(time.Second, 3*w.noteRoundTrip(id)), spec.expired()/3)
	return spec.pingAfter(len(w.h.talkerApp.peers)) + spec.expired() + recovery
}

func closes(fx *node.Effects, link node.Link) bool {
	return slices.ContainsFunc(fx.Closes, func(c node.Close) bool { return c.Link == link })
}

func exits(fx *node.Effects, id zre.ID) bool {
	return slices.ContainsFunc(fx.Events, func(ev node.Event) bool { return ev.Kind == node.Exit && ev.Peer == id })
}

// noteLinkEnd sees the end of a link before the engine does.
func (w *checker) noteLinkEnd(l *linkState, why string) {
	switch w.refused = (zre.ID{}); {
	case l.seen.greeted && w.peerVisible(w.mailboxPeer(l)):
		d := overdue{id: w.mailboxPeer(l), why: "the connection to the peer broke", hung: true, timeout: reconnectTimeout}
		d.lastOut = w.lastOut
		d.isClean = why != "reset"
		isReceiving := w.ins[w.timeouts.lastHeard[d.id].by] != nil
		if l.conn.isLossless() && (!d.isClean || isReceiving) {
			d.timeout = w.longestSilence(d.id)
		}
		d.by = w.deadline(d.id, d.timeout, dialRoundTrips)
		w.timeouts.require(d)
	case why == "refused":
		w.refused = l.seen.peer
	case l.conn != nil && l.conn.to == w.h:
		w.noteInboundEnd(l.conn, why)
	}
}

// noteInboundEnd shortens the deadline of a broken mailbox if c was the other connection of its session, and the
// peer has closed either of them cleanly.
func (w *checker) noteInboundEnd(c *conn, why string) {
	i, found := slices.BinarySearchFunc(w.timeouts.due, c.fromID, byDue)
	if !found || w.timeouts.lastHeard[c.fromID].by != c.in {
		return
	}
	if d := &w.timeouts.due[i]; d.hung && c.isLossless() && (d.isClean || why != "reset") {
		d.timeout = reconnectTimeout
		d.by = w.deadline(d.id, d.timeout, dialRoundTrips)
	}
}

func (w *checker) peerVisible(id zre.ID) bool {
	_, there := slices.BinarySearchFunc(w.h.talkerApp.peers, id, byKnown)
	return there
}

// isReconnecting reports whether the connection to id has broken and its EXIT is due.
func (w *checker) isReconnecting(id zre.ID) bool {
	i, found := slices.BinarySearchFunc(w.timeouts.due, id, byDue)
	return found && w.timeouts.due[i].hung
}

// setReading records whether the connection from a peer is read.
func (w *checker) setReading(id zre.ID, link node.Link, on bool) {
	s := w.timeouts.lastHeard[id]
	s.by = link
	if l := w.h.links[link]; l != nil && l.conn != nil {
		s.isLossless = l.conn.isLossless()
	}
	s.held = 0
	if on {
		s.held = link
	}
	w.timeouts.lastHeard[id] = s
}

// notReading reports whether a peer is not read. That ends with its connection.
func (w *checker) notReading(s silentPeer) bool { return w.ins[s.held] != nil }

// noteRead records a message. A peer that is leaving may stay while its messages arrive.
func (w *checker) noteRead(id zre.ID) {
	p := &w.timeouts
	s := p.lastHeard[id]
	if w.awakeTime().Sub(s.awake) > outageGap {
		s.returned = w.awakeTime()
	}
	s.since = w.h.clock()
	s.awake = w.awakeTime()
	p.lastHeard[id] = s
	if i, found := slices.BinarySearchFunc(p.due, id, byDue); found && !p.due[i].hung {
		p.due[i].by = w.deadline(id, leaveGrace, 2)
	}
}

// require sets the time at which a peer must be gone, unless an earlier one is set.
func (p *timeouts) require(d overdue) {
	i, found := slices.BinarySearchFunc(p.due, d.id, byDue)
	switch {
	case !found:
		p.due = slices.Insert(p.due, i, d)
	case d.hung && !p.due[i].hung:
		p.due[i] = d
	}
}

// greeted cancels the deadline of a broken connection that was replaced.
func (p *timeouts) greeted(id zre.ID, awake mono.Time) {
	s := p.lastHeard[id]
	s.met = awake
	p.lastHeard[id] = s
	if i, found := slices.BinarySearchFunc(p.due, id, byDue); found && p.due[i].hung {
		p.due = slices.Delete(p.due, i, i+1)
	}
}

// noteEvent updates the deadlines after an event.
func (w *checker) noteEvent(ev *node.Event) {
	p := &w.timeouts
	switch ev.Kind {
	case node.Exit:
		if i, found := slices.BinarySearchFunc(p.due, ev.Peer, byDue); found {
			p.due = slices.Delete(p.due, i, i+1)
		}
		expiredAtPeer := p.helloFrom == ev.Peer && w.awakeTime() < p.oversleptUntil
		if s := p.lastHeard[ev.Peer]; ev.Reason == node.ReasonExpired && !expiredAtPeer {
			quiet, awake := w.h.clock().Sub(s.since), w.awakeTime().Sub(s.awake)
			if w.notReading(s) || quiet < w.h.spec.expired() || awake+time.Duration(p.stalls+1)*stallTolerance < w.h.spec.expired() {
				w.fail("patience", "%s too early: the last message arrived %s ago, and the node ran for %s of that", ev, quiet, awake)
			}
		}
	case node.Enter:
		w.noteRead(ev.Peer)
	}
}

// checkOverdue checks after each call whether a deadline has passed.
func (w *checker) checkOverdue(in node.Input, fx *node.Effects) {
	if w.disturbed || w.stopped {
		for i := range w.timeouts.due {
			w.timeouts.due[i].by = w.deadline(w.timeouts.due[i].id, max(w.timeouts.due[i].timeout, reconnectTimeout), dialRoundTrips)
		}
		return
	}
	for _, d := range w.timeouts.due {
		switch {
		case exits(fx, d.id):
		case w.awakeTime().Sub(d.by) > leaveGrace:
			w.fail("gone", "%s, but %s after its deadline it is still visible", d.why, w.awakeTime().Sub(d.by))
		case d.hung && w.isRedialRefused(in, d):
			w.fail("gone", "%s and its endpoint refuses connections, but it is still visible", d.why)
		}
	}
}

// isRedialRefused reports whether in is the refusal of a dial that began after the connection to a peer broke.
func (w *checker) isRedialRefused(in node.Input, d overdue) bool {
	lost, ok := in.(*node.Lost)
	return ok && lost.Refused && w.refused == d.id && lost.Link > d.lastOut
}

// askedAt returns when the network accepted the first unanswered PING to a peer, or last
// accepted something queued before it.
func (w *checker) askedAt(id zre.ID) (at mono.Time) {
	for _, link := range w.open {
		if l := w.h.links[link]; l != nil && w.mailboxPeer(l) == id {
			at = max(at, l.seen.asked)
		}
	}
	return at
}

// pingQueued reports whether a PING to a peer waits for the network.
func (w *checker) pingQueued(id zre.ID) bool {
	return slices.ContainsFunc(w.open, func(link node.Link) bool {
		l := w.h.links[link]
		return l != nil && l.seen.lastPing > 0 && w.mailboxPeer(l) == id
	})
}

// checkSilence checks the silence of visible peers and the queues of mailboxes. It runs
// after every checkInterval calls.
func (w *checker) checkSilence() {
	if w.disturbed {
		return
	}
	spec, now := w.h.spec, w.awakeTime()
	for _, k := range w.h.talkerApp.peers {
		w.checkAckDelay(k)
		s := w.timeouts.lastHeard[k.id]
		quiet := now.Sub(s.awake)
		unanswered := now.Sub(max(s.awake, s.met, w.askedAt(k.id).Add(-spec.evasive())))
		pinged, ever := w.pinged[k.id]
		wasPingedLately := ever && now.Sub(pinged) <= keepAlive+tolerance
		wasPingedInSilence := ever && pinged >= s.awake
		switch {
		case w.isReconnecting(k.id): // there is no connection for a PING, and checkOverdue limits the wait
		case w.notReading(s) && quiet > keepAlive+tolerance && !wasPingedLately:
			w.fail("ping", "reading from %s has been paused for %s, but it was not sent a PING", k.name, quiet)
		case w.notReading(s):
		case unanswered > w.longestSilence(k.id)+tolerance:
			w.fail("patience", "%s has been silent for %s but is still visible", k.name, quiet)
		case quiet > spec.pingAfter(len(w.h.talkerApp.peers))+tolerance && !wasPingedInSilence && !w.pingQueued(k.id):
			w.fail("ping", "%s has been silent for %s but was not sent a PING", k.name, quiet)
		}
	}
	for _, link := range w.open {
		l := w.h.links[link]
		if l == nil || l.seen.queued == 0 {
			continue
		}
		limit := cmp.Or(spec.SlowPeer, node.DefaultSlowPeer)
		s := w.timeouts.lastHeard[w.mailboxPeer(l)]
		hasReportGap := now.Sub(l.seen.reportedAt) > outageGap || l.seen.reportsReturned > l.seen.moved
		lacksReports := s.isLossless && hasReportGap
		if now.Sub(s.awake) > outageGap || s.returned > l.seen.moved || lacksReports {
			limit = max(limit, spec.expired()+spec.evasive()) // the network may have been down
		}
		if stuck := now.Sub(l.seen.moved); stuck > limit+tolerance {
			w.fail("slow", "%s has accepted nothing for %s but is still open", link, stuck)
		}
	}
}
