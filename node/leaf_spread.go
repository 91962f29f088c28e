package node

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
)

// All leaves learn of a new or restarted node at the same moment. In a large mesh, each of them therefore
// reacts after a random delay: to a beacon, to a hint, and to the loss of a static peer.

// maxDeferredBeacons limits the beacons that wait.
const maxDeferredBeacons = 64

// crowdBackoffFactor stretches the dial backoff, so that the first retries are spread over about a second.
const crowdBackoffFactor = 12

// ipv6Delay is how long a leaf with slow beacons holds a new node's IPv6 beacon, so that it dials the address of
// the IPv4 beacon if there is one. Every packet of the session is then 20 bytes shorter.
const ipv6Delay = 20 * time.Millisecond

// deferredBeacon is a beacon that a leaf handles later.
type deferredBeacon struct {
	heard Heard
	dueAt mono.Time // the same for all beacons of one node
}

// spreadDelay returns a random delay for a dial. It is zero unless this node is one of many leaves. A
// leaf that has just started discovers nodes that the others already know, so it does not wait either.
func (l *leafState) spreadDelay(now mono.Time) time.Duration {
	window := min(leaves.Window(l.meshSize), l.cfg.Expired/2) // a hint expires
	if window == 0 || now < l.answeredAt {
		return 0
	}
	return time.Duration(l.rng.Int64N(int64(window)))
}

// crowdPause returns an extra wait for a leaf whose connection to p has failed before the session began.
// The cause may be a thousand leaves that have started together, and do not know their number yet. If they
// all retried soon, their handshakes would keep evicting each other.
func (l *leafState) crowdPause(p *peer) time.Duration {
	if !l.cfg.Leaf || p.recv.helloReceived {
		return 0
	}
	window := max(leaves.Window(l.meshSize), crowdBackoffFactor*p.dial.backoff)
	return time.Duration(l.rng.Int64N(int64(min(window, leaves.MaxWindow))))
}

// dropOutdatedBeacons forgets the deferred beacons of a node that has left, or whose port has passed to
// another node, which they would evict. In a secure mesh, beacons cannot evict, and are not believed.
func (l *leafState) dropOutdatedBeacons(in *Heard) {
	if l.cfg.secure() {
		return
	}
	l.deferred = slices.DeleteFunc(l.deferred, func(d deferredBeacon) bool {
		if d.heard.Beacon.ID == in.Beacon.ID {
			return d.heard.Beacon.Port != in.Beacon.Port
		}
		return d.heard.From == in.From && d.heard.Beacon.Port == in.Beacon.Port
	})
}

// deferBeacon reports whether it is too early to handle a beacon of p, which is nil for an unknown node. It
// may keep the beacon, and then returns when takeDueBeacons needs a call. Otherwise wakeAt is mono.Never.
func (l *leafState) deferBeacon(now mono.Time, in *Heard, p *peer) (isDeferred bool, wakeAt mono.Time) {
	l.dropOutdatedBeacons(in)
	prefersIPv4 := l.cfg.Leaf && l.cfg.hasSlowBeacons() && p == nil
	isIPv6 := in.From.Unmap().Is6()
	mayWait := l.meshSize > leaves.Few || prefersIPv4 && isIPv6
	if !mayWait || !l.isNews(now, in, p) {
		return false, mono.Never
	}
	dueAt := now.Add(l.spreadDelay(now))
	place := len(l.deferred)
	switch {
	case prefersIPv4 && isIPv6:
		dueAt = dueAt.Add(ipv6Delay)
	case prefersIPv4:
		place = 0
	}
	for _, d := range l.deferred {
		if d.heard.Beacon == in.Beacon && d.heard.From == in.From {
			return true, mono.Never
		}
		if d.heard.Beacon.ID == in.Beacon.ID {
			dueAt = d.dueAt
		}
	}
	if dueAt <= now {
		return false, mono.Never
	}
	if len(l.deferred) == maxDeferredBeacons {
		// Forged beacons can fill the table. Real ones are repeated, so only some leaves react to each.
		return dueAt.Sub(now) > l.cfg.Interval, mono.Never
	}
	l.deferred = order.Insert(l.deferred, place, deferredBeacon{heard: *in, dueAt: dueAt})
	return true, dueAt
}

// isNews reports whether a beacon may cause a dial: its node or address is new, or is back after a gap.
func (l *leafState) isNews(now mono.Time, in *Heard, p *peer) bool {
	b := &in.Beacon
	if b.Port == 0 || b.Secure != l.cfg.secure() {
		return false
	}
	if p == nil {
		return true
	}
	source := p.addrs.beaconAddr(netip.AddrPortFrom(in.From.Unmap(), b.Port), b.Key)
	return source == nil || now.Sub(source.lastAt) > l.cfg.beaconTimeout()
}

// takeDueBeacons removes and returns the deferred beacons that are due, and returns when the next one is.
func (l *leafState) takeDueBeacons(now mono.Time) (due []Heard, next mono.Time) {
	next = mono.Never
	l.deferred = slices.DeleteFunc(l.deferred, func(d deferredBeacon) bool {
		if now < d.dueAt {
			next = next.Min(d.dueAt)
			return false
		}
		due = append(due, d.heard)
		return true
	})
	return due, next
}
