package relay

import (
	"context"
	"net/netip"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// Config is the configuration of a Relay. It is read once.
type Config struct {
	// ID is the ID of the node. If zero, the Relay is a standalone hub, without a node.
	ID zre.ID
	// Bind lists the addresses to listen on, as for link.Listen.
	Bind []string
	// Hubs are the hubs to connect to. They are redialed whenever they are disconnected.
	Hubs []zre.Endpoint
	// Secure makes the Relay ignore tuples without a public key.
	Secure bool
	// LowPower makes the Relay send fewer PINGs to go-zyre hubs.
	LowPower bool
	// Link contains the limits for connections. The relay sets Message and Frames itself.
	Link link.Limits
	Seed uint64
	// Transport opens connections.
	Transport Transport
	// Serves reports whether leaves may connect to an address of this host. If nil, they
	// may connect to all.
	Serves func(local netip.Addr) bool
	// Handler receives the results.
	Handler Handler
}

// Handler receives the results of a Relay, in order and one call at a time. It is called without a
// lock held. A Handler that blocks delays only Close. Meanwhile, the Relay keeps only the latest
// result for each node, and drops the oldest notes.
type Handler interface {
	// Found handles a hint, or its withdrawal.
	Found(f gossip.Find)
	// Connected is called with the local address of a new connection to a hub or leaf.
	Connected(local netip.Addr)
	// Note handles a log line. Its Text is constant.
	Note(n gossip.Note)
}

// Transport is the network interface that a relay uses.
type Transport interface {
	Listen(ctx context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (Listener, error)
	Dial(ctx context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error)
}

// Listener accepts connections until it is closed.
type Listener interface {
	Addr() netip.AddrPort
	Close() error
}

// Limits of a connection. A tuple that exceeds gossip.Limits is ignored, and a message that exceeds
// these limits closes the connection.
const (
	maxMessage = 64 << 10
	maxFrames  = 8
)

// hubConfig returns the configuration of the hub's socket. It announces an ID, which signals to
// go-zyre leaves that the hub will not forget them.
func (r *Relay) hubConfig() link.Config {
	return link.Config{
		Socket: link.Router, Accept: []link.SocketType{link.Dealer},
		Identity: zre.AppendIdentity(nil, r.self), Limits: r.limits(),
	}
}

// leafConfig returns the configuration of a leaf's socket. It has no identity, as in
// CZMQ: with one, a hub would refuse a new connection while the old one has not ended.
func (r *Relay) leafConfig() link.Config {
	return link.Config{Socket: link.Dealer, Accept: []link.SocketType{link.Router}, Limits: r.limits()}
}

func (r *Relay) limits() link.Limits {
	l := r.cfg.Link
	l.Message = maxMessage
	l.Frames = maxFrames
	return l
}
