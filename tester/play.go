package tester

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
)

// Result is the outcome of a run.
type Result struct {
	Failure *Failure // nil if there was no violation
	Hash    [32]byte // covers all inputs and effects of the engines
	Report  Report
}

// After the faults, all nodes must reconnect within a number of beacon intervals, plus a multiple
// of the maximum message delay, which allows for a beacon, a connection, its handshake and HELLO in
// each direction. Third-party implementations also get the time that TCP may need to deliver their
// queued data.
const (
	reconnectIntervals        = 3
	reconnectForeignIntervals = 5
	reconnectDelays           = 8
)

// staleHelloTimeout is the additional time after a host has changed its address, because
// a node waits for the answer to a HELLO that went to the old one. After several changes,
// it counts twice.
const staleHelloTimeout = 2 * time.Second

// Together returns the time within which all nodes must reconnect after the faults.
func (sc *Scenario) Together() time.Duration {
	interval := max(node.DefaultInterval, sc.longest((*Spec).interval))
	intervals := time.Duration(reconnectIntervals)
	if !sc.allOurs() {
		intervals = reconnectForeignIntervals
	}
	d := intervals*interval + reconnectDelays*max(sc.Air.Delay[1], sc.Air.Beacon[1])
	moves := 0
	for i := range sc.Faults {
		if sc.Faults[i].Kind == Address {
			moves++
		}
	}
	switch moves {
	case 0:
		return d
	case 1:
		return d + staleHelloTimeout
	}
	return d + 2*staleHelloTimeout
}

// Play runs a scenario until its end or the first violation.
func Play(sc *Scenario, watch Watch) *Result { return newWorld(sc, watch).play() }

func (w *World) play() *Result {
	w.script()
	w.report.Virtual = w.since()
	return &Result{Failure: w.failure, Hash: w.digest.value(), Report: w.report}
}

// script runs the fault, recovery and idle phases.
func (w *World) script() {
	for _, h := range w.hosts {
		w.at(epoch.Add(h.spec.Start), nil, h.start)
	}
	for i := range w.sc.Faults {
		f := &w.sc.Faults[i]
		w.at(epoch.Add(f.At), nil, func() { w.inject(f) })
	}
	w.run(epoch.Add(w.sc.Span))
	w.endFaults()
	w.run(w.now.Add(w.sc.Together()))
	w.checkConnected(false)

	// Peers detect an unannounced exit by timeout.
	w.run(w.now.Add(max(staticRetry, w.sc.longest((*Spec).expired)) + w.sc.longest((*Spec).evasive) + 4*time.Second))
	settled := w.hellos()
	w.run(w.now.Add(w.sc.longest((*Spec).evasive) + 3*time.Second))
	w.checkConnected(true)
	if n := w.hellos() - settled; n > 0 && w.sc.allOurs() {
		w.fail("settled", nil, "%d HELLOs were sent after all nodes had become quiet", n)
	}
	w.checkHellos()
	w.checkLeaders()
	for _, h := range w.hosts {
		if h.talkerApp != nil {
			h.talkerApp.quiet = true
		}
	}
	for i := range 30 {
		w.run(w.now.Add(time.Second))
		if i > 0 && !w.messagesInFlight() {
			break
		}
	}
	if w.failure == nil {
		w.record(&history.Record{Kind: history.Quiet})
		w.suite.End(w.since())
		w.checkSuite()
	}
}

func (sc *Scenario) allOurs() bool {
	for i := range sc.Nodes {
		if sc.Nodes[i].Kind != Ours {
			return false
		}
	}
	return true
}

// messagesInFlight reports whether a message is still in flight.
func (w *World) messagesInFlight() bool {
	return slices.ContainsFunc(w.hosts, func(h *host) bool {
		return h.alive && slices.ContainsFunc(h.conns, func(c *conn) bool {
			return c.to == h && c.toOpen && c.fromOpen && !c.dead && !c.silentlyDead && c.queue.len()+c.flight.len() > 0
		})
	})
}

// maxHellos is how many HELLOs a node may send to one peer after the faults have ended: one for a
// half-open session, one if the reply takes too long, and one for the final session.
const maxHellos = 3

// checkHellos checks that our nodes did not exceed maxHellos. A node of another cluster
// that has just said HELLO does not answer at once.
func (w *World) checkHellos() {
	for _, h := range w.hosts {
		for _, o := range w.hosts {
			if n := h.greets[o.n]; n > maxHellos && h.engine != nil && o.engine != nil && h.spec.Mesh == o.spec.Mesh {
				w.fail("hellos", h, "sent %d HELLOs to %s since the end of the faults", n, history.Short(o.id))
			}
		}
	}
}

func (w *World) hellos() int { return w.report.Hellos }

// staticRetry is the longest time between two dials of a static endpoint.
const staticRetry = 10 * time.Second

// checkConnected checks that our nodes see all others of their cluster. Unless all is set,
// it skips peers that are found only by static endpoints, as that may take staticRetry.
func (w *World) checkConnected(all bool) {
	for _, h := range w.hosts {
		for _, o := range w.hosts {
			if h == o || h.engine == nil || o.engine == nil || h.spec.Mesh != o.spec.Mesh {
				continue
			}
			isStatic := h.spec.Static || o.spec.Static
			if isStatic && !all {
				continue
			}
			switch info, there := h.engine.Peer(o.id); {
			case there && info.State == node.StateSilent:
				w.fail("together", h, "%s after the end of the faults, %s is still silent", w.since()-w.sc.Span, history.Short(o.id))
			case !there:
				w.fail("together", h, "%s after the end of the faults, the node doesn't see %s", w.since()-w.sc.Span, history.Short(o.id))
			}
		}
	}
}
