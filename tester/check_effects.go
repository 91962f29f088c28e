package tester

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// checker checks every effect of one engine against the protocol rules that hold on any network. It sees the
// links as the driver does, and the engine only through its effects.
type checker struct {
	h       *host
	limits  node.Limits
	every   time.Duration // between beacons
	lastOut node.Link
	open    []node.Link // our mailboxes that have been greeted, sorted
	own     []string    // our groups, sorted
	status  byte
	stopped bool

	beaconAt  mono.Time
	disturbed bool // the process did not run when it should have
	pinged    map[zre.ID]mono.Time
	steps     int

	ins       map[node.Link]*inboundSeq // connections to our inbox
	greetedBy []zre.ID                  // peers that have ever sent us HELLO, sorted
	timeouts  timeouts
	sessions  map[zre.ID]*sessionCounts

	// These fields describe the current input.
	reads  node.Link
	pings  int    // PINGs read
	reader zre.ID // the sender, if the input is a Read
	// verdict is what the input demands. refused is the peer whose endpoint has just
	// refused a dial.
	verdict verdict
	refused zre.ID
	reports []sentReport
}

const (
	// lastCommon is the last sequence number that all implementations use.
	lastCommon = 65534
	// controlFactor is how much further control messages may fill a queue.
	controlFactor = 2
	// minBeaconInterval is the shortest time between two beacons.
	minBeaconInterval = 100 * time.Millisecond
)

func newChecker(h *host, cfg *node.Config) checker {
	w := checker{h: h, limits: cfg.Limits, every: cfg.Interval, beaconAt: -1, pinged: map[zre.ID]mono.Time{},
		ins: map[node.Link]*inboundSeq{}, timeouts: timeouts{lastHeard: map[zre.ID]silentPeer{}}}
	w.sessions = map[zre.ID]*sessionCounts{}
	w.limits.QueueMsgs = cmp.Or(w.limits.QueueMsgs, node.DefaultQueueMsgs)
	w.every = cmp.Or(w.every, node.DefaultInterval)
	w.own = slices.Concat(cfg.Groups, cfg.Contest)
	w.status = byte(len(w.own))
	slices.Sort(w.own)
	return w
}

func (w *checker) fail(rule, format string, args ...any) { w.h.World.fail(rule, w.h, format, args...) }

// beforeInput sees an input before the engine does.
func (w *checker) beforeInput(in node.Input) {
	w.pings = 0
	w.reader = zre.ID{}
	w.checkRead(in)
	w.noteInput(in)
	switch in := in.(type) {
	case *node.Read:
		switch l := w.h.links[in.Link]; {
		case l == nil || l.conn == nil:
		case in.Link.Dialled():
			w.noteReports(l, in.Msgs)
		default:
			w.reader = l.conn.fromID
			w.reads = in.Link
			for i := range in.Msgs {
				if in.Msgs[i].Kind == zre.KindPing {
					w.pings++
				}
			}
		}
	case *node.Lost:
		w.closed(in.Link)
	}
}

// checkTick checks that the engine's next deadline is in the future.
func (w *checker) checkTick(in node.Input) {
	e := w.h.engine
	if e == nil {
		return
	}
	if next := e.Next(); next <= w.h.clock() {
		w.fail("clock", "after %s at %s: Next returns %s, which isn't later", in, w.h.clock(), next)
	}
	w.checkVerdict(in, &w.h.fx)
	if in, ok := in.(*node.Read); ok {
		w.checkNothingMissing(in, &w.h.fx)
	}
	w.noteSignOfLife(in, &w.h.fx)
	w.checkOverdue(in, &w.h.fx)
}

// checkCommand checks that a refused command has no effects, and that all greeted peers
// are told about changes of our groups.
func (w *checker) checkCommand(c node.Command, err error) {
	if w.h.engine == nil {
		return
	}
	fx := &w.h.fx
	if err != nil {
		if len(fx.Sends)+len(fx.Events)+len(fx.Dials) > 0 {
			w.fail("refused", "%s failed (%v) but has effects:\n%s", c, err, fx)
		}
		if c, ok := c.(*node.WhisperTo); ok && !w.stopped && w.peerVisible(c.Peer) && !w.isReconnecting(c.Peer) && !w.mailbox(c.Peer) {
			w.fail("reachable", "%s failed (%v), but no mailbox of the visible peer is open", c, err)
		}
		return
	}
	w.countCommand(c)
	var group string
	kind := zre.KindJoin
	switch c := c.(type) {
	case *node.JoinGroup:
		group = c.Group
	case *node.LeaveGroup:
		group = c.Group
		kind = zre.KindLeave
	default:
		return
	}
	i, in := slices.BinarySearch(w.own, group)
	switch {
	case kind == zre.KindJoin && !in:
		w.own = slices.Insert(w.own, i, group)
	case kind == zre.KindLeave && in:
		w.own = slices.Delete(w.own, i, i+1)
	default:
		return
	}
	w.status++
	for _, l := range w.open {
		if !sends(fx, l, kind) {
			w.fail("groups", "%s is not announced on %s", c, l)
		}
	}
}

