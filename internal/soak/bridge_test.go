package soak

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// site is a mesh with two bridges, and a member that shouts numbers and offers a service with
// the name of the site.
type site struct {
	name, other string
	port        int // of beacons, which separates the sites
	bridges     []*zyretest.Host
	mesh        *service.Mesh

	mu    sync.Mutex
	quiet bool
	said  int
	heard []int // from the other site
}

func (s *site) member(ctx context.Context, _ string) error {
	node := must(zyre.Start(ctx, zyre.Config{BeaconPort: s.port, Groups: []string{talkGroup}}))
	defer node.Close(ctx)
	s.mesh = must(service.Attach(node, service.Options{}))
	defer s.mesh.Close(ctx)
	must(s.mesh.Serve(s.name, func(context.Context, *service.Request) ([]byte, error) { return []byte(s.name), nil }))
	go func() {
		for sleep(ctx, 15*time.Second); ctx.Err() == nil; sleep(ctx, 700*time.Millisecond) {
			s.mu.Lock()
			if !s.quiet {
				s.said++
				node.TryShout(talkGroup, []byte(strconv.Itoa(s.said)))
			}
			s.mu.Unlock()
		}
	}()
	for ev := range node.Events(ctx) {
		if _, crossed := bridge.Origin(ev); crossed {
			s.mu.Lock()
			s.heard = append(s.heard, must(strconv.Atoi(string(ev.Frames[0]))))
			s.mu.Unlock()
		}
	}
	return nil
}

func (s *site) bridge(ctx context.Context, _ string) error {
	node := must(zyre.Start(ctx, zyre.Config{BeaconPort: s.port}))
	defer node.Close(ctx)
	cfg := bridge.Config{
		URL: "nats://" + natsAddress, Site: s.name,
		Groups: []string{talkGroup}, Export: []string{s.name}, Import: []string{s.other},
		Options: []nats.Option{nats.SetCustomDialer(&natsDialer{network: node.Network()})},
	}
	for ; ctx.Err() == nil; sleep(ctx, 100*time.Millisecond) {
		if b, err := bridge.Connect(ctx, node, cfg); err == nil {
			<-ctx.Done()
			return b.Close(context.Background())
		}
	}
	return nil
}

// sites are two sites and their server.
type sites struct {
	lan  *zyretest.LAN
	hub  *zyretest.Host
	a, b *site
}

// uplinks slows down the links to the server. Then the bridges restart in turn.
func uplinks(link zyretest.Link) func(*sites) {
	return func(w *sites) {
		for _, h := range slices.Concat(w.a.bridges, w.b.bridges) {
			setLinks(w.lan, []*zyretest.Host{h, w.hub}, link)
		}
		inTurn((*zyretest.Host).Stop)(w)
	}
}

// inTurn ends and restarts one bridge after the other.
func inTurn(end func(*zyretest.Host)) func(*sites) {
	return func(w *sites) {
		for _, h := range slices.Concat(w.a.bridges, w.b.bridges) {
			end(h)
			time.Sleep(40 * time.Second)
			h.Start()
			time.Sleep(70 * time.Second)
		}
	}
}

// outage cuts the first site off the server.
func outage(d time.Duration) func(*sites) {
	return func(w *sites) {
		for _, h := range w.a.bridges {
			w.lan.Cut(h, w.hub)
			w.lan.Cut(w.hub, h)
		}
		time.Sleep(d)
		w.lan.Heal()
	}
}

func wrongClocks(w *sites) {
	w.a.bridges[0].SetClock(time.Unix(0, 0))
	w.b.bridges[1].SetClock(threeHoursAhead)
	inTurn((*zyretest.Host).Stop)(w)
}

// Shouts cross once and in order, and services can be called. Some faults may lose or repeat
// shouts, as docs/sites.md says: then this holds for the shouts after them.
func TestBridges(t *testing.T) {
	for _, c := range []struct {
		name  string
		play  func(*sites)
		lossy bool
		known string
	}{
		{name: "kills", play: inTurn((*zyretest.Host).Kill)},
		{name: "powerOffs", play: inTurn((*zyretest.Host).PowerOff)},
		{name: "64kbit", play: uplinks(zyretest.Link{Rate: 8000})},
		{name: "1Mbit", play: uplinks(zyretest.Link{Rate: 125_000, Delay: 50 * time.Millisecond})},
		{name: "rtt1s", play: uplinks(zyretest.Link{Delay: 500 * time.Millisecond}), known: "far services are not imported"},
		{name: "clocks", play: wrongClocks},
		{name: "outage", play: outage(40 * time.Second)},
		{name: "hourApart", play: outage(time.Hour), lossy: true},
		{name: "chaos", lossy: true, play: func(w *sites) {
			w.lan.Chaos(5*time.Minute, zyretest.AllFaults, append(slices.Concat(w.a.bridges, w.b.bridges), w.hub)...)
		}},
	} {
		simulate(t, c.name, func(t *testing.T, lan *zyretest.LAN, _ uint64) {
			skipKnown(t, c.known)
			w := &sites{
				lan: lan, hub: lan.Host("hub", natsHub),
				a: &site{name: "a", other: "b", port: 6001},
				b: &site{name: "b", other: "a", port: 6002},
			}
			for _, s := range []*site{w.a, w.b} {
				lan.Host(s.name, s.member)
				for i := range 2 {
					s.bridges = append(s.bridges, lan.Host(fmt.Sprint(s.name, "-bridge", i), s.bridge))
				}
			}
			time.Sleep(30 * time.Second)
			c.play(w)
			time.Sleep(90 * time.Second)
			w.a.check(t, w.b, c.lossy)
			w.b.check(t, w.a, c.lossy)
		})
	}
}

// check checks what s gets from the other site.
func (s *site) check(t *testing.T, from *site, lossy bool) {
	from.mu.Lock()
	from.quiet = true
	said := from.said
	from.mu.Unlock()
	time.Sleep(10 * time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if answer, err := s.mesh.Call(ctx, from.name, nil); string(answer) != from.name {
		t.Errorf("a call from site %s returns %q, %v", s.name, answer, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	heard := s.heard
	want := 1
	if lossy {
		const last = 40
		heard = heard[max(0, len(heard)-last):]
		want = said - last + 1
	}
	for _, n := range heard {
		if n != want {
			t.Fatalf("site %s hears shout %d, want %d", s.name, n, want)
		}
		want++
	}
	if want != said+1 {
		t.Errorf("site %s has heard up to shout %d of %d", s.name, want-1, said)
	}
}
