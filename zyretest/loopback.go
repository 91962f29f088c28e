package zyretest

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// meetTime is how long nodes may take to meet, on a busy machine too.
const meetTime = time.Minute

// Start starts a node with cfg on loopback, and returns once it has met peers and they it.
// The node is closed when the test ends. Its discovery, Interface and BeaconPort are set
// here. If cfg has Security, the peers need it too. In a simulation, use LAN.Host instead.
func Start(t testing.TB, cfg zyre.Config, peers ...*zyre.Node) *zyre.Node {
	t.Helper()
	if virtual.Active() {
		t.Fatal("zyretest: Start and Mesh use real sockets: in a simulation, call zyre.Start in a program of LAN.Host")
	}
	ctx, cancel := context.WithTimeout(context.Background(), meetTime)
	defer cancel()
	cfg.Interface, cfg.BeaconPort = "lo", -1
	for _, p := range peers {
		endpoint := p.Endpoints()[0]
		if secure := p.Curve(); secure != nil {
			endpoint += "|" + secure.Cert.PublicKey().String()
		}
		cfg.Peers = append(slices.Clip(cfg.Peers), endpoint)
	}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		// A test may end while messages to a stopped peer are under way.
		if err := node.Close(context.Background()); err != nil && !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Error(err)
		}
	})
	for _, p := range peers {
		Wait(t, func() bool {
			_, met := node.Peer(p.ID())
			_, back := p.Peer(node.ID())
			return met && back
		}, "%s and %s have not met", node.Name(), p.Name())
	}
	return node
}

// Mesh starts n nodes that all have met.
func Mesh(t testing.TB, n int) []*zyre.Node {
	t.Helper()
	nodes := make([]*zyre.Node, 0, n)
	for range n {
		nodes = append(nodes, Start(t, zyre.Config{}, nodes...))
	}
	return nodes
}

// Wait waits until ok returns true. After a minute it ends the test with a message. In a
// simulation, the minute is virtual.
func Wait(t testing.TB, ok func() bool, format string, args ...any) {
	t.Helper()
	for end := time.Now().Add(meetTime); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf(format, args...)
		}
	}
}
