package zyre_test

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// privateNetwork is a host that announces a private address, which no other host can dial. Its
// simulated address acts as that of a VPN or, with nat, as that of a NAT with a forwarded port.
type privateNetwork struct {
	zyre.Network
	private netip.Addr
	nat     bool
}

func (n privateNetwork) Addrs() []netip.Prefix {
	return []netip.Prefix{netip.PrefixFrom(n.private, 24)}
}

func (n privateNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, network, address)
	if err != nil || !n.nat {
		return conn, err
	}
	return translatedConn{conn, n.private}, nil
}

func (n privateNetwork) Listen(network, address string) (net.Listener, error) {
	l, err := n.Network.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return wildcardListener{l}, nil
}

// wildcardListener listens on all addresses. A simulated listener reports that of its host.
type wildcardListener struct{ net.Listener }

func (l wildcardListener) Addr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4zero, Port: int(netip.MustParseAddrPort(l.Listener.Addr().String()).Port())}
}

// translatedConn is a connection as a host behind NAT sees it.
type translatedConn struct {
	net.Conn
	local netip.Addr
}

func (c translatedConn) LocalAddr() net.Addr { return &net.TCPAddr{IP: c.local.AsSlice(), Port: 50000} }

func TestGossipOverVPNAndNAT(t *testing.T) {
	for name, nat := range map[string]bool{"VPN": false, "NAT": true} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { testPrivateLeaves(t, lan, nat) })
		})
	}
}

func testPrivateLeaves(t *testing.T, lan *zyretest.LAN, nat bool) {
	var hub *zyre.GossipHub
	lan.Host("hub", func(ctx context.Context, _ string) (err error) {
		if hub, err = zyre.ServeGossip(ctx, zyre.Config{GossipBind: []string{"tcp://*:7000"}}, nil); err != nil {
			return err
		}
		<-ctx.Done()
		return hub.Close(ctx)
	})
	nodes := make(chan *zyre.Node, 2)
	for _, private := range []string{"192.168.1.2", "192.168.2.2"} {
		lan.Host("at-"+private, func(ctx context.Context, _ string) error {
			simulated, err := virtual.Choose(ctx, nil)
			if err != nil {
				return err
			}
			n, err := zyre.Start(ctx, zyre.Config{
				Network:    privateNetwork{simulated, netip.MustParseAddr(private), nat},
				BeaconPort: -1, GossipConnect: []string{"tcp://hub:7000"}, Discard: true,
			})
			if err != nil {
				return err
			}
			nodes <- n
			<-ctx.Done()
			return n.Close(ctx)
		})
	}
	time.Sleep(3 * time.Second)
	if peers := (<-nodes).Peers(); len(peers) != 1 {
		t.Errorf("the node has the peers %v; the hub has %v", peers, hub.Tuples())
	}
	for _, tuple := range hub.Tuples() {
		isOwn := !strings.HasPrefix(tuple.Key, "observed/")
		if isPrivate := strings.Contains(tuple.Value, "192.168."); isPrivate != (isOwn && nat) {
			t.Errorf("the hub has %v", tuple)
		}
	}
}
