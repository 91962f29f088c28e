package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/internal/mono"
)

// All leaves learn of a new or restarted node at the same moment. In a large mesh, each of them therefore
// reacts after a random delay: to a beacon, to a hint, and to the loss of a static peer.

// maxDeferredBeacons limits the beacons that wait.
const maxDeferredBeacons = 64

// crowdBackoffFactor stretches the dial backoff, so that the first retries are spread over about a second.
const crowdBackoffFactor = 12

// deferredBeacon is a beacon that a leaf handles later.
type deferredBeacon struct {
	heard Heard
	dueAt mono.Time // the same for all beacons of one node
}

// spreadDelay returns a random delay for a dial. It is zero unless this node is one of many leaves. A
// leaf that has just started discovers nodes that the others already know, so it does not wait either.
func (e *Engine) spreadDelay(now mono.Time) time.Duration {
	window := min(leaves.Window(e.leaves.meshSize), e.cfg.Expired/2) // a hint expires
	if window == 0 || now < e.leaves.settledAt {
		return 0
	}
	return time.Duration(e.rng.Int64N(int64(window)))
}

// crowdPause returns an extra wait for a leaf whose connection to p has failed before the session began.
// The cause may be a thousand leaves that have started together, and do not know their number yet. If they
// all retried soon, their handshakes would keep evicting each other.
func (e *Engine) crowdPause(p *peer) time.Duration {
	if !e.cfg.Leaf || p.recv.helloReceived {
		return 0
	}
	window := max(leaves.Window(e.leaves.meshSize), crowdBackoffFactor*p.dial.backoff)
	return time.Duration(e.rng.Int64N(int64(min(window, leaves.MaxWindow))))
}

// scheduleHintDial is scheduleDial for a peer that a hint has announced. The peer's HELLO ends the delay.
func (e *Engine) scheduleHintDial(now mono.Time, p *peer) {
	e.scheduleDial(now.Add(e.spreadDelay(now)), p)
}

// heardOrDefer handles a beacon now or later.
func (e *Engine) heardOrDefer(now mono.Time, in *Heard, fx *Effects) {
	e.dropOutdatedBeacons(in)
	if !e.deferBeacon(now, in) {
		e.heard(now, in, fx)
	}
}

// dropOutdatedBeacons forgets the deferred beacons of a node that has left, or whose port has passed to
// another node, which they would evict. In a secure mesh, beacons cannot evict, and are not believed.
func (e *Engine) dropOutdatedBeacons(in *Heard) {
	if e.secure() {
		return
	}
	e.leaves.deferred = slices.DeleteFunc(e.leaves.deferred, func(d deferredBeacon) bool {
		if d.heard.Beacon.ID == in.Beacon.ID {
			return d.heard.Beacon.Port != in.Beacon.Port
		}
		return d.heard.From == in.From && d.heard.Beacon.Port == in.Beacon.Port
	})
}

// deferBeacon reports whether it is too early to handle a beacon, and keeps it for tickDeferredBeacons.
func (e *Engine) deferBeacon(now mono.Time, in *Heard) bool {
	if e.leaves.meshSize <= leaves.Few || !e.isNews(now, in) {
		return false
	}
	dueAt := now.Add(e.spreadDelay(now))
	for _, d := range e.leaves.deferred {
		if d.heard == *in {
			return true
		}
		if d.heard.Beacon.ID == in.Beacon.ID {
			dueAt = d.dueAt
		}
	}
	if dueAt <= now {
		return false
	}
	if len(e.leaves.deferred) == maxDeferredBeacons {
		// Forged beacons can fill the table. Real ones are repeated, so only some leaves react to each.
		return dueAt.Sub(now) > e.cfg.Interval
	}
	e.leaves.deferred = append(e.leaves.deferred, deferredBeacon{heard: *in, dueAt: dueAt})
	e.wake(dueAt)
	return true
}

// isNews reports whether a beacon may cause a dial: its node or address is new, or is back after a gap.
func (e *Engine) isNews(now mono.Time, in *Heard) bool {
	b := &in.Beacon
	if b.Port == 0 || b.Secure != e.secure() {
		return false
	}
	p := e.peers.get(b.ID)
	if p == nil {
		return true
	}
	source := p.beaconAddr(netip.AddrPortFrom(in.From.Unmap(), b.Port), b.Key)
	return source == nil || now.Sub(source.lastAt) > e.beaconTimeout()
}

// tickDeferredBeacons handles the beacons that are due, and returns when the next one is.
func (e *Engine) tickDeferredBeacons(now mono.Time, fx *Effects) mono.Time {
	next := mono.Never
	isDue := func(d deferredBeacon) bool { return d.dueAt <= now }
	for _, d := range e.leaves.deferred {
		if isDue(d) {
			e.heard(now, &d.heard, fx)
		} else {
			next = next.Min(d.dueAt)
		}
	}
	e.leaves.deferred = slices.DeleteFunc(e.leaves.deferred, isDue)
	return next
}
