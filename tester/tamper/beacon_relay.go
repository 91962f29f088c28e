package tamper

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/zre"
)

// beaconRate is the forgery rate: one in this many beacons is modified.
const beaconRate = 4

// beaconRelay carries beacons between members. Each member has a UDP port of its own,
// where it hears only the relay, which replaces the port in a beacon by that of the
// member's proxy.
type beaconRelay struct {
	mu      sync.Mutex
	rnd     *rand.Rand // guarded by mu
	stopped bool       // guarded by mu; true if beacons pass unchanged
	members []*member  // guarded by mu
	passed  int        // guarded by mu
	changed int        // guarded by mu
}

// beaconTap listens at the port of one member. It implements beacon.Handler.
type beaconTap struct {
	relay *beaconRelay
	m     *member
}

// Changed implements beacon.Handler.
func (beaconTap) Changed([]beacon.Path, []netip.Prefix) {}

// Heard implements beacon.Handler.
func (e beaconTap) Heard(p beacon.Packet) {
	b, err := zre.ParseBeacon(p.Data)
	if err != nil || b.ID != e.m.id || b.Port == e.m.proxy.Addr().Port() {
		return // sent by the relay
	}
	if b.Port != 0 {
		e.m.proxy.To(netip.AddrPortFrom(e.m.proxy.Addr().Addr(), b.Port))
		b.Port = e.m.proxy.Addr().Port()
	}
	e.relay.spread(e.m, b)
}

// setMembers sets who gets the beacons.
func (a *beaconRelay) setMembers(members []*member) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.members = members
}

// spread sends a member's beacon to the others.
func (a *beaconRelay) spread(from *member, b zre.Beacon) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, m := range a.members {
		if m == from {
			continue
		}
		a.passed++
		data := b.Append(nil)
		if !a.stopped && a.rnd.IntN(beaconRate) == 0 {
			a.changed++
			data = a.change(b)
		}
		m.tap.Send(data)
	}
}

// change returns a forged beacon: with changed bits or missing bytes, or in the name of another member. The
// caller must hold mu.
func (a *beaconRelay) change(b zre.Beacon) []byte {
	other := a.members[a.rnd.IntN(len(a.members))]
	switch a.rnd.IntN(4) {
	case 0:
		b.ID = other.id
	case 1:
		b.Port = 0 // a leaving beacon
	case 2:
		data := b.Append(nil)
		from := a.rnd.IntN(len(data))
		return slices.Delete(data, from, min(len(data), from+1+a.rnd.IntN(8)))
	default:
		data := b.Append(nil)
		for range 1 + a.rnd.IntN(3) {
			data[a.rnd.IntN(len(data))] ^= 1 << a.rnd.IntN(8)
		}
		changed, err := zre.ParseBeacon(data)
		if err != nil {
			return data
		}
		b = changed
	}
	if b.Port != 0 { // never to a port outside the test
		b.Port = other.proxy.Addr().Port()
	}
	return b.Append(nil)
}

// stop ends the changes.
func (a *beaconRelay) stop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stopped = true
}

// counts returns the number of beacons that passed, and of those that were changed.
func (a *beaconRelay) counts() (passed, changed int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.passed, a.changed
}
