package memnet

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// sources returns the sorted senders of the datagrams that arrive within a second.
func sources(c net.PacketConn) (all []string) {
	c.SetReadDeadline(time.Now().Add(time.Second))
	for {
		_, from, err := c.ReadFrom(make([]byte, 1))
		if err != nil {
			slices.Sort(all)
			return all
		}
		all = append(all, from.String())
	}
}

func TestALinkLocalConnectionOutlastsANewIPv4Address(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		const address = "[fe80::2%eth0]:1"
		p.b.host.AddLinkLocal()
		if got := fmt.Sprint(p.b.Addrs()); got != "[10.0.0.2/16 fe80::2/64]" {
			t.Errorf("the addresses are %s", got)
		}
		if _, err := p.a.Dial(t.Context(), "tcp", address); !errors.Is(err, syscall.ENETUNREACH) {
			t.Errorf("dialing from a host without IPv6: got %v, want ENETUNREACH", err)
		}
		p.a.host.AddLinkLocal()
		dialed := check.Must(p.a.Dial(t.Context(), "tcp", address))
		accepted := check.Must(p.listener.Accept())
		if got := dialed.RemoteAddr().String(); got != address {
			t.Errorf("the connection leads to %s, want %s", got, address)
		}
		if got := accepted.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().String(); got != "fe80::1%eth0" {
			t.Errorf("the connection comes from %s", got)
		}
		p.b.Renumber()
		check.Must(dialed.Write([]byte("x")))
		if _, err := accepted.Read(make([]byte, 1)); err != nil {
			t.Errorf("after a new IPv4 address: %v", err)
		}
	})
}

func TestABroadcastArrivesOverEachSharedFamily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		sender := check.Must(p.a.ListenPacket("udp", ":1"))
		receiver := check.Must(p.b.ListenPacket("udp", ":1"))
		for _, step := range []struct {
			upgraded *Process
			want     []string
		}{
			{p.a, []string{"10.0.0.1:1"}},
			{p.b, []string{"10.0.0.1:1", "[fe80::1%eth0]:1"}},
		} {
			step.upgraded.host.AddLinkLocal()
			check.Must(sender.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv4bcast, Port: 1}))
			if got := sources(receiver); !slices.Equal(got, step.want) {
				t.Errorf("the broadcast comes from %v, want %v", got, step.want)
			}
		}
	})
}

func TestARoamingListenerReportsTheUnspecifiedAddress(t *testing.T) {
	l := check.Must(Roaming{New(1).Add("a").Boot()}.Listen("tcp", ":1"))
	if got := l.Addr().String(); got != "[::]:1" {
		t.Errorf("got %s, want [::]:1", got)
	}
}
