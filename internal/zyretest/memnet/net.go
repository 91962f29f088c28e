// Package memnet is one IPv4 subnet in memory, with streams, datagrams and faults. Hosts can have a
// link-local IPv6 address too. It waits only for timers and conditions, so it works under testing/synctest.
//
// A Net has Hosts, a Host runs one Process at a time, and a Process owns sockets. One mutex
// guards all of them. Exported methods lock it, and unexported ones require it to be held.
package memnet

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// A Net is the subnet 10.0.0.0/16.
type Net struct {
	mu    sync.Mutex
	seed  uint64
	hosts []*Host
	paths map[route]*path // only those with a fault
	sides [][]*Host       // the hosts on one side of each partition, for hosts that are added later
	loss  Loss

	renumbered int // addresses that Renumber has assigned

	agenda agenda
	trace  func(line string) // may be nil
	watch  func(Delivery)    // may be nil
}

// New returns a subnet without hosts. seed decides its delays and losses.
func New(seed uint64) *Net { return &Net{seed: seed, paths: map[route]*path{}, agenda: agenda{}} }

// A Host is a simulated machine.
type Host struct {
	net      *Net
	index    int
	name     string
	addr     netip.Addr
	off      bool
	blocking bool // drops incoming connection requests
	isolated bool // exchanges no packets with other isolated hosts
	process  *Process
	conns    []*conn // also those that are closed and still send
	lastPort uint16
	dials    map[netip.AddrPort]int // connections so far, by destination

	formerAddrs []netip.Addr // given up by Renumber; packets to them are dropped
	linkLocal   netip.Addr   // invalid without AddLinkLocal
}

// Net returns the subnet of the host.
func (h *Host) Net() *Net { return h.net }

// Add adds a host, which other hosts can dial by its name.
func (n *Net) Add(name string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	i := len(n.hosts)
	h := &Host{
		net: n, index: i, name: name,
		addr:    netip.AddrFrom4([4]byte{10, 0, byte(i / 250), byte(i%250 + 1)}),
		process: &Process{ended: true},
		dials:   map[netip.AddrPort]int{},
	}
	n.hosts = append(n.hosts, h)
	for _, side := range n.sides {
		n.separate(side, h)
	}
	return h
}

// Partition drops all packets between side and the other hosts.
func (n *Net) Partition(side []*Host) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sides = append(n.sides, slices.Clone(side))
	for _, other := range n.hosts {
		if !slices.Contains(side, other) {
			n.separate(side, other)
		}
	}
}

func (n *Net) separate(side []*Host, other *Host) {
	for _, h := range side {
		n.cut(h, other)
		n.cut(other, h)
	}
}

// Cut drops the packets from one host to another.
func (n *Net) Cut(from, to *Host) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut(from, to)
}

func (n *Net) cut(from, to *Host) {
	n.faultyPath(from, to).cut = true
	from.probeUnreachable()
}

// probeUnreachable starts keep-alives on the connections whose packets the network now drops.
func (h *Host) probeUnreachable() {
	for _, c := range h.conns {
		if h.cutOff(c.peer.host) {
			c.keepAlive()
			c.peer.keepAlive()
		}
	}
}

// BlockIncoming sets whether the host silently drops connection requests from other hosts.
func (h *Host) BlockIncoming(block bool) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	h.blocking = block
}

// Isolate sets whether the host drops all packets to and from other isolated hosts.
func (h *Host) Isolate(isolated bool) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	h.isolated = isolated
	h.probeUnreachable()
}

// SetLink sets the quality of the packets from one host to another.
func (n *Net) SetLink(from, to *Host, l Link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.faultyPath(from, to).Link = l
}

// Heal undoes Partition, Cut and SetLink.
func (n *Net) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.paths)
	n.sides = nil
}

// Reset breaks the connections between two hosts, and drops the data in flight.
func (n *Net) Reset(a, b *Host) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range a.conns {
		if c.peer.host == b {
			c.reset()
			c.peer.reset()
		}
	}
}

// ResetDialed is like Reset, but breaks only the connections that one host has dialed to the other.
func (n *Net) ResetDialed(from, to *Host) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range from.conns {
		if c.peer.host == to && !c.accepted {
			c.reset()
			c.peer.reset()
		}
	}
}

// ResetOne is like Reset, but breaks only one of the connections, which the seed chooses. It reports whether
// there was one.
func (n *Net) ResetOne(a, b *Host) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	open := slices.DeleteFunc(slices.Clone(a.conns), func(c *conn) bool { return c.peer.host != b || c.broken || c.closed })
	if len(open) == 0 {
		return false
	}
	c := open[int(n.draw(a.index, b.index)*float64(len(open)))]
	c.reset()
	c.peer.reset()
	return true
}

// draw returns a number in [0, 1). It depends on the seed, the keys and the time, but not on
// earlier draws, so the order of goroutines does not change it. The hash is SplitMix64.
func (n *Net) draw(keys ...int) float64 {
	const golden = 0x9e3779b97f4a7c15
	x := n.seed*golden ^ uint64(time.Now().UnixNano())
	for _, k := range keys {
		x += uint64(k) + golden
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		x ^= x >> 31
	}
	return float64(x>>11) / (1 << 53)
}
