package pieces

import (
	"context"
	"net"
	"net/netip"
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/link"
)

// distantNetwork makes loopback connections look as if they led to another host.
type distantNetwork struct{ link.Network }

func (distantNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return distantConn{conn}, nil
}

type distantConn struct{ net.Conn }

func (distantConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 1} }

func TestOnlyASourceOnThisHostMayNameLoopbackHolders(t *testing.T) {
	t.Parallel()
	for _, isDistant := range []bool{false, true} {
		alice := newPeer(t, true)
		bob := newPeer(t, false)
		if isDistant {
			bob.cfg.Network = distantNetwork{}
		}
		data, e := alice.publish(4)
		holder := &impostor{t: t, layout: swarm.LayoutOf(e.Size), data: data}
		holder.answer = func(i *impostor, conn *link.Conn, m *swarm.Msg) { i.say(conn, i.validPiece(m.Piece)) }
		holder.enter(alice, &e)
		g := bob.get(e, nil)
		g.run(t.Context(), alice)
		g.has(data)
		if wasAsked := holder.asked.Load() > 0; wasAsked == isDistant {
			t.Errorf("the publisher is on another host: %v, and the loopback holder was asked: %v", isDistant, wasAsked)
		}
	}
}

// A holder may have connected to the publisher over IPv6, although this host has used IPv4.
func TestLinkLocalHoldersAreDialedOnTheInterfaceOfThePublisher(t *testing.T) {
	t.Parallel()
	alice := newPeer(t, true)
	data, e := alice.publish(1)
	g := newPeer(t, false).get(e, nil)
	if zone := g.zone(); zone != "" {
		t.Errorf("without a publisher, the zone is %q", zone)
	}
	g.run(t.Context(), alice)
	g.has(data)
	index, _ := strconv.Atoi(g.zone())
	if ifc, err := net.InterfaceByIndex(index); err != nil || ifc.Flags&net.FlagLoopback == 0 {
		t.Errorf("the zone %q is not the loopback interface: %v", g.zone(), err)
	}
	g.sources[0].holder.Addr = netip.MustParseAddrPort("[fe80::1%wire]:1")
	if zone := g.zone(); zone != "wire" {
		t.Errorf("the zone is %q, want that of the publisher's address", zone)
	}
}

func TestLeavesAndPrivateDownloadsAnnounceNoPort(t *testing.T) {
	t.Parallel()
	_, e := newPeer(t, true).publish(1)
	for _, tt := range []struct{ isLeaf, isPrivate, announces bool }{{announces: true}, {isLeaf: true}, {isPrivate: true}} {
		bob := newPeer(t, false)
		bob.cfg.IsLeaf = tt.isLeaf
		g := bob.get(e, nil)
		g.job.IsPrivate = tt.isPrivate
		if port := g.holderPort(); (port != 0) != tt.announces {
			t.Errorf("%+v: the port is %d", tt, port)
		}
	}
}
