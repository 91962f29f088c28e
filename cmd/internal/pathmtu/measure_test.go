package pathmtu

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMeasureEstimatesTheSize(t *testing.T) {
	for _, link := range []zyretest.Link{{}, slowLink} {
		for mtu, want := range map[int64]int{1492: 1492, 1400: 1400, 1399: 1380, 1280: 1280, 600: 576} {
			simulatePair(t, 1, link, func(t *testing.T, p *pair) {
				p.near.network.mtu.Store(mtu)
				got := Measure(t.Context(), p.near.node, &p.peer)
				if got.Verdict != Drops || got.Hole.Passes != want || got.Hole.Dropped != 1500 || got.Hole.Peer != p.peer.ID {
					t.Errorf("MTU %d on %+v: verdict %d, hole %#v, want size %d", mtu, link, got.Verdict, got.Hole, want)
				}
			})
		}
	}
}

func TestMeasureOverReverseConnections(t *testing.T) {
	for mtu, want := range map[int64]Verdict{0: Passes, 1400: Drops} {
		for _, firewalled := range []string{"near", "far"} {
			simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
				p.blockIncoming(t, map[string]*member{"near": p.near, "far": p.far}[firewalled])
				p.near.network.mtu.Store(mtu)
				peer, _ := p.near.node.Peer(p.peer.ID)
				if got := Measure(t.Context(), p.near.node, &peer); got.Verdict != want {
					t.Errorf("firewall at %s, MTU %d: got %+v", firewalled, mtu, got)
				}
			})
		}
	}
}

// Without its zone, the endpoint cannot be dialed, so the probe must take the session's route.
func TestMeasureToALinkLocalEndpoint(t *testing.T) {
	for mtu, want := range map[int64]Verdict{0: Passes, 1400: Drops} {
		simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
			p.near.network.mtu.Store(mtu)
			peer := p.peer
			peer.Endpoint = strings.Replace(peer.Endpoint, HostOf(&peer).String(), "[fe80::2]", 1)
			if got := Measure(t.Context(), p.near.node, &peer); got.Verdict != want {
				t.Errorf("MTU %d: got %+v", mtu, got)
			}
		})
	}
}

func TestAProbeOfALinkLocalEndpointWaitsForTheNextSession(t *testing.T) {
	simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
		peer := p.peer
		peer.Endpoint = strings.Replace(peer.Endpoint, HostOf(&peer).String(), "[fe80::2]", 1)
		p.lan.Partition(p.near.Host)
		pass(time.Minute)
		if _, isConnected := p.near.node.Peer(peer.ID); isConnected {
			t.Fatal("the session has not ended")
		}
		p.near.network.mtu.Store(1400)
		p.lan.Heal()
		if verdict, _ := p.watch.check(t.Context(), &peer); verdict != Drops {
			t.Errorf("the verdict is %v, want %v", verdict, Drops)
		}
	})
}

func TestMeasureOnHealthyPaths(t *testing.T) {
	for _, link := range []zyretest.Link{{}, slowLink} {
		simulatePair(t, 1, link, func(t *testing.T, p *pair) {
			dials := p.near.network.dials.Load()
			if got := Measure(t.Context(), p.near.node, &p.peer); got.Verdict != Passes {
				t.Errorf("on %+v: %+v", link, got)
			}
			if n := p.near.network.dials.Load() - dials; n != 1 {
				t.Errorf("%d connections on %+v, want 1", n, link)
			}
		})
	}
}

func TestMeasureDoesNotBlameLoss(t *testing.T) {
	for seed := range uint64(5) {
		simulatePair(t, seed, slowLink, func(t *testing.T, p *pair) {
			lossy := slowLink
			lossy.Loss = 0.3
			p.lan.SetLink(p.near.Host, p.far.Host, lossy)
			for range 10 {
				if got := Measure(t.Context(), p.near.node, &p.peer); got.Verdict == Drops {
					t.Fatal(got.Hole.Text())
				}
			}
		})
	}
}

func TestMeasureDoesNotBlameOutages(t *testing.T) {
	link := zyretest.Link{Delay: 10 * time.Millisecond}
	for begin := time.Duration(0); begin <= 60*time.Millisecond; begin += 15 * time.Millisecond {
		for _, length := range []time.Duration{time.Second, probeTimeout, 20 * time.Second} {
			simulatePair(t, 1, link, func(t *testing.T, p *pair) {
				result := make(chan Result, 1)
				go func() { result <- Measure(t.Context(), p.near.node, &p.peer) }()
				pass(begin)
				p.lan.Cut(p.near.Host, p.far.Host)
				pass(length)
				p.lan.Heal()
				if got := <-result; got.Verdict == Drops {
					t.Errorf("outage of %v after %v: %s", length, begin, got.Hole.Text())
				}
			})
		}
	}
}

// A probe over real sockets leaves the session alone, and causes no finding at the peer.
func TestProbeDoesNotDisturbThePeer(t *testing.T) {
	for name, security := range map[string]*zyre.Security{"open": nil, "encrypted": {Allow: zyre.AllowAny}} {
		t.Run(name, func(t *testing.T) {
			far := zyretest.Start(t, zyre.Config{Name: "far", Security: security})
			near := zyretest.Start(t, zyre.Config{Name: "near", Security: security}, far)
			peer, err := near.WaitPeer(t.Context(), "far")
			if err != nil {
				t.Fatal(err)
			}
			before := far.Diagnose()
			defer far.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
				if ev.Kind == zyre.Exit {
					t.Errorf("the session ended: %s", ev.Reason)
				}
			}})()
			peer.RTT = maxRoundTrip // the machine may be busy
			if got := Measure(t.Context(), near, &peer); got.Verdict != Passes || got.Interface == "" || got.isLibzmq {
				t.Fatalf("got %+v", got)
			}
			zyretest.Wait(t, func() bool { return far.Diagnose().Inbox.Others > before.Inbox.Others }, "the probe is counted")
			after := far.Diagnose()
			if after.Inbox.Mechanism+after.Inbox.NotZMTP > 0 || len(after.Findings) > len(before.Findings) || len(after.Troubles) > len(before.Troubles) {
				t.Errorf("inbox %+v, findings %v, troubles %v", after.Inbox, after.Findings, after.Troubles)
			}
		})
	}
}

func TestAdvice(t *testing.T) {
	v4, v6 := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")
	for _, c := range []struct {
		hole       Hole
		goos, want string
	}{
		{Hole{Host: v4, Interface: "wg0", Passes: 1380}, "linux", "sudo ip link set dev wg0 mtu 1380"},
		{Hole{Host: v4, Interface: "wg0", Passes: 1380}, "linux", "sudo ifconfig en0 mtu 1380"},
		{Hole{Host: v4, Interface: "utun3"}, "darwin", "sudo ifconfig utun3 mtu 1280"},
		{Hole{Host: v6, Interface: "Wi-Fi", Passes: 1400}, "windows", `netsh interface ipv6 set subinterface "Wi-Fi" mtu=1400`},
		{Hole{Host: v4, Inbound: true}, "linux", "if the peer's host runs Linux"},
	} {
		if got := c.hole.adviceOn(c.goos); !strings.Contains(got, c.want) {
			t.Errorf("on %s, the advice lacks %q:\n%s", c.goos, c.want, got)
		}
	}
}
