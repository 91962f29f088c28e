package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

// shiftDeadlines moves every timestamp in the engine forward by late, the time during which this
// process did not run, so that a stall is not mistaken for silent peers. Timestamps are compared
// with each other as well as with the clock, so they all move together. Only our beacon stays due,
// because peers may have expired this node.
func (e *Engine) shiftDeadlines(late time.Duration) {
	for _, p := range e.peers.sorted {
		p.shift(late)
	}
	for i := range e.awaitingHello {
		shift(late, &e.awaitingHello[i].deadline)
	}
	for _, s := range e.statics {
		shift(late, &s.dialAt, &s.greetedAt)
		s.box.shift(late)
	}
	for _, el := range e.elections.sorted {
		shift(late, &el.since, &el.nextLeaderAt, &el.wave.timeoutAt)
	}
	e.slow.shift(late)
	shift(late, &e.noHintRoomUntil, &e.hintsCountedAt, &e.ownIDHeard.since, &e.ownIDHeard.last, &e.ownIDDialAt, &e.flush.since, &e.reintroduceAt)
}

func (s slowPeers) shift(late time.Duration) {
	for _, p := range s { // in any order
		shift(late, &p.until)
	}
}

func (p *peer) shift(late time.Duration) {
	p.addrs.shift(late)
	p.live.shift(late)
	p.due.shift(late)
	p.box.shift(late)
	p.newBox.shift(late)
	shift(late, &p.path.reverse.offeredAt)
	if x := p.path.extra; x != nil {
		x.handover.next.shift(late)
		shift(late, &x.handover.at)
	}
	shift(late, &p.dial.last, &p.dial.at, &p.hello.last, &p.recv.lostAt, &p.link.receivingAt, &p.link.ackedAt, &p.link.reportedAt)
}

func (a *addresses) shift(late time.Duration) {
	for i := range a.beacons {
		shift(late, &a.beacons[i].last, &a.beacons[i].since)
	}
	for i := range a.hints {
		shift(late, &a.hints[i].at)
	}
}

func (l *liveness) shift(late time.Duration) {
	shift(late, &l.lastHeard, &l.lastBeacon, &l.keepAliveAt, &l.firstPingAt, &l.lastPingAt, &l.allAnsweredAt, &l.mailboxSuspectAt)
}

func (d *deadlines) shift(late time.Duration) {
	shift(late, &d.leave, &d.reconnect, &d.reportedGoneAt, &d.goneCheck, &d.check)
}

// shift does nothing without a mailbox.
func (b *mailbox) shift(late time.Duration) {
	if b != nil {
		shift(late, &b.since, &b.progressAt, &b.queuedAt, &b.askedAt, &b.fullAt, &b.bulkAt, &b.confirmedAt, &b.readingAt, &b.outageExtendedAt, &b.futile.since)
		shift(late, &b.credit.refusedAt, &b.credit.shoutDeadline)
		if b.window != nil {
			shift(late, &b.window.probedAt)
		}
	}
}

func shift(late time.Duration, times ...*mono.Time) {
	for _, t := range times {
		*t = t.Add(late)
	}
}
