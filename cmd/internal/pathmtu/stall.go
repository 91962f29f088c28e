package pathmtu

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// sampleInterval is the interval at which the sockets are sampled during a transfer.
	sampleInterval = 2 * time.Second
	// retryGap is how long a host may have no stuck socket while its receiver reconnects.
	retryGap = 3 * sampleInterval
	// A host that has acknowledged nothing is probed after probeAfter. If it cannot be probed, a hole
	// is inferred after inferAfter, by which time an outage would have silenced its session.
	probeAfter = 10 * time.Second
	inferAfter = 28 * time.Second
	// maxConclusiveRTT is the longest round-trip time at which a probe lasts long enough for the
	// kernel's own black hole detection to take effect. On a longer path, a transfer may work
	// although the probe was lost.
	maxConclusiveRTT = 100 * time.Millisecond

	// LargeMessage is the size, in bytes, from which data and its headers may fill a packet.
	LargeMessage = 1000
)

// A socket is a TCP connection of this process with more unacknowledged data than a small packet holds.
type socket struct {
	local, remote netip.AddrPort
	acked         uint64 // bytes that the peer's host has acknowledged
	// isRetransmitting is true if the last segment has timed out. It is false if the sender merely
	// waits for a slow or stopped receiver to open its window.
	isRetransmitting bool
}

func (c *socket) host() netip.Addr { return plain(c.remote.Addr()) }

// A Stall detects file transfers that a hole has stopped. Files have connections of their own, so
// the session with the receiver stays healthy. The receiver reconnects after a timeout, and each
// attempt adds to content.Stats.SentBytes, so only acknowledgments count as progress here.
type Stall struct {
	watch     *Watch
	receivers func() []zyre.Peer

	sampledAt time.Time
	sample    []socket
	stuck     map[netip.Addr]*stuckHost
	shared    uint64    // content.Stats.SharedBytes
	sharedAt  time.Time // when that last changed
	busy      stuckHost // without sockets: the time in which some receiver was behind
}

// stuckHost is a host to which all backlogged connections retransmit without success.
type stuckHost struct {
	since, seenAt, probedAt time.Time
	local                   netip.Addr
}

// NewStall returns a detector for one publisher. receivers returns the peers that may receive
// files. It is used when the state of sockets does not show which of them is stuck.
func (w *Watch) NewStall(receivers func() []zyre.Peer) *Stall {
	return &Stall{watch: w, receivers: receivers, stuck: map[netip.Addr]*stuckHost{}}
}

// Check returns a hole if holes block every receiver that still lacks files. The Watch reports the
// other holes that it finds. Call Check at least once a second with the current counters. It does
// not block, and it is not safe for concurrent use.
func (s *Stall) Check(stats *content.Stats) *Hole {
	now := time.Now()
	if stats.Behind == 0 || now.Sub(s.sampledAt) < sampleInterval {
		return nil
	}
	s.sampledAt = now
	if stats.SharedBytes != s.shared {
		s.shared = stats.SharedBytes
		s.sharedAt = now
	}
	var hole *Hole
	sockets, hasSockets := s.watch.sockets()
	if hasSockets {
		s.track(now, sockets)
		hole = s.blocksSockets(now, stats.Behind)
	}
	if hole == nil && stats.SentBytes >= LargeMessage {
		hole = s.blocksReceivers(now, stats.Behind, hasSockets)
	}
	if receiversHelpEachOther := now.Sub(s.sharedAt) < probeAfter; receiversHelpEachOther {
		return nil
	}
	return hole
}

// track updates the stuck hosts with a new sample.
func (s *Stall) track(now time.Time, sockets []socket) {
	maps.DeleteFunc(s.stuck, func(_ netip.Addr, h *stuckHost) bool { return now.Sub(h.seenAt) > retryGap })
	for _, c := range sockets {
		if !c.isRetransmitting {
			continue
		}
		if s.stuck[c.host()] == nil {
			s.stuck[c.host()] = &stuckHost{since: now, probedAt: now, local: plain(c.local.Addr())}
		}
		s.stuck[c.host()].seenAt = now
	}
	acked := map[[2]netip.AddrPort]uint64{}
	for _, old := range s.sample {
		acked[[2]netip.AddrPort{old.local, old.remote}] = old.acked
	}
	for _, c := range sockets {
		if old, isKnown := acked[[2]netip.AddrPort{c.local, c.remote}]; isKnown && old != c.acked {
			delete(s.stuck, c.host())
		}
	}
	s.sample = sockets
}

