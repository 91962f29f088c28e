package lookup

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/leaves"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// slowDial is how long a secure dial may take if the round-trip time is 1 s. The first dial to a
	// host needs another round trip, for ARP.
	slowDial = (dialTrips + 1) * time.Second
	// slowPlainDial is slowDial without encryption: just over four round trips, including ARP. The margin is
	// small, because the doctor waits this long for a dial that a firewall drops, and must end within 5 s.
	slowPlainDial = 4200 * time.Millisecond
	// dialTrips is the number of round trips of a secure dial, rounded up.
	dialTrips = 5
	// retransmitTime is enough time for a lost SYN or beacon to be sent again.
	retransmitTime = 1200 * time.Millisecond
	// detourTime and detourTrips limit the wait for a reverse or relayed connection, which starts
	// only after the direct dial has had its head start.
	detourTime  = 2500 * time.Millisecond
	detourTrips = 15
	// wirelessRTT is the round-trip time above which a network is assumed to be wireless, and to lose
	// beacons.
	wirelessRTT = 2 * time.Millisecond
	// maxOvertime limits how long pending connections extend a wait.
	maxOvertime = 10 * time.Second
	// connectPollInterval is how often pending connections are checked, as they cause no events.
	connectPollInterval = 50 * time.Millisecond
)

// Overtime returns how long pending connections may extend a wait. A short wait stays short.
func Overtime(wait time.Duration) time.Duration { return 3 * min(wait, maxOvertime/3) }

// discoveryLeft returns how much of the overtime of a node's initial discovery is left. All steps of a
// command share it, so that nodes that keep appearing cannot extend each step.
func discoveryLeft(r *zyre.Report, wait time.Duration) time.Duration {
	return min(wait-r.Uptime, 0) + overtimeFor(r, wait)
}

// overtimeFor returns Overtime, extended for the round trips of a slow link. Until a peer has entered,
// any link may be slow. A wait that is shorter than such a round trip is not extended.
func overtimeFor(r *zyre.Report, wait time.Duration) time.Duration {
	hasEntered := func(p zyre.PeerReport) bool { return p.Path != "" }
	switch {
	case wait < distantRTT:
		return Overtime(wait)
	case !slices.ContainsFunc(r.Peers, hasEntered):
		return max(Overtime(wait), leaves.ConnectTime(distantRTT))
	}
	return max(Overtime(wait), leaves.ConnectTime(LongestRTT(r)))
}

// AwaitConnections extends a wait while the node is connecting to a peer that it has discovered. It
// does not wait for a dial that has failed, or that is too slow for a round trip of 1 s.
func AwaitConnections(ctx context.Context, node *zyre.Node, wait time.Duration, isSecure bool) {
	dialTimeout := slowDial
	if !isSecure {
		dialTimeout = slowPlainDial
	}
	prolong(ctx, node, wait, never, func(r *zyre.Report) bool {
		return discoveryLeft(r, wait) > 0 && isConnecting(r, dialTimeout)
	})
	warnOfMissingLeaves(node)
}

// AwaitFirst waits until isHere returns true, for at most wait plus the time that pending
// connections need. It only returns an error if the node has closed.
func AwaitFirst(ctx context.Context, node *zyre.Node, wait time.Duration, isHere func() bool) error {
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	isHereOrPause := func() bool {
		if isHere() {
			return true
		}
		// Otherwise, isHere would scan all leaves for each one that arrives.
		_ = clock.Sleep(waiting, ScanInterval(hooks.Of(node).Leaves().Connected)) // WaitFor reports the error.
		return false
	}
	if err := node.WaitFor(waiting, isHereOrPause); err == nil || waiting.Err() == nil {
		return err
	}
	prolong(ctx, node, wait, isHere, func(r *zyre.Report) bool { return isConnecting(r, slowDial) })
	return nil
}

