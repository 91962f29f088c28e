package tester

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

// Report contains the statistics of a run.
type Report struct {
	Nodes       int
	Virtual     time.Duration // duration in virtual time
	Steps       int           // number of events
	Faults      [len(faultNames)]int
	Beacons     int // beacons sent, each to all hosts
	BeaconsLost int // counted at each receiver
	Connections int
	Hellos      int // sent by our nodes
	Votes       int // ELECT and LEADER, sent by our nodes
	Sent        int // messages that the network accepted
	Arrived     int
	Whispers    int // accepted from applications
	Shouts      int
	Refused     int // refused because the queue was full
	Heard       int // whispers and shouts that applications received
	Lost        int // as reported by EXIT
	Exits       [len(reasons) + 1]int
	// Discovery is the time from the start of the later of two nodes to ENTER,
	// once for each of the two.
	Discovery Times
	// These are the times from a node's failure or shutdown to the EXIT at each of its peers, by
	// cause.
	Crashed, Stopped, Unplugged Times
}

// Times is a set of durations.
type Times struct{ all []time.Duration }

func (t *Times) add(d time.Duration) { t.all = append(t.all, d) }

// Len returns the number of durations.
func (t *Times) Len() int { return len(t.all) }

// Quantile returns the q-quantile of the durations, or 0 if there are none.
func (t *Times) Quantile(q float64) time.Duration {
	if len(t.all) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(t.all))
	return sorted[min(int(q*float64(len(sorted))), len(sorted)-1)]
}

// Merge adds the durations of another set.
func (t *Times) Merge(o *Times) { t.all = append(t.all, o.all...) }

// String returns the median, the 99th percentile and the maximum.
func (t *Times) String() string {
	if len(t.all) == 0 {
		return "none"
	}
	ms := func(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
	return fmt.Sprintf("%d: p50 %s, p99 %s, max %s", t.Len(), ms(t.Quantile(0.5)), ms(t.Quantile(0.99)), ms(t.Quantile(1)))
}

var reasons = [...]string{
	node.ReasonGoodbye, node.ReasonExpired, node.ReasonRefused, node.ReasonSequence, node.ReasonOverflow,
	node.ReasonReplaced, node.ReasonProtocol, node.ReasonClosed,
}

// reasonOf returns the index of a reason in Report.Exits. The last is for unknown
// reasons.
func reasonOf(reason string) int {
	if i := slices.Index(reasons[:], reason); i >= 0 {
		return i
	}
	return len(reasons)
}

func (r *Report) detected(how string, d time.Duration) {
	switch how {
	case "crash":
		r.Crashed.add(d)
	case "stop":
		r.Stopped.add(d)
	default:
		r.Unplugged.add(d)
	}
}

// Add adds the statistics of another run.
func (r *Report) Add(o *Report) {
	r.Nodes += o.Nodes
	r.Virtual += o.Virtual
	r.Steps += o.Steps
	for i := range r.Faults {
		r.Faults[i] += o.Faults[i]
	}
	for i := range r.Exits {
		r.Exits[i] += o.Exits[i]
	}
	for _, n := range []struct{ to, from *int }{
		{&r.Beacons, &o.Beacons}, {&r.BeaconsLost, &o.BeaconsLost}, {&r.Connections, &o.Connections}, {&r.Hellos, &o.Hellos}, {&r.Votes, &o.Votes},
		{&r.Sent, &o.Sent}, {&r.Arrived, &o.Arrived}, {&r.Whispers, &o.Whispers}, {&r.Shouts, &o.Shouts},
		{&r.Refused, &o.Refused}, {&r.Heard, &o.Heard}, {&r.Lost, &o.Lost},
	} {
		*n.to += *n.from
	}
	r.Discovery.Merge(&o.Discovery)
	r.Crashed.Merge(&o.Crashed)
	r.Stopped.Merge(&o.Stopped)
	r.Unplugged.Merge(&o.Unplugged)
}

// ExitReason returns the reason at an index of Report.Exits.
func ExitReason(i int) string {
	if i < len(reasons) {
		return reasons[i]
	}
	return "other"
}
