package zyretest

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// connectTimeout is the timeout for nodes to connect. It is generous because the machine may be busy.
const connectTimeout = time.Minute

// Start starts a node on loopback, and returns once it and the given peers are connected in both
// directions. The node is closed when the test ends. Start overrides cfg.Interface and cfg.BeaconPort,
// and adds the peers to cfg.Peers. If cfg sets Security, the peers must use it too. In a simulation, use
// [LAN.Host] instead.
func Start(t testing.TB, cfg zyre.Config, peers ...*zyre.Node) *zyre.Node {
	t.Helper()
	if virtual.Active() {
		t.Fatal("zyretest: Start and Mesh use real sockets: in a simulation, call zyre.Start in a program of LAN.Host")
	}
	ctx, cancel := context.WithTimeout(context.Background(), connectTimeout)
	defer cancel()
	cfg.Interface = "lo"
	cfg.BeaconPort = -1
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
		// A test may end while messages to a stopped peer are in flight.
		if err := node.Close(context.Background()); err != nil && !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Error(err)
		}
	})
	for _, p := range peers {
		Wait(t, func() bool {
			_, met := node.Peer(p.ID())
			_, back := p.Peer(node.ID())
			return met && back
		}, "%s and %s have not connected", node.Name(), p.Name())
	}
	return node
}

// Mesh starts n nodes with [Start], and returns once they are all connected to each other.
func Mesh(t testing.TB, n int) []*zyre.Node {
	t.Helper()
	nodes := make([]*zyre.Node, 0, n)
	for range n {
		nodes = append(nodes, Start(t, zyre.Config{}, nodes...))
	}
	return nodes
}

// Wait polls the function ok until it returns true. After a minute, it fails the test with the given
// message. In a simulation, that is a minute of virtual time.
func Wait(t testing.TB, ok func() bool, format string, args ...any) {
	t.Helper()
	for end := time.Now().Add(connectTimeout); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf(format, args...)
		}
	}
}
