package tester

import (
	"cmp"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// aftermath is how long after its end a fault can still affect a new session, through late packets.
const aftermath = 5 * time.Second

// forbidFalseExits adds the rule "healthy" to a world: an EXIT between two go-zyre nodes needs a fault
// that justifies it, even if it reports its losses. Play lacks the rule, because its caller may choose delays
// that exceed the timeouts.
func forbidFalseExits(w *World) *World {
	enteredAt := map[pair]time.Duration{}
	endedAt := map[zre.ID]time.Duration{}
	observe := w.observe
	// isHealthy reports whether h has run our engine since a session began.
	isHealthy := func(h *host, since time.Duration) bool {
		if h == nil || h.spec.Kind != Ours {
			return false
		}
		end, hasEnded := endedAt[h.id]
		return !h.talkerApp.isLeaving && (!hasEnded || end+aftermath < since)
	}
	w.observe = func(r *history.Record) {
		if observe != nil {
			observe(r)
		}
		switch p := (pair{r.Node, r.Peer}); r.Kind {
		case history.Crashed, history.Closed:
			endedAt[r.Node] = r.At
		case history.Enter:
			enteredAt[p] = r.At
		case history.Exit:
			h, peer := w.hostWithID(p.by), w.hostWithID(p.of)
			if isHealthy(h, enteredAt[p]) && isHealthy(peer, enteredAt[p]) && !w.justifiesExit(h, peer, enteredAt[p]) {
				w.fail("healthy", h, "it reports EXIT of %s, reason %s, which no fault justifies", nodeName(peer.spec.N), r.Reason)
			}
		}
	}
	return w
}

// playStrictly is like Play, with forbidFalseExits.
func playStrictly(sc *Scenario, watch Watch) *Result {
	return forbidFalseExits(newWorld(sc, watch)).play()
}

// justifiesExit reports whether the faults since a session began may end it.
func (w *World) justifiesExit(a, b *host, enteredAt time.Duration) bool {
	var outage time.Duration // all together, because each may delay the recovery from another
	for _, f := range w.injected {
		if f.At+f.For+aftermath < enteredAt || !w.affects(&f, a, b) {
			continue
		}
		switch f.Kind {
		case Cut, Deafness, Stranger:
		case Crash, Stop, Unplug: // the records show which nodes have ended
		case HalfOpen: // it lasts until a PING finds it
			outage += a.spec.evasive()
		case Address: // it lasts until a beacon gets through
			outage += staleHelloTimeout + a.spec.interval()
		case Stall, Sleep, Suspend, Slow, Busy, Dark, OneWay, Island: // it lasts until TCP retransmits
			outage += f.For + min(f.For, cmp.Or(w.sc.Air.Retry, 2*time.Second))
		default: // a dial is refused, or a peer has violated the protocol
			return true
		}
	}
	return outage >= min(a.spec.expired(), cmp.Or(a.spec.SlowPeer, node.DefaultSlowPeer))
}

// affects reports whether a fault concerns the session between a and b.
func (w *World) affects(f *Fault, a, b *host) bool {
	first, second := w.hosts[f.A], w.hosts[f.B]
	hasFirst := first == a || first == b
	switch f.Kind {
	case Island:
		return f.X>>(a.n%64)&1 != f.X>>(b.n%64)&1
	case Unplug, Address:
		return first.spec.Machine == a.spec.Machine || first.spec.Machine == b.spec.Machine
	case Cut, HalfOpen, Stall, Dark, OneWay, Spoof, Impostor, Liar:
		return hasFirst && (second == a || second == b)
	}
	return hasFirst
}

func TestAnExitNeedsAFaultThatJustifiesIt(t *testing.T) {
	for _, tt := range []struct {
		fault Fault
		want  string // the rule that fails
	}{
		{Fault{Kind: Cut, B: 1}, "healthy"},
		{Fault{Kind: Dark, B: 1, For: time.Second}, "healthy"},
		{Fault{Kind: Dark, B: 1, For: node.DefaultSlowPeer}, ""},
		{Fault{Kind: Refuse, B: 1}, ""},
	} {
		sc := plainScenario(1, 2, 0)
		w := forbidFalseExits(newWorld(sc, Watch{}))
		for _, h := range w.hosts {
			h.start()
		}
		w.run(w.now.Add(time.Second))
		w.inject(&tt.fault)
		w.run(w.now.Add(tt.fault.For + 3*time.Second))
		w.hosts[0].corruptSession(Forget, 1) // ends the session without a record of a fault
		w.run(w.now.Add(time.Second))
		got := ""
		if w.failure != nil {
			got = w.failure.Rule
		}
		if got != tt.want {
			t.Errorf("after %v: the failed rule is %q, want %q: %v", &tt.fault, got, tt.want, w.failure)
		}
	}
}
