//go:build long

package lossy

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// A setting arranges the stations of a trial before their nodes start, and schedules its faults. None of
// them is a reason for an EXIT.
type setting struct {
	name    string
	least   int // number of stations
	arrange func(tr *trial)
}

var topologies = []setting{
	{"direct", 2, func(*trial) {}},
	{"firewall", 2, firewall},
	{"firewallOpens", 2, firewallOpens},
	{"relay", 3, relay},
	{"relayThenDirect", 3, relayThenDirect},
	{"leaves", 2, leaves},
	{"staticPeers", 2, staticPeers},
}

var settings = slices.Concat(topologies, []setting{
	{"resets", 2, resets},
	{"resetsOfOneConnection", 2, resetsOfOneConnection},
	{"resetsAroundEnter", 2, resetsAroundEnter},
	{"newAddress", 2, newAddress},
	{"fades", 2, fades},
	{"mixed", 3, mixed},
})

// firewall makes a accept no connections.
func firewall(tr *trial) { tr.stations[0].host.BlockIncoming(true) }

func firewallOpens(tr *trial) {
	firewall(tr)
	tr.after(upTo(tr.rng, lossyFor/2), func() {
		tr.note("the firewall of a opens")
		tr.stations[0].host.BlockIncoming(false)
	})
}

// relay separates a from b, and makes the other stations relays.
func relay(tr *trial) {
	tr.stations[0].host.Isolate(true)
	tr.stations[1].host.Isolate(true)
	for _, s := range tr.stations[2:] {
		s.cfg.Relay = true
	}
}

func relayThenDirect(tr *trial) {
	relay(tr)
	tr.after(upTo(tr.rng, lossyFor/2), func() {
		tr.note("a and b can reach each other")
		tr.stations[0].host.Isolate(false)
	})
}

// leaves makes the second half of the stations leaves.
func leaves(tr *trial) {
	for _, s := range tr.stations[len(tr.stations)/2:] {
		s.cfg.Leaf = true
	}
}

// staticPeers replaces beacons with Config.Peers. Either one station of each pair lists the other, or both do.
func staticPeers(tr *trial) {
	isMutual := tr.rng.IntN(2) == 0
	for i, s := range tr.stations {
		s.cfg.BeaconPort = -1
		for k, other := range tr.stations {
			if k < i || (k > i && isMutual) {
				s.cfg.Peers = append(s.cfg.Peers, other.endpoint())
			}
		}
	}
}

func (s *station) endpoint() string {
	endpoint := "tcp://" + s.process.Addrs()[0].Addr().String() + ":" + inboxPort
	if s.cfg.Security != nil {
		endpoint += "|" + s.cfg.Security.Cert.PublicKey().String()
	}
	return endpoint
}

func resets(tr *trial)                { tr.resetAtRandom(tr.resetAll) }
func resetsOfOneConnection(tr *trial) { tr.resetAtRandom(tr.resetOne) }

// resetAtRandom schedules up to four resets. Half of them are in the first seconds, while the nodes connect.
func (tr *trial) resetAtRandom(reset func(a, b *station)) {
	for range 1 + tr.rng.IntN(4) {
		pair := tr.rng.Perm(len(tr.stations))
		at := upTo(tr.rng, pick(tr.rng, 3*time.Second, lossyFor))
		tr.after(at, func() { reset(tr.stations[pair[0]], tr.stations[pair[1]]) })
	}
}

// resetsAroundEnter resets the connections of each pair just after its first ENTER, when the other node may not
// have reported its own yet.
func resetsAroundEnter(tr *trial) {
	for i, a := range tr.stations {
		for _, b := range tr.stations[:i] {
			reset := pick(tr.rng, tr.resetAll, tr.resetOne)
			delay := 1 + upTo(tr.rng, pick(tr.rng, tr.latency, 4*tr.latency, time.Second))
			tr.onFirstEnter(a, b, func() { time.AfterFunc(delay, func() { reset(a, b) }) })
		}
	}
}

func (tr *trial) resetAll(a, b *station) {
	tr.note("the connections between %s and %s are reset", a.name, b.name)
	tr.net.Reset(a.host, b.host)
}

// newAddress gives one host a new IPv4 address.
func newAddress(tr *trial) {
	s := pick(tr.rng, tr.stations...)
	tr.after(upTo(tr.rng, lossyFor*3/4), func() {
		s.process.Renumber()
		tr.note("%s gets the address %v", s.name, s.process.Addrs()[0].Addr())
	})
}

// fades interrupts the radio link of a, which is behind a firewall, for a few seconds at a time. With IPv6, its
// mailbox then changes addresses while reverse connections are being opened.
func fades(tr *trial) {
	firewall(tr)
	for at := upTo(tr.rng, 5*time.Second); at < lossyFor/2; at += upTo(tr.rng, 2*time.Second) {
		tr.after(at, func() {
			tr.note("the link of a fades")
			tr.net.Partition([]*memnet.Host{tr.stations[0].host})
		})
		at += 1 + upTo(tr.rng, 5*time.Second)
		tr.after(at, func() {
			tr.note("the link of a recovers")
			tr.net.Heal()
			tr.setLatency()
		})
	}
}

// mixed combines one topology with one or two kinds of faults.
func mixed(tr *trial) {
	topology := pick(tr.rng, topologies...)
	tr.note("topology %s", topology.name)
	topology.arrange(tr)
	faults := []func(*trial){resets, resetsOfOneConnection, resetsAroundEnter}
	if len(tr.stations[1].cfg.Peers) == 0 { // Config.Peers would still list the old address
		faults = append(faults, newAddress)
	}
	for _, i := range tr.rng.Perm(len(faults))[:1+tr.rng.IntN(2)] {
		faults[i](tr)
	}
}