// AwaitOthers waits for peers that packet loss has delayed during the node's initial discovery. On a fast
// network without pending connections, it returns immediately.
func AwaitOthers(ctx context.Context, node *zyre.Node, wait time.Duration) {
	prolong(ctx, node, wait, never, func(r *zyre.Report) bool {
		trip := LongestRTT(r)
		beaconsMayBeLost := trip >= wirelessRTT && r.Uptime < min(wait, retransmitTime)
		mayGetMore := beaconsMayBeLost || isConnecting(r, retransmitTime+dialTrips*trip)
		return mayGetMore && discoveryLeft(r, wait) > 0
	})
}

// AwaitIntroduced is like AwaitOthers, but also waits for the peers that a relay introduces a moment
// after it has entered.
func AwaitIntroduced(ctx context.Context, node *zyre.Node, wait time.Duration) {
	AwaitOthers(ctx, node, wait)
	if clock.Sleep(ctx, min(wait, QuietTime)) == nil {
		AwaitOthers(ctx, node, wait)
		warnOfMissingLeaves(node)
	}
}

// LongestRTT returns the longest round trip to a peer that is not reached over loopback.
func LongestRTT(r *zyre.Report) time.Duration {
	var longest time.Duration
	for _, p := range r.Peers {
		endpoint, _ := zre.ParseEndpoint(p.Endpoint) // without an endpoint, there is no address
		if addr, _ := endpoint.Addr(); !addr.IsLoopback() {
			longest = max(longest, p.RTT)
		}
	}
	return longest
}

// prolong waits while busy returns true, for at most overtimeFor. Unless wait is zero, it also waits
// for leaves. It returns early once isHere returns true.
func prolong(ctx context.Context, node *zyre.Node, wait time.Duration, isHere func() bool, busy func(*zyre.Report) bool) {
	if wait <= 0 {
		return
	}
	AwaitLeaves(ctx, node, isHere)
	for began := time.Now(); !isHere(); {
		report := node.Diagnose()
		left := overtimeFor(&report, wait) - time.Since(began)
		if left <= 0 || !busy(&report) || clock.Sleep(ctx, min(left, pollInterval(len(report.Peers)))) != nil {
			break
		}
	}
	AwaitLeaves(ctx, node, isHere) // a peer that has just connected may have announced some
}

// never is the argument of prolong for a caller that waits for all peers.
func never() bool { return false }

// mayTakeDetour reports whether a peer may still enter over a reverse or relayed connection. A
// failed direct dial does not rule that out.
func mayTakeDetour(p *zyre.PeerReport, uptime, limit time.Duration) bool {
	hasEntered := p.Path != ""
	if hasEntered || p.State == "REFUSED" {
		return false
	}
	hasOneDirection := p.Reached || p.ReachesUs
	mayBeIntroduced := len(p.Hinted) > 0 || len(p.Heard) == 0 // a relay may know no address for it
	isDialing := p.Dialling > 0 && p.Dialling < limit
	if hasOneDirection {
		return uptime < limit || isDialing
	}
	return mayBeIntroduced && isDialing
}

// isConnecting reports whether a peer is likely to enter soon.
func isConnecting(r *zyre.Report, timeout time.Duration) bool {
	dialing := func(d zyre.DialReport) bool { return d.Error == "" && d.Dialling > 0 && d.Dialling < timeout }
	detour := detourTime + detourTrips*LongestRTT(r)
	for _, p := range r.Peers {
		hasOneDirection := p.Reached || p.ReachesUs
		isHalfConnected := p.State == "WAITING" && hasOneDirection
		isProbed := p.Path != "" // It has entered, so a dial is only probing for a better path.
		isDialed := !isProbed && dialing(p.DialReport)
		if isHalfConnected || isDialed || mayTakeDetour(&p, r.Uptime, detour) {
			return true
		}
	}
	for _, s := range r.Static {
		isRecentlyGreeted := s.Greeted && r.Uptime < 2*timeout
		if isRecentlyGreeted || dialing(s.DialReport) {
			return true
		}
	}
	// A hub lists its peers one round trip after the dial.
	awaitsHub := slices.ContainsFunc(r.Hubs, func(h zyre.HubReport) bool { return !h.Own && h.Error == "" })
	return awaitsHub && len(r.Peers) == 0 && r.Uptime < timeout
}
