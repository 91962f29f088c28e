package zyre

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// occupy submits enough hanging dials to keep the only slot of a limiter busy for d.
func occupy(t *testing.T, dials *budget.Dials, d time.Duration, isUrgent bool) {
	const slotTime = 50 * time.Millisecond
	ended := t.Context().Done()
	for range d / slotTime {
		request := dials.Submit(false, func() bool {
			<-ended
			return false
		})
		if isUrgent {
			dials.Prioritize(request)
		}
	}
}

// A dial of a peer that has connected to this node goes before earlier dials, whether it
// was submitted before or after that connection.
func TestDialsToConnectedPeersGoFirst(t *testing.T) {
	for name, port := range map[string]int{"dialled before": 0, "dialled after": -1} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				host := l.host()
				host.turns = budget.NewDials(1)
				occupy(t, host.turns, 1200*time.Millisecond, true)
				occupy(t, host.turns, time.Minute, false)
				alice, err := start(t.Context(), Config{Name: "alice", BeaconPort: port}, host)
				send(t, err)
				defer alice.Close(t.Context())
				bob := l.start(t, Config{Name: "bob", Peers: alice.Endpoints()})
				<-time.After(time.Second) // virtual time
				if len(bob.Peers())+len(alice.Peers()) > 0 {
					t.Fatal("met before it was their turn")
				}
				<-time.After(time.Second)
				check.Equal(t, "alice's peers after the urgent dials", len(alice.Peers()), 1)
			})
		})
	}
}

// Close does not wait for dials that are still queued.
func TestDialsThatWaitEndWithTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		host := l.host()
		host.turns = budget.NewDials(0)
		alice, err := start(t.Context(), Config{Name: "alice", Peers: []string{"tcp://10.0.0.99:1"}}, host)
		send(t, err)
		l.start(t, Config{Name: "bob"})
		synctest.Wait()
		send(t, alice.Close(t.Context()))
	})
}

// A peer chooses its endpoints. If one that leads elsewhere could make a dial to this host slow, the peer
// could make all such dials keep their slots for long.
func TestADialIsLocalOnlyIfAllItsPathsAre(t *testing.T) {
	n := new(Node)
	n.mu.links.recentAddrs = []netip.Prefix{netip.MustParsePrefix("10.0.0.1/24")}
	own, loop := zre.Endpoint{Host: "10.0.0.1", Port: 1}, zre.Endpoint{Host: "127.0.0.1", Port: 1}
	other, named := zre.Endpoint{Host: "10.0.0.2", Port: 1}, zre.Endpoint{Host: "example.org", Port: 1}
	for name, c := range map[string]struct {
		dial node.Dial
		want bool
	}{
		"own addresses":     {node.Dial{Endpoints: []zre.Endpoint{own, loop}}, true},
		"then another host": {node.Dial{Endpoints: []zre.Endpoint{own, other}}, false},
		"then a host name":  {node.Dial{Endpoints: []zre.Endpoint{own, named}}, false},
		"then a relay":      {node.Dial{Endpoints: []zre.Endpoint{own}, Relays: []ID{{1}}}, false},
		"no endpoint":       {node.Dial{}, false},
	} {
		check.Equal(t, name, n.staysOnThisHost(&c.dial), c.want)
	}
}
