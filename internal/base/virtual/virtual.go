// Package virtual connects the library with the simulations of package zyretest. A simulated host
// has its own network, wall clock and random numbers. Callers identify the host by passing its
// network. Outside a simulation, every function here falls back to the operating system.
package virtual

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"time"
)

// Network is link.Network, which this package cannot import.
type Network interface {
	Dial(ctx context.Context, network, address string) (net.Conn, error)
	Listen(network, address string) (net.Listener, error)
	ListenPacket(network, address string) (net.PacketConn, error)
	Addrs() []netip.Prefix
}

// ErrRealNetwork is returned in place of a socket of the operating system.
var ErrRealNetwork = errors.New("a simulation has no real network: " +
	"pass the context that the simulated host's program received, or set Network to the network of its node")

// simulations is the number of simulations that run in this process.
var simulations atomic.Int32

// Begin records that a simulation runs until end is called.
func Begin() (end func()) {
	simulations.Add(1)
	return func() { simulations.Add(-1) }
}

// Active reports whether the calling goroutine belongs to a simulation. Times in a bubble of
// testing/synctest have no monotonic reading. Go does not promise that, so TestActive checks it.
func Active() bool {
	if simulations.Load() == 0 {
		return false
	}
	now := time.Now()
	return now == now.Round(0)
}

// Choose returns the network for new sockets: configured if it is set, otherwise that of the
// host to which ctx belongs. A nil result means the operating system's network, which a simulation
// must not use.
func Choose(ctx context.Context, configured Network) (Network, error) {
	if configured != nil || !Active() {
		return configured, nil
	}
	if p, ok := ctx.Value(processKey{}).(*Process); ok {
		return cmp.Or[Network](p.Wrapper, p), nil
	}
	return nil, ErrRealNetwork
}
