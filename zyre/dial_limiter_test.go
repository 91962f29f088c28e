package zyre

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDialLimiterOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stile := &dialLimiter{free: 1}
		begun := make(chan string, 10)
		enter := func(name string) *dialRequest {
			return stile.submit(func(*dialRequest) { begun <- name })
		}
		now := enter("first")
		second, third := enter("second"), enter("third")
		byName := map[string]*dialRequest{"fourth": enter("fourth"), "third": third, "fifth": enter("fifth")}
		stile.prioritize(byName["fourth"])
		stile.prioritize(third)
		stile.prioritize(third)
		if !stile.cancel(second) || stile.cancel(second) || stile.cancel(now) {
			t.Error("only a waiting dial may give up, and only once")
		}
		for _, want := range []string{"first", "fourth", "third", "fifth"} {
			synctest.Wait()
			select {
			case got := <-begun:
				if got != want {
					t.Errorf("%s, want %s", got, want)
				}
			default:
				t.Fatalf("no dial may start, want %s", want)
			}
			if len(begun) > 0 {
				t.Errorf("%s at the same time", <-begun)
			}
			if want != "first" {
				now = byName[want]
			}
			stile.done(now)
			stile.done(now)
		}
		if stile.free != 1 {
			t.Errorf("%d free in the end", stile.free)
		}
	})
}

// A dial of a peer that has connected to this node goes before earlier dials, whether it
// was submitted before or after that connection.
func TestDialsToConnectedPeersGoFirst(t *testing.T) {
	for name, port := range map[string]int{"dialled before": 0, "dialled after": -1} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				host := l.host()
				host.turns = &dialLimiter{free: 1}
				first := host.turns.submit(func(*dialRequest) {})
				host.turns.submit(func(*dialRequest) {}) // and keeps its slot, if it gets one
				alice, err := start(t.Context(), Config{Name: "alice", BeaconPort: port}, host)
				send(t, err)
				defer alice.Close(t.Context())
				bob := l.start(t, Config{Name: "bob", Peers: alice.Endpoints()})
				<-time.After(time.Second) // virtual time
				if len(bob.Peers())+len(alice.Peers()) > 0 {
					t.Fatal("met before it was their turn")
				}
				host.turns.done(first)
				awaitConnected(t, alice, bob)
			})
		})
	}
}

// Close does not wait for dials that are still queued.
func TestDialsThatWaitEndWithTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		host := l.host()
		host.turns = new(dialLimiter)
		alice, err := start(t.Context(), Config{Name: "alice", Peers: []string{"tcp://10.0.0.99:1"}}, host)
		send(t, err)
		l.start(t, Config{Name: "bob"})
		synctest.Wait()
		send(t, alice.Close(t.Context()))
	})
}