// sends reports whether the effects send a message of that kind on l, or close l.
func sends(fx *node.Effects, l node.Link, kind zre.Kind) bool {
	return closes(fx, l) ||
		slices.ContainsFunc(fx.Sends, func(s node.Send) bool { return s.Link == l && s.Msg.Kind == kind })
}

// checkEffects checks the effects of a call before they are performed.
func (w *checker) checkEffects(fx *node.Effects) {
	if w.h.engine == nil {
		return
	}
	for i := range fx.Dials {
		d := &fx.Dials[i]
		if !d.Link.Dialled() || d.Link <= w.lastOut || len(d.Endpoints) == 0 {
			w.fail("links", "%s: the link isn't a new outbound one, or has no endpoint", d)
		}
		if d.Peer == w.h.id || slices.ContainsFunc(d.Endpoints, func(ep zre.Endpoint) bool { return ep.Port == 0 }) {
			w.fail("links", "%s: the endpoint has port 0, or the peer is this node", d)
		}
		w.lastOut = d.Link
	}
	for i := range fx.Sends {
		if err := w.send(&fx.Sends[i]); err != nil {
			w.fail("wire", "%s: %v", &fx.Sends[i], err)
		}
	}
	w.checkResends(fx)
	for i := range fx.Events {
		w.event(&fx.Events[i])
	}
	w.checkReportCounts()
	w.checkPingOK(fx)
	for i := range fx.Closes {
		c := &fx.Closes[i]
		// The driver starts the dials of a call before it closes links.
		isNewDial := slices.ContainsFunc(fx.Dials, func(d node.Dial) bool { return d.Link == c.Link })
		if w.h.links[c.Link] == nil && !isNewDial {
			w.fail("links", "%s: the link isn't open", c)
		}
		w.closed(c.Link)
		delete(w.ins, c.Link)
	}
	for range fx.Beacons {
		w.beacon()
	}
}

func (w *checker) closed(l node.Link) {
	if i, found := slices.BinarySearch(w.open, l); found {
		w.open = slices.Delete(w.open, i, i+1)
	}
}

// event checks that an evasive peer was sent a PING, and that STOP is the last event.
func (w *checker) event(ev *node.Event) {
	switch {
	case w.stopped:
		w.fail("visible", "%s after STOP", ev)
	case ev.Kind == node.Stop:
		w.stopped = true
		w.checkGoodbye()
	case ev.Kind == node.Evasive && w.isReconnecting(ev.Peer): // there is no connection for a PING
	case ev.Kind == node.Evasive:
		at, ever := w.pinged[ev.Peer]
		if !ever || w.awakeTime().Sub(max(at, w.askedAt(ev.Peer))) > 2*w.h.spec.evasive()+2*time.Second {
			w.fail("ping", "%s, but the peer was not sent a PING", ev)
		}
	case ev.Kind == node.Enter:
		w.reassignMailbox(ev)
	case ev.Kind == node.Exit:
		delete(w.pinged, ev.Peer)
	}
	w.noteEvent(ev)
	w.countEvent(ev)
}

// reassignMailbox assigns a mailbox to the peer that enters with its endpoint, if the peer that was
// originally dialed there is gone. Only third-party implementations need this, because they do not
// identify themselves on a mailbox.
func (w *checker) reassignMailbox(enter *node.Event) {
	for _, link := range w.open {
		l := w.h.links[link]
		if l != nil && l.conn.to.engine == nil && !w.peerVisible(l.seen.peer) &&
			enter.Endpoint == fmt.Sprintf("tcp://%s:%d", l.conn.toAddr, l.conn.toPort) {
			l.seen.peer = enter.Peer
		}
	}
}

// checkGoodbye checks that a node that stops has sent GOODBYE to all peers, and leaving
// beacons.
func (w *checker) checkGoodbye() {
	for _, l := range w.open {
		if o := w.h.links[l]; o != nil && !o.seen.sentGoodbye {
			w.fail("goodbye", "STOP without GOODBYE on %s", l)
		}
	}
	if !w.h.spec.Static && !slices.ContainsFunc(w.h.fx.Beacons, func(b node.Beacon) bool { return b.Port == 0 }) {
		w.fail("goodbye", "STOP without a leaving beacon")
	}
}

// checkPingOK checks that a PING of a visible peer is answered in the same call.
func (w *checker) checkPingOK(fx *node.Effects) {
	if w.pings == 0 || w.stopped {
		return
	}
	there := w.peerVisible(w.reader) && !closes(fx, w.reads) && !exits(fx, w.reader)
	n := 0
	for i := range fx.Sends {
		if l := w.h.links[fx.Sends[i].Link]; fx.Sends[i].Msg.Kind == zre.KindPingOK && l != nil && l.conn.toID == w.reader {
			n++
		}
	}
	if info, _ := w.h.engine.Peer(w.reader); there && n < w.pings && !info.ID.IsZero() && w.mailbox(w.reader) {
		w.fail("ping", "read %d PINGs but answered %d", w.pings, n)
	}
	w.pings = 0
}

