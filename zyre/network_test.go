package zyre

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestKilledNodeIsNoticedWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob := l.start(t, Config{Name: "alice"}), l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		began := time.Now()
		l.kill(bob)
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonRefused {
			t.Errorf("EXIT is %s", &exit)
		}
		if took := time.Since(began); took > time.Second {
			t.Errorf("noticed after %s", took)
		}
	})
}

// If a connection breaks, its messages are sent again and arrive once. The application
// gets no event.
func TestBrokenConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob := l.start(t, Config{Name: "alice"}), l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		said := 0
		for range 20 {
			began := time.Now()
			for range 10 {
				send(t, alice.Whisper(t.Context(), bob.ID(), []byte(strconv.Itoa(said))))
				said++
			}
			l.unplug()
			for n := said - 10; n < said; n++ {
				ev := until(t, bob, "whispers", func(ev *Event) bool { return ev.Kind == Whisper || ev.Kind == Exit })
				if ev.Kind == Exit || string(ev.Frames[0]) != strconv.Itoa(n) {
					t.Fatalf("%s, and not whisper %d", &ev, n)
				}
			}
			if took := time.Since(began); took > 3*time.Second {
				t.Errorf("connected again after %s", took)
			}
			<-time.After(10 * time.Second)
			undisturbed(t, alice)
			undisturbed(t, bob)
			roundTrip(t, bob, alice)
		}
	})
}

func TestStaticPeersAndClusters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		one := l.start(t, Config{Name: "one", BeaconPort: -1, Cluster: "A"})
		two := l.start(t, Config{Name: "two", BeaconPort: -1, Cluster: "A", Peers: one.Endpoints()})
		awaitConnected(t, one, two)
		three := l.start(t, Config{Name: "three", BeaconPort: -1, Cluster: "B"})
		send(t, three.Connect(one.Endpoints()[0]))
		<-time.After(10 * time.Second)
		if len(three.Peers()) != 0 || len(one.Peers()) != 1 {
			t.Errorf("clusters met: %v", three.Peers())
		}
		// A static peer is dialed repeatedly, even after it has left.
		host := one.inbox.(*memInbox).at
		send(t, one.Close(t.Context()))
		awaitEvent(t, two, Exit, one)
		<-time.After(time.Minute)
		back, err := start(t.Context(), Config{Name: "back", BeaconPort: -1, Cluster: "A", Listen: host.String()},
			&memHost{lan: l, addr: host.Addr()})
		send(t, err)
		awaitEvent(t, two, Enter, back)
		send(t, back.Close(t.Context()))
	})
}

// Two nodes behind one NAT advertise the same address and port. They connect at the addresses of
// their beacons. In C, each mistakes the other's HELLO for its own.
func TestNodesThatAdvertiseOneEndpointConnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		advertised := []string{"tcp://203.0.113.7:9000"}
		alice := l.start(t, Config{Name: "alice", Advertise: advertised})
		bob := l.start(t, Config{Name: "bob", Advertise: advertised})
		awaitConnected(t, alice, bob)
		<-time.After(time.Minute)
		roundTrip(t, alice, bob)
		undisturbed(t, alice)
		undisturbed(t, bob)
	})
}

