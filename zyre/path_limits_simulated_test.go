package zyre_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A relay has many connections from each client, and a client has many from the relay's address.
func TestRelayedConnectionsDoNotCountForTheirSocketAddress(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const clients = 5
		limits := zyre.Limits{ConnsPerAddr: 3}
		addStation(lan, "relay", zyre.Config{Relay: true, Limits: limits})
		var all []*station
		for i := range clients {
			s := addStation(lan, fmt.Sprint("client-", i), zyre.Config{Limits: limits})
			s.host.Isolate(true)
			all = append(all, s)
		}
		time.Sleep(30 * time.Second)
		for _, s := range all {
			s.want(t, zyre.Enter, clients)
		}
	})
}

// The limit of 256 applies to reverse connections that are being opened, not to all so far.
func TestAFirewalledPeerKeepsOpeningReverseConnections(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{})
		bob := addStation(lan, "bob", zyre.Config{})
		bob.host.BlockIncoming(true)
		time.Sleep(time.Second)
		wantPath(t, ann, bob, "reverse")
		for range 260 {
			dialed, accepted := openStream(t, ann, bob)
			dialed.Close()
			accepted.Close()
		}
	})
}
