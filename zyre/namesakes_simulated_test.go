package zyre_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// addKitchen adds a host whose node is named kitchen, and listens on port 80. Each run has a new ID.
func addKitchen(lan *zyretest.LAN, host string, cfg zyre.Config) *station {
	s := new(station)
	cfg.Name = "kitchen"
	s.host = lan.Host(host, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		s.Node = node
		_, err = node.Listen("tcp", ":80")
		<-ctx.Done()
		return err
	})
	return s
}

// kitchenLookups are the ways to look up the name kitchen. They return the ID that they have found.
var kitchenLookups = map[string]func(context.Context, *zyre.Node) (zyre.ID, error){
	"WaitPeer": func(ctx context.Context, n *zyre.Node) (zyre.ID, error) {
		peer, err := n.WaitPeer(ctx, "kitchen")
		return peer.ID, err
	},
	"Dial": func(ctx context.Context, n *zyre.Node) (zyre.ID, error) {
		conn, err := n.Dial(ctx, "tcp", "kitchen:80")
		if err != nil {
			return zyre.ID{}, err
		}
		defer conn.Close()
		peer, _, _ := n.WhoIs(conn.RemoteAddr().String())
		return peer.ID, nil
	},
}

// A lookFunc looks up the name kitchen, and also returns how long that took.
type lookFunc func(from *station) (zyre.ID, time.Duration, error)

// simulateLookups runs a test for each of kitchenLookups.
func simulateLookups(t *testing.T, test func(t *testing.T, lan *zyretest.LAN, look lookFunc)) {
	for name, lookUp := range kitchenLookups {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				test(t, lan, func(from *station) (zyre.ID, time.Duration, error) {
					began := time.Now()
					id, err := lookUp(t.Context(), from.Node)
					return id, time.Since(began), err
				})
			})
		})
	}
}

func TestARestartedHostIsFoundByName(t *testing.T) {
	simulateLookups(t, func(t *testing.T, lan *zyretest.LAN, look lookFunc) {
		client := addStation(lan, "client", zyre.Config{})
		kitchen := addKitchen(lan, "first", zyre.Config{})
		wantWithin := func(limit time.Duration) {
			t.Helper()
			if id, took, err := look(client); id != kitchen.ID() || took > limit {
				t.Errorf("got %v, %v after %v, want %v within %v", id, err, took, kitchen.ID(), limit)
			}
		}
		time.Sleep(time.Minute)
		kitchen.host.PowerOff()
		kitchen.host.Start()
		time.Sleep(100 * time.Millisecond)
		wantWithin(200 * time.Millisecond) // The host resets the old connection.

		time.Sleep(time.Minute)
		kitchen.host.PowerOff()
		kitchen = addKitchen(lan, "second", zyre.Config{})
		time.Sleep(100 * time.Millisecond)
		wantWithin(1200 * time.Millisecond) // Nothing answers at the old address.
		for range 5 {
			wantWithin(20 * time.Millisecond)
		}
	})
}

func TestTwoLiveNamesakesStayAmbiguous(t *testing.T) {
	simulateLookups(t, func(t *testing.T, lan *zyretest.LAN, look lookFunc) {
		client := addStation(lan, "client", zyre.Config{})
		near := addKitchen(lan, "near", zyre.Config{})
		far := addKitchen(lan, "far", zyre.Config{})
		lan.SetLink(far.host, client.host, zyretest.Link{Delay: 300 * time.Millisecond})
		time.Sleep(time.Minute)
		wantAmbiguous := func(when string) {
			t.Helper()
			if _, took, err := look(client); !errors.Is(err, zyre.ErrAmbiguousName) || took > 2*time.Second {
				t.Errorf("%s: got %v after %v", when, err, took)
			}
		}
		wantAmbiguous("when idle")

		lan.Reset(client.host, far.host)
		wantAmbiguous("after a reset")

		// near never receives its events, so it stops reading the connection, including any PING.
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for client.Whisper(ctx, near.ID(), make([]byte, 1<<20)) == nil {
		}
		wantAmbiguous("under backpressure")
	})
}

func TestAnOutageOfOurOwnDecidesNoName(t *testing.T) {
	simulateLookups(t, func(t *testing.T, lan *zyretest.LAN, look lookFunc) {
		client := addStation(lan, "client", zyre.Config{})
		addKitchen(lan, "first", zyre.Config{})
		addKitchen(lan, "second", zyre.Config{})
		time.Sleep(time.Minute)
		lan.Partition(client.host)
		if _, _, err := look(client); !errors.Is(err, zyre.ErrAmbiguousName) {
			t.Errorf("got %v, want ErrAmbiguousName", err)
		}
	})
}

func TestAClaimDoesNotReplaceAnAuthenticatedName(t *testing.T) {
	simulateLookups(t, func(t *testing.T, lan *zyretest.LAN, look lookFunc) {
		mesh := meshtest.NewRoster(t, "", "client", "kitchen", "mal")
		client := addStation(lan, "client", mesh.Config("client"))
		kitchen := addKitchen(lan, "first", mesh.Config("kitchen"))
		impostor := addKitchen(lan, "mal", mesh.Unchecked("mal"))
		zyretest.Wait(t, func() bool { return len(client.Peers()) == 2 }, "the nodes do not connect")
		kitchen.host.PowerOff()
		time.Sleep(10 * time.Second)
		if id, _, _ := look(client); id == impostor.ID() {
			t.Error("the name has passed to another key")
		}
		kitchen = addKitchen(lan, "second", mesh.Config("kitchen"))
		time.Sleep(time.Second)
		if id, _, err := look(client); id != kitchen.ID() {
			t.Errorf("after the restart: got %v, %v, want %v", id, err, kitchen.ID())
		}
	})
}

// Any peer can make a name ambiguous, and so cause a check with each lookup.
func TestLookupsSendALimitedNumberOfPings(t *testing.T) {
	simulateLookups(t, func(t *testing.T, lan *zyretest.LAN, look lookFunc) {
		client := addStation(lan, "client", zyre.Config{})
		addKitchen(lan, "first", zyre.Config{})
		addKitchen(lan, "second", zyre.Config{})
		time.Sleep(time.Second)
		before := client.Stats().Sent
		end := time.Now().Add(2 * time.Second)
		var lookups sync.WaitGroup
		for range 20 {
			lookups.Go(func() {
				for time.Now().Before(end) {
					look(client)
					time.Sleep(time.Millisecond)
				}
			})
		}
		lookups.Wait()
		if got := client.Stats().Sent - before; got == 0 || got > 2*22 {
			t.Errorf("%d messages in two seconds, want at most ten per peer and second", got)
		}
	})
}