// The inbox listens on all addresses, so a new address only has to be announced.
func TestAddressChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLAN().start(t, Config{})
		port := n.inbox.Addr().Port()
		n.mu.Lock() // the node is reading its own first beacon
		n.inbox = anywhere{n.inbox}
		n.mu.Unlock()
		air := beaconHandler{n}
		air.Changed(nil, nil)
		if eps := n.Endpoints(); len(eps) != 0 {
			t.Errorf("endpoints %v without a network", eps)
		}
		air.Changed(nil, []netip.Prefix{netip.MustParsePrefix("192.0.2.7/24")})
		want := "tcp://" + netip.AddrPortFrom(netip.MustParseAddr("192.0.2.7"), port).String()
		if eps := n.Endpoints(); !slices.Equal(eps, []string{want}) {
			t.Errorf("endpoints %v, want %s", eps, want)
		}
		// The first endpoint is one that other hosts can use.
		air.Changed(nil, []netip.Prefix{
			netip.MustParsePrefix("127.0.0.1/8"), netip.MustParsePrefix("fe80::7/64"), netip.MustParsePrefix("192.0.2.7/24"),
		})
		link := "tcp://" + netip.AddrPortFrom(netip.MustParseAddr("fe80::7"), port).String()
		local := "tcp://" + netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port).String()
		if eps := n.Endpoints(); !slices.Equal(eps, []string{want, link, local}) {
			t.Errorf("endpoints %v, want %s first", eps, want)
		}
	})
}

// anywhere is an inbox that listens on all addresses.
type anywhere struct{ listener }

func (a anywhere) Addr() netip.AddrPort {
	return netip.AddrPortFrom(netip.IPv6Unspecified(), a.listener.Addr().Port())
}

// A malformed beacon, and a beacon of the node itself, have no effect.
func TestInvalidAndOwnBeaconsAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		n := l.start(t, Config{})
		<-time.After(5 * time.Second) // it hears its own beacons
		for _, data := range []string{"", "ZRE", "ZRE\x01", "not a beacon, of 22 b.", strings.Repeat("x", 512)} {
			beaconHandler{n}.Heard(beacon.Packet{Data: []byte(data), From: netip.MustParseAddrPort("10.0.0.9:5670")})
		}
		if s := n.Stats(); s.Beacons != 0 || s.Connections != 0 {
			t.Errorf("%+v", s)
		}
	})
}

func TestLogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log hosttest.Buffer
		l := newLAN()
		n := l.start(t, Config{
			Name: "alice", Peers: []string{"tcp://10.0.0.99:1"}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
		})
		<-time.After(time.Hour) // with a peer that never answers
		send(t, n.Close(t.Context()))
		text := log.String()
		lines := strings.Count(text, "\n")
		if !strings.Contains(text, "node=alice") || !strings.Contains(text, "10.0.0.99:1") || lines >= 20 {
			t.Errorf("%d lines in an hour, the first: %.500s", lines, text)
		}
	})
}

// A log handler may use the node, and may be slow.
func TestLoggerMayCallTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var n *Node
		called := make(chan int, 100)
		h := handlerFunc(func() { called <- len(n.Peers()) })
		l := newLAN()
		n = l.start(t, Config{Logger: slog.New(h)})
		send(t, n.Connect("tcp://10.0.0.99:1"))
		<-called
	})
}

// handlerFunc is a slog.Handler that does something for each record.
type handlerFunc func()

func (f handlerFunc) Enabled(context.Context, slog.Level) bool  { return true }
func (f handlerFunc) Handle(context.Context, slog.Record) error { f(); return nil }
func (f handlerFunc) WithAttrs([]slog.Attr) slog.Handler        { return f }
func (f handlerFunc) WithGroup(string) slog.Handler             { return f }

// A peer finds the advertised endpoint that works, even if the first one does not. A third-party
// peer only learns the first.
func TestAdvertiseSeveral(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		one := l.start(t, Config{Name: "one", BeaconPort: -1})
		host := l.host()
		at := netip.AddrPortFrom(host.addr, 40007).String()
		two, err := start(t.Context(), Config{
			Name: "two", BeaconPort: -1, Listen: at, Peers: one.Endpoints(),
			Advertise: []string{"tcp://198.51.100.1:7000", "tcp://" + at},
		}, host)
		send(t, err)
		defer two.Close(context.Background())
		enter := awaitEvent(t, one, Enter, two)
		if enter.Endpoint != "tcp://"+at || enter.Headers["X-ZYRE-ENDPOINTS"] != "tcp://"+at {
			t.Errorf("%+v", enter)
		}
	})
}
