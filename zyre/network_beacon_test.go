package zyre

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// tunnelNetwork is a Network with only the required features: no broadcasts, no CloseWrite, and its own
// type of addresses.
type tunnelNetwork struct {
	Network
	down atomic.Bool
}

type (
	tunnelAddr     struct{ net.Addr }
	tunnelConn     struct{ net.Conn }
	tunnelListener struct{ net.Listener }
)

func (c tunnelConn) LocalAddr() net.Addr  { return tunnelAddr{c.Conn.LocalAddr()} }
func (c tunnelConn) RemoteAddr() net.Addr { return tunnelAddr{c.Conn.RemoteAddr()} }

// Addr has no host, like a listener on all addresses.
func (l tunnelListener) Addr() net.Addr {
	return tunnelAddr{&net.TCPAddr{Port: l.Listener.Addr().(*net.TCPAddr).Port}}
}

func (l tunnelListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return tunnelConn{c}, err
}

func (n *tunnelNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := n.Network.Dial(ctx, network, address)
	return tunnelConn{c}, err
}

func (n *tunnelNetwork) Listen(network, address string) (net.Listener, error) {
	l, err := n.Network.Listen(network, address)
	return tunnelListener{l}, err
}

func (n *tunnelNetwork) ListenPacket(_, _ string) (net.PacketConn, error) {
	return nil, errors.ErrUnsupported
}

func (n *tunnelNetwork) Addrs() []netip.Prefix {
	if n.down.Load() {
		return nil
	}
	return n.Network.Addrs()
}

func TestTunnel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		subnet := memnet.New(1)
		here := &tunnelNetwork{Network: subnet.Add("here").Boot()}
		there := &tunnelNetwork{Network: subnet.Add("there").Boot()}
		if _, err := Start(t.Context(), Config{Network: here}); err == nil || !strings.Contains(err.Error(), "BeaconPort") {
			t.Errorf("with beacons: %v", err)
		}
		here.down.Store(true)
		alice, err := Start(t.Context(), Config{Network: here, BeaconPort: -1})
		send(t, err)
		defer alice.Close(t.Context())
		if eps := alice.Endpoints(); len(eps) != 0 || alice.Network() != here {
			t.Errorf("endpoints %v without an address, on %v", eps, alice.Network())
		}
		here.down.Store(false)
		<-time.After(2 * time.Second)
		bob, err := Start(t.Context(), Config{Network: there, BeaconPort: -1, Peers: alice.Endpoints()})
		send(t, err)
		defer bob.Close(t.Context())
		awaitConnected(t, alice, bob)
		roundTrip(t, alice, bob)
	})
}
