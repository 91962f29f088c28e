package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zyre"
)

// Beacons have no sequence number, and do not announce their interval. A missed one shows only as a gap
// that is a multiple of the sender's usual gap. Wherever a gap has another possible explanation, it is not
// counted, so the estimate errs on the low side.

const (
	// minSteadyGap is the shortest interval that is evaluated. Beacons that are closer together may
	// be a burst, copies to another broadcast address, or a backlog after a delay.
	minSteadyGap = 400 * time.Millisecond
	// burstGapPerPeer raises that limit in a large mesh, where nodes space their bursts by 3 ms per peer.
	burstGapPerPeer = 4 * time.Millisecond
	// gapTolerance is the fraction by which a gap may differ from the interval. Senders shorten theirs
	// by up to an eighth.
	gapTolerance = 0.15
	// minSteadyGaps is how many gaps must agree on an interval other than the default.
	minSteadyGaps = 3
	// usualGap is the average gap between beacons at the default interval.
	usualGap = 950 * time.Millisecond

	// Fewer losses than these are not reported. One gap may be a pause of its sender, and the report of
	// a duplicate segment may still be in flight.
	minBeaconHoles  = 2
	minLostSegments = 3
	// minLossPercent is the lowest loss rate that is reported.
	minLossPercent = 2
)

// beaconSource identifies one series of beacons.
type beaconSource struct {
	id    zyre.ID
	from  netip.Addr
	iface int
}

// lossCount is an estimate of packet loss.
type lossCount struct {
	lost, total int
	hasEnough   bool      // there are too many losses for a coincidence
	peers       []zyre.ID // those with losses
}

func (c *lossCount) isSignificant() bool { return c.hasEnough && 100*c.lost >= minLossPercent*c.total }

// fraction returns a text such as "3 of 20 (15%)".
func (c *lossCount) fraction() string {
	return fmt.Sprintf("%d of %d (%.0f%%)", c.lost, c.total, 100*float64(c.lost)/float64(c.total))
}

// lostSegments adds up the probes of the hosts with losses. The others would hide one bad link.
func lostSegments(probed []probedPeer) (sum lossCount) {
	for _, p := range probed {
		if p.Lost > 0 {
			sum.lost += p.Lost
			sum.total += p.Sent
			sum.peers = append(sum.peers, p.id)
		}
	}
	sum.hasEnough = sum.lost >= minLostSegments
	return sum
}

// missedBeacons estimates the loss on one interface from the arrival times of its beacons. pauses are the
// times at which the observer resumed running, or stopped. peers is the size of the mesh.
func missedBeacons(arrivals map[beaconSource][]time.Duration, pauses []time.Duration, peers int) (sum lossCount) {
	minGap := max(minSteadyGap, time.Duration(peers)*burstGapPerPeer)
	holes := 0
	for _, source := range independentSources(arrivals) {
		lostBefore := sum.lost
		// A pause ends a run of gaps, just as two simultaneous beacons do.
		times := slices.Concat(arrivals[source], pauses, pauses)
		slices.Sort(times)
		for _, gaps := range steadyRuns(times, minGap) {
			for _, beacons := range intervalsIn(gaps) {
				sum.total += beacons
				sum.lost += beacons - 1
				holes += min(1, beacons-1)
			}
		}
		if sum.lost > lostBefore {
			sum.peers = append(sum.peers, source.id)
		}
	}
	sum.hasEnough = holes >= minBeaconHoles
	return sum
}

// independentSources returns one source for each node and address, because one pause of a host delays
// the beacons of all its nodes, over both IPv4 and IPv6.
func independentSources(arrivals map[beaconSource][]time.Duration) (chosen []beaconSource) {
	sources := slices.Collect(maps.Keys(arrivals))
	order.Sort(sources, func(a, b beaconSource) int {
		return cmp.Or(a.from.Compare(b.from), cmp.Compare(arrivals[a][0], arrivals[b][0]))
	})
	nodes := map[zyre.ID]bool{}
	hosts := map[netip.Addr]bool{}
	for _, s := range sources {
		if !nodes[s.id] && !hosts[s.from] {
			chosen = append(chosen, s)
		}
		nodes[s.id] = true
		hosts[s.from] = true
	}
	return chosen
}

// steadyRuns returns the gaps between times, split wherever one is shorter than minGap. It omits the gap
// before a short one, which a burst has shortened or a delay has extended.
func steadyRuns(times []time.Duration, minGap time.Duration) (runs [][]time.Duration) {
	var run []time.Duration
	for i := 1; i < len(times); i++ {
		if gap := times[i] - times[i-1]; gap >= minGap {
			run = append(run, gap)
			continue
		}
		if len(run) > 1 {
			runs = append(runs, run[:len(run)-1])
		}
		run = nil
	}
	if len(run) > 0 {
		runs = append(runs, run)
	}
	return runs
}

// intervalsIn returns how many of the sender's intervals each gap spans. It omits irregular gaps, and long
// ones at the end: a sender that never returns to its interval may have changed it, as low-power nodes do.
func intervalsIn(gaps []time.Duration) (counts []int) {
	interval := slices.Sorted(slices.Values(gaps))[(len(gaps)-1)/2]
	steady, end := 0, 0
	for _, gap := range gaps {
		count := max(1, int(math.Round(float64(gap)/float64(interval))))
		if !isAbout(gap/time.Duration(count), interval) {
			continue
		}
		counts = append(counts, count)
		if count == 1 {
			steady++
			end = len(counts)
		}
	}
	if steady < minSteadyGaps && !isAbout(interval, usualGap) {
		return nil
	}
	return counts[:end]
}

func isAbout(d, want time.Duration) bool {
	return float64((d - want).Abs()) <= gapTolerance*float64(want)
}
