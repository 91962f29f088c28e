package tester

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
)

// TestHeartbeatsSurviveLoad makes one node shout more than its connections can carry. Its PINGs and replies
// are then queued for longer than a peer may be silent, while the other nodes are idle. No node may appear
// dead or silent.
func TestHeartbeatsSurviveLoad(t *testing.T) {
	for _, kinds := range [][2]Kind{{Ours, Ours}, {Ours, C}, {C, Ours}} {
		t.Run(kinds[0].String()+" shouts to "+kinds[1].String(), func(t *testing.T) {
			sc := &Scenario{
				Seed: 1, Profile: "lan", Span: 50 * time.Second,
				Air: Air{
					Beacon: [2]time.Duration{time.Millisecond, 5 * time.Millisecond},
					Delay:  [2]time.Duration{time.Millisecond, 5 * time.Millisecond},
					Rate:   5 << 10, Buffer: 2 << 10,
				},
				Talk: Talk{Every: time.Hour, Size: 1000},
			}
			for n := range 4 {
				s := Spec{N: n, Kind: kinds[min(n, 1)], Machine: n}
				s.Evasive, s.Expired, s.SlowPeer = time.Second, 4*time.Second, 3*time.Second
				sc.Nodes = append(sc.Nodes, s)
			}
			var trouble []string
			w := newWorld(sc, Watch{})
			w.observe = func(r *history.Record) {
				if r.Kind == history.Evasive || r.Kind == history.Silent || r.Kind == history.Exit {
					trouble = append(trouble, r.String())
				}
			}
			for _, h := range w.hosts {
				w.at(epoch.Add(h.spec.Start), nil, h.start)
			}
			w.run(epoch.Add(2 * time.Second))
			loud := w.hosts[0]
			for range 3000 {
				loud.talkerApp.shout()
			}
			longest := 0
			for _, c := range loud.conns {
				if c.from == loud {
					longest = max(longest, c.queue.len())
				}
			}
			w.run(epoch.Add(sc.Span))
			if w.failure != nil {
				t.Fatal(w.failure)
			}
			if longest < 1000 || !w.messagesInFlight() {
				t.Errorf("the connections were not saturated: %d messages waited at first", longest)
			}
			for _, what := range trouble {
				t.Error(what)
			}
		})
	}
}
