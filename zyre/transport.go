package zyre

import (
	"context"
	"net"
	"net/netip"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// transport is the network interface that a node uses.
type transport interface {
	listen(ctx context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (listener, error)
	// dial fails when ctx is done, or when a step takes longer than Limits.Handshake.
	dial(ctx context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error)
	// queue returns the limiter for dials of peers; nil means no limit.
	queue() *budget.Dials
	broadcast(cfg beacon.Config, h beacon.Handler) (broadcaster, error)
}

// listener is the inbox. It accepts connections and performs their handshake.
type listener interface {
	Addr() netip.AddrPort
	Serve(nc net.Conn, accept func(*link.Conn))
	Stats() link.ListenerStats
	Close() error
}

// broadcaster sends beacons and watches the interfaces.
type broadcaster interface {
	Send(payload []byte)
	SendToLink(payload []byte)
	Own() []netip.Prefix
	Serves(local netip.Addr) bool
	Report() beacon.Report
	Close() error
}

// system is the transport of the operating system: TCP and UDP.
type system struct{}

func (system) listen(ctx context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (listener, error) {
	l, err := link.Listen(ctx, addr, cfg, accept)
	if err != nil {
		return nil, err
	}
	return l, nil
}

func (system) dial(ctx context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error) {
	return link.Dial(ctx, eps, cfg)
}

func (system) queue() *budget.Dials { return processDials }

func (system) broadcast(cfg beacon.Config, h beacon.Handler) (broadcaster, error) {
	b, err := beacon.Open(cfg, h)
	if err != nil {
		return nil, err
	}
	return b, nil
}

// maxDials limits the concurrent dials of all nodes in this process. Without it, when many
// nodes on one host discover each other together, thousands of simultaneous handshakes would
// all time out and be retried.
const maxDials = 32

// processDials limits the dials of this process.
var processDials = budget.NewDials(maxDials)
