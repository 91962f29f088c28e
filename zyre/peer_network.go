package zyre

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// PeerNetwork returns a [Network] that lets another protocol, such as file transfer, open its own
// connections between nodes. Its connections go through each node's inbox, the TCP port on which
// the node accepts its peers. They take the same path as messages (direct, reverse or relayed), so
// they work wherever messages do. They survive short outages, and fail within seconds when the session
// leaves an address that is gone. If it has left that address earlier, they take about Config.Expired.
// Each protocol still needs its own handshake and permission checks.
//
// The network's Dial method connects to a listener that the given peer has opened on its own
// PeerNetwork. If the peer ID is zero, Dial identifies the peer by the dialed address and port.
// Dial falls back to plain TCP if the peer runs another implementation, or has
// no such listener. Dialing the port in Peer.Endpoint connects to the inbox itself.
//
// The network's Listen method has two modes. Listen("tcp", address) accepts connections both
// through the inbox and on an ordinary socket, which serves peers that use plain TCP.
// Listen("inbox", address) accepts connections only through the inbox: use it if you already have
// a socket on that port. The host * stands for the addresses on which the inbox listens.
func (n *Node) PeerNetwork(peer ID) Network {
	network := n.dialNetwork(func(ctx context.Context, address string) (net.Conn, error) {
		return n.dialListener(ctx, peer, address)
	})
	network.ListenFunc = n.listen
	return network
}

// dialListener implements Dial of PeerNetwork.
func (n *Node) dialListener(ctx context.Context, peer ID, address string) (net.Conn, error) {
	at, _ := netip.ParseAddrPort(address) // invalid for a host name
	if peer.IsZero() {
		n.mu.Lock()
		peer, _ = n.mu.engine.ListenerAt(at)
		n.mu.Unlock()
	}
	route, _ := n.route(peer)
	if port, ok := listenerPort(address); ok && route.Preambles {
		if n.isInboxPort(peer, port) {
			return n.connectInbox(ctx, peer, preamble.Listener) // the inbox itself needs no preamble
		}
		nc, err := n.openInbox(ctx, peer, preamble.Preamble{Kind: preamble.Listener, Port: port})
		var refusal preamble.Status
		isRefused := errors.As(err, &refusal)
		mayDialItself := route.Path == node.Direct || refusal == preamble.NoListener
		if !isRefused || !mayDialItself {
			return nc, err
		}
	}
	if inbox := route.Remote.Addr(); inbox.WithZone("") == at.Addr() && at.IsValid() {
		address = netip.AddrPortFrom(inbox, at.Port()).String() // announced endpoints lack the zone of a link-local address
	}
	nc, err := n.dialSocket(ctx, address, false)
	if err != nil {
		return nil, err
	}
	return n.track(nc, ID{}, ID{}), nil
}

// isInboxPort reports whether port is that of the endpoint of peer.
func (n *Node) isInboxPort(peer ID, port uint16) bool {
	p, _ := n.Peer(peer)
	endpoint, err := zre.ParseEndpoint(p.Endpoint)
	return err == nil && endpoint.Port == port
}

func listenerPort(address string) (uint16, bool) {
	_, port, _ := net.SplitHostPort(address) // "" after an error
	at, err := netip.ParseAddrPort("[::]:" + port)
	return at.Port(), err == nil && at.Port() != 0
}

// portListener is a listener that the inbox passes connections to.
type portListener struct {
	*tunnel.Listener
	bound netip.Addr // the address that it is restricted to; unspecified for none
}

// listen implements Listen of PeerNetwork.
func (n *Node) listen(network, address string) (net.Listener, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	followsInbox := host == "*"
	if followsInbox {
		host = ""
		if inbox := n.inbox.Addr().Addr(); !inbox.IsUnspecified() {
			host = inbox.String()
		}
		address = net.JoinHostPort(host, port)
	}
	if network == "inbox" {
		if host == "" {
			address = net.JoinHostPort("::", port)
		}
		at, err := netip.ParseAddrPort(address)
		if err != nil {
			return nil, err
		}
		l, err := n.addListener(at)
		if err != nil {
			return nil, err
		}
		return l, nil
	}
	socket, err := tunnel.ListenTCP(n.network, address)
	if err != nil {
		return nil, err
	}
	l, err := n.addListener(netif.AddrPort(socket.Addr()))
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	l.AcceptFrom(socket, func(nc net.Conn) net.Conn {
		if followsInbox && !n.serves(netif.AddrPort(nc.LocalAddr()).Addr()) {
			return nil
		}
		return n.track(nc, ID{}, ID{})
	})
	return l, nil
}

// addListener makes the inbox serve the port of at, and notifies peers.
func (n *Node) addListener(at netip.AddrPort) (*portListener, error) {
	n.mu.Lock()
	defer n.unlock()
	if at.Port() == 0 || n.mu.paths.listeners[at.Port()] != nil {
		return nil, fmt.Errorf("zyre: cannot serve port %d through the inbox: the port must be non-zero and not in use", at.Port())
	}
	if n.mu.paths.listeners == nil {
		n.mu.paths.listeners = map[uint16]*portListener{}
	}
	l := &portListener{bound: at.Addr()}
	l.Listener = tunnel.NewListener(at, func() {
		n.mu.Lock()
		defer n.unlock()
		delete(n.mu.paths.listeners, at.Port())
		n.announceListeners()
	})
	n.mu.paths.listeners[at.Port()] = l
	n.announceListeners()
	return l, nil
}

// announceListeners reports the listeners' ports to the engine. The caller must hold mu.
func (n *Node) announceListeners() {
	n.stepLocked(&node.Listening{Ports: slices.Sorted(maps.Keys(n.mu.paths.listeners))})
}

// passToListener gives a connection of the inbox to the listener on port. Only listeners of
// PeerNetwork are served, so the inbox is not a proxy to other programs on this host.
func (n *Node) passToListener(nc net.Conn, port uint16, from ID) preamble.Status {
	n.mu.Lock()
	l := n.mu.paths.listeners[port]
	n.mu.Unlock()
	if l == nil || !listensAt(l.bound, netif.AddrPort(nc.LocalAddr()).Addr()) {
		return preamble.NoListener
	}
	if !isRelayed(nc) {
		nc = n.track(nc, from, ID{}) // asRelayed already tracks relayed connections
	}
	if n.answer(nc, preamble.OK) {
		l.Deliver(nc, n.limits.Handshake)
	}
	return preamble.OK
}
