package pathmtu

import (
	"context"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Verdict describes what a path does with a packet.
type Verdict int

// The verdicts.
const (
	Unknown Verdict = iota // the peer cannot be dialed, does not run, or answers unreliably
	Passes
	Drops
)

// commonMTUs are the sizes that an estimate tries: those of tunnels, PPPoE, cloud networks and
// Ethernet. The first is the size that every IPv4 host must accept.
var commonMTUs = []int{576, 1000, 1200, 1280, 1340, 1360, 1380, 1400, 1420, 1440, 1450, 1460, 1480, 1492, 1500}

const (
	// largeProbes is how many full-sized probes must all be lost. TCP retransmits each of them, so
	// random loss does not explain that.
	largeProbes = 3
	// relayedSize is the size of a probe through a relay, which may forward it in several writes.
	// One of them still fills a packet, but the size that passes remains unknown.
	relayedSize = 4000
	// minStepTimeout is added to the timeout of a step of the estimate. It allows for one
	// retransmission on a LAN.
	minStepTimeout = 500 * time.Millisecond
)

// A Result is the outcome of Measure.
type Result struct {
	Verdict   Verdict
	Interface string // the local interface toward the peer; empty if unknown
	Hole      *Hole  // nil unless Verdict is Drops

	// isLibzmq is true if the peer greets in stages, as libzmq does. It answers probes on a thread
	// of its own, so they pass even if its application hangs.
	isLibzmq bool
}

// Measure tests whether full-sized packets reach peer. A healthy path costs one connection and
// three round trips, and a hole about 5 s on a LAN. Measure cannot test packets from the peer.
func Measure(ctx context.Context, node *zyre.Node, peer *zyre.Peer) Result {
	endpoint, err := zre.ParseEndpoint(peer.Endpoint)
	if err != nil {
		return Result{}
	}
	address := net.JoinHostPort(endpoint.Host, strconv.Itoa(int(endpoint.Port)))
	p := newProber(node, peer, address)
	first, err := p.open(ctx)
	if err != nil {
		return Result{}
	}
	name, mtu := interfaceOf(first.local())
	size := min(max(mtu, commonMTUs[0]), maxPacket)
	isRelayed := peer.Path == "relay"
	if isRelayed {
		size = relayedSize
	}
	verdict, passes := p.measure(ctx, first, size)
	result := Result{Verdict: verdict, Interface: name, isLibzmq: first.greeted < greetingSize}
	if verdict == Drops {
		result.Hole = &Hole{Peer: peer.ID, Name: peer.Name, Host: HostOf(peer), Interface: name, Relayed: isRelayed}
		if !isRelayed {
			result.Hole.Passes = passes
			result.Hole.Dropped = size
		}
	}
	return result
}

// HostOf returns the IP address of a peer's endpoint, or the zero Addr if it has none.
func HostOf(peer *zyre.Peer) netip.Addr {
	endpoint, _ := zre.ParseEndpoint(peer.Endpoint) // the zero Endpoint has no address
	addr, _ := endpoint.Addr()
	return plain(addr)
}

// measure tests packets of size bytes, beginning with the probe first. It reports Drops, and the
// size that passes, only if small packets make round trips both while the large ones are missing
// and afterward. An outage, a frozen peer or a long queue delays them all, and is Unknown.
func (p *prober) measure(ctx context.Context, first *probe, size int) (_ Verdict, passes int) {
	var probes sync.WaitGroup
	defer probes.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer first.reset()
	step := min(minStepTimeout+2*first.took, probeTimeout)

	large := make(chan Verdict, largeProbes)
	probes.Go(func() { large <- first.send(size, probeTimeout) })
	select {
	case verdict := <-large:
		if verdict != Drops {
			return verdict, 0
		}
		large <- verdict
	case <-time.After(step):
	}
	for range largeProbes - 1 {
		probes.Go(func() { large <- p.try(ctx, size, probeTimeout) })
	}
	estimate := make(chan int, 1)
	probes.Go(func() { estimate <- p.largestPassing(ctx, size, step) })
	for range largeProbes {
		if verdict := <-large; verdict != Drops {
			return verdict, 0
		}
	}
	// If a small packet needs much of the timeout, the large ones may merely be late.
	if p.try(ctx, commonMTUs[0], min(step, probeTimeout/2)) != Passes {
		return Unknown, 0
	}
	if passes = <-estimate; passes == 0 {
		return Unknown, 0
	}
	return Drops, passes
}

// largestPassing returns the largest common MTU below limit whose probe arrives, or 0. It searches
// by bisection, because each probe costs three round trips or a timeout.
func (p *prober) largestPassing(ctx context.Context, limit int, timeout time.Duration) (passes int) {
	sizes := commonMTUs
	for len(sizes) > 0 {
		middle := len(sizes) / 2
		if sizes[middle] < limit && p.try(ctx, sizes[middle], timeout) == Passes {
			passes = sizes[middle]
			sizes = sizes[middle+1:]
		} else {
			sizes = sizes[:middle]
		}
	}
	return passes
}