// mailbox reports whether a greeted mailbox of ours leads to id.
func (w *checker) mailbox(id zre.ID) bool {
	return slices.ContainsFunc(w.open, func(l node.Link) bool {
		o := w.h.links[l]
		return o != nil && w.mailboxPeer(o) == id
	})
}

// mailboxPeer returns the peer that a mailbox leads to. Other implementations do not name
// themselves, so it is the peer that was dialed, if the application sees that one.
func (w *checker) mailboxPeer(l *linkState) zre.ID {
	if l.conn.to.engine == nil && w.peerVisible(l.seen.peer) {
		return l.seen.peer
	}
	return l.conn.toID
}

// beacon checks that beacons come neither too often nor too rarely.
func (w *checker) beacon() {
	now := w.h.clock()
	if w.beaconAt >= 0 && !w.stopped {
		gap := now.Sub(w.beaconAt)
		if gap < minBeaconInterval {
			w.fail("beacon", "a beacon only %s after the last one", gap)
		}
		if gap > w.every && !w.disturbed {
			w.fail("beacon", "no beacon for %s", gap)
		}
	}
	w.beaconAt = now
	w.disturbed = false
}

// sentState describes what was sent through a mailbox.
type sentState struct {
	up, greeted bool
	sentGoodbye bool // GOODBYE was sent
	seq         uint16
	status      byte
	peer        zre.ID // the peer that the engine expects there
	// queued is the number of messages that the network has not accepted, and moved when it
	// last accepted one.
	queued int
	moved  mono.Time
	// ahead is the number of these messages up to and including an unanswered PING. asked is when the network
	// accepted that PING.
	ahead int
	asked mono.Time
	// lastPing is the number of queued messages up to and including the latest PING.
	lastPing int
	// reportedAt is when the last report arrived, and reportsReturned when one last ended a pause of outageGap.
	reportedAt, reportsReturned mono.Time
	// After a HELLO that resumes a session, resendsDue messages must still follow. resendsQueued is how many
	// of the queued messages are that HELLO or resent. Only they may exceed the limit of the queue.
	resendsDue, resendsQueued int
}

// send checks a message: HELLO comes first, with sequence 1, and once. Each message has
// the next number. Status and groups are ours.
func (w *checker) send(s *node.Send) error {
	l := w.h.links[s.Link]
	if l != nil && !s.Link.Dialled() {
		return w.checkReport(l, s.Msg)
	}
	if l == nil || !l.seen.up {
		return fmt.Errorf("the link is not open")
	}
	v := &l.seen
	hello := s.Msg.Kind == zre.KindHello
	isValidGreeting := hello && s.Seq == 1
	switch {
	case !v.greeted && !isValidGreeting:
		return fmt.Errorf("the first message must be HELLO with sequence 1")
	case v.greeted && hello:
		return fmt.Errorf("a second HELLO")
	case v.greeted && !isNextSeq(v.seq, s.Seq):
		return fmt.Errorf("the last sequence was %d", v.seq)
	}
	v.seq = s.Seq
	if v.queued == 0 {
		v.moved = w.awakeTime()
	}
	v.queued++
	switch s.Msg.Kind {
	case zre.KindHello:
		return w.hello(s, v)
	case zre.KindJoin, zre.KindLeave:
		v.status++
		if s.Msg.Status != v.status {
			return fmt.Errorf("expected status %d", v.status)
		}
	case zre.KindElect, zre.KindLeader:
		w.h.report.Votes++
	case zre.KindGoodbye:
		v.sentGoodbye = true
	case zre.KindPing:
		to := w.mailboxPeer(l)
		w.pinged[to] = w.awakeTime()
		v.lastPing = v.queued
		if v.ahead == 0 && v.asked <= w.timeouts.lastHeard[to].awake {
			v.ahead = v.queued
		}
	case zre.KindWhisper, zre.KindShout:
		if v.resendsDue > 0 {
			v.resendsDue--
		} else if v.queued > w.limits.QueueMsgs {
			return fmt.Errorf("%d messages are queued", v.queued)
		}
		if len(s.Msg.Content) == 0 {
			return fmt.Errorf("no content: the C implementation would read the next event as the content")
		}
	}
	return nil
}

func (w *checker) hello(s *node.Send, v *sentState) error {
	w.checkResume(s.Msg.Hello, w.h.links[s.Link])
	w.h.report.Hellos++
	w.h.greets[w.h.links[s.Link].conn.to.n]++
	w.timeouts.greeted(w.mailboxPeer(w.h.links[s.Link]), w.awakeTime())
	v.greeted = true
	v.status = s.Msg.Status
	i, _ := slices.BinarySearch(w.open, s.Link)
	w.open = slices.Insert(w.open, i, s.Link)
	if s.Msg.Status != w.status || !slices.Equal(s.Msg.Hello.Groups, w.own) {
		return fmt.Errorf("expected groups %v with status %d", w.own, w.status)
	}
	if want := fmt.Sprintf("tcp://%s:%d", w.h.links[s.Link].conn.fromAddr, w.h.port); s.Msg.Hello.Endpoint != want {
		return fmt.Errorf("expected endpoint %s", want)
	}
	return nil
}
