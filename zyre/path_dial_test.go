package zyre

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
)

// oneInterface is a beacon that serves a single address.
type oneInterface struct {
	broadcaster
	addr netip.Addr
}

func (b oneInterface) Serves(local netip.Addr) bool { return local == b.addr }

// dialingNode returns a node that can only dial. Its inbox claims to be bound to listen. If served
// is not empty, that is the address of the interface that the user has chosen.
func dialingNode(t *testing.T, listen, served string) *Node {
	t.Helper()
	engine, err := node.New(node.Config{ID: ID{1}, Port: 40000})
	send(t, err)
	n := &Node{inbox: &memInbox{at: netip.AddrPortFrom(netip.MustParseAddr(listen), 40000)}}
	n.mu.engine = engine
	n.limits.Handshake = waitTimeout
	n.dials.ctx = t.Context()
	if served != "" {
		n.selective = true
		n.beacon.socket = oneInterface{addr: netip.MustParseAddr(served)}
	}
	return n
}

func listenOnLoopback(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	send(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func TestGuardedDialsStayInTheNetworksOfTheInbox(t *testing.T) {
	// With Config.Network, the source address is known only after the dial.
	custom := &tunnel.Network{DialFunc: func(ctx context.Context, address string) (net.Conn, error) {
		return tunnel.DialTCP(ctx, nil, address, waitTimeout)
	}}
	for _, c := range []struct {
		name, listen, served string
		guarded              bool
		want                 error
	}{
		{"no restriction", "::", "", true, nil},
		{"Listen on this address", "127.0.0.1", "", true, nil},
		{"Listen on another address", "192.0.2.1", "", true, errRestricted},
		{"this Interface", "::", "127.0.0.1", true, nil},
		{"another Interface", "::", "192.0.2.1", true, errRestricted},
		{"an address that the user has chosen", "192.0.2.1", "", false, nil},
	} {
		for name, network := range map[string]Network{"system": nil, "custom": custom} {
			n := dialingNode(t, c.listen, c.served)
			n.network = network
			nc, err := n.dialSocket(t.Context(), listenOnLoopback(t).Addr().String(), c.guarded)
			if !errors.Is(err, c.want) {
				t.Errorf("%s, %s network: %v, want %v", c.name, name, err, c.want)
			}
			if err == nil {
				nc.Close()
			}
		}
	}
}

func TestARestrictedNodeOpensNoReverseConnectionElsewhere(t *testing.T) {
	l := listenOnLoopback(t)
	n := dialingNode(t, "192.0.2.1", "")
	if err := n.callBack(&node.Callback{Peer: ID{2}, Remote: netif.AddrPort(l.Addr())}); !errors.Is(err, errRestricted) {
		t.Errorf("%v, want %v", err, errRestricted)
	}
	// Connections are accepted in order, so this one is the first unless the node has connected.
	marker, err := net.Dial("tcp", l.Addr().String())
	send(t, err)
	defer marker.Close()
	first, err := l.Accept()
	send(t, err)
	defer first.Close()
	if first.RemoteAddr().String() != marker.LocalAddr().String() {
		t.Error("the node has connected before it checked its source address")
	}
}