// blocksSockets returns a hole if all backlogged sockets lead into one, and there is such a socket
// for each receiver that is behind.
func (s *Stall) blocksSockets(now time.Time, behind int) (hole *Hole) {
	if len(s.stuck) == 0 {
		return nil
	}
	holes := map[netip.Addr]*Hole{}
	for _, peer := range s.watch.node.Peers() {
		host := HostOf(&peer)
		if _, isDone := holes[host]; !isDone && s.stuck[host] != nil {
			holes[host] = s.explain(now, &peer, s.stuck[host])
		}
	}
	receivers := s.receivers()
	for host, h := range s.stuck {
		if _, isDone := holes[host]; !isDone {
			holes[host] = s.explainUnlisted(now, receivers, h)
		}
	}
	if len(s.sample) < behind {
		return nil
	}
	for _, c := range s.sample {
		if hole = holes[c.host()]; hole == nil || !c.isRetransmitting {
			return nil
		}
	}
	return hole
}

// explain returns the hole toward a peer on a stuck host, or nil if none is known yet.
func (s *Stall) explain(now time.Time, peer *zyre.Peer, h *stuckHost) *Hole {
	w := s.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	p := w.paths[peer.ID]
	if p == nil || now.Sub(h.since) < probeAfter {
		return nil
	}
	p.peer = *peer
	// A peer behind a firewall or NAT cannot be probed. If its session has exchanged heartbeats
	// during the whole stall, small packets pass nevertheless.
	isAnswering := peer.State == zyre.Ready && p.suspectedAt.Before(h.since) && now.Sub(peer.LastSeen) < probeAfter
	isUnprobeable := h.probedAt.After(h.since) && p.verdict == Unknown && p.measurement == nil
	switch {
	case p.hasHole():
	case now.Sub(h.since) >= inferAfter && isAnswering && isUnprobeable:
		p.interfaceName, _ = interfaceOf(h.local)
		w.found(p, p.inferred(false))
	case now.Sub(h.probedAt) >= probeAfter:
		h.probedAt = now
		w.measure(p)
		return nil
	default:
		return nil
	}
	return p.hole
}

// explainUnlisted is like explain, for an address that is not in any peer's endpoint. A receiver may
// connect over IPv4 although this node has dialed it over IPv6. Any receiver may own the address, so
// explainUnlisted probes them all, and returns a hole only if each has one.
func (s *Stall) explainUnlisted(now time.Time, receivers []zyre.Peer, h *stuckHost) *Hole {
	if now.Sub(h.since) < probeAfter {
		return nil
	}
	if len(s.stuck) < len(receivers) {
		return nil // One lost device must not cause probes of a whole fleet.
	}
	if now.Sub(h.probedAt) >= probeAfter {
		h.probedAt = now
		s.watch.measureAll(receivers)
	}
	return s.holeOfAll(receivers)
}

// blocksReceivers returns a hole if the paths to all receivers have one. Without the state of
// sockets, a stall looks like a slow transfer, so it probes during any long transfer. With
// that state, it does so only for relayed receivers, whose stuck socket may be on the relay.
func (s *Stall) blocksReceivers(now time.Time, behind int, hasSockets bool) *Hole {
	if now.Sub(s.busy.seenAt) > retryGap {
		s.busy.since = now
	}
	s.busy.seenAt = now
	if now.Sub(s.busy.since) < probeAfter {
		return nil
	}
	peers := s.receivers()
	all := len(peers)
	if hasSockets {
		peers = slices.DeleteFunc(peers, func(peer zyre.Peer) bool { return peer.Path != "relay" })
	}
	if now.Sub(s.busy.probedAt) >= holeLifetime {
		s.busy.probedAt = now
		s.watch.measureAll(peers)
	}
	if len(peers) < max(all, behind) {
		return nil
	}
	return s.holeOfAll(peers)
}

// holeOfAll returns the hole of one of the peers if all of them are known to have one.
func (s *Stall) holeOfAll(peers []zyre.Peer) (hole *Hole) {
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	for _, peer := range peers {
		p := s.watch.paths[peer.ID]
		if p == nil || !p.hasHole() || peer.RTT > maxConclusiveRTT {
			return nil
		}
		hole = p.hole
	}
	return hole
}
