//go:build long

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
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
	connections atomic.Int32 // number of connections that its bridges have made to the server
	losses      [2]losses    // the losses that each bridge has logged
	exits       atomic.Int32 // the EXITs that its member has reported
	mayRepeat   bool         // shouts may reach it twice, and out of order

	mu    sync.Mutex
	quiet bool
	said  int
	load  int   // bytes that the next shout carries beside its number
	heard []int // from the other site
}

func (s *site) member(ctx context.Context, _ string) error {
	node := check.Must(zyre.Start(ctx, zyre.Config{BeaconPort: s.port, Groups: []string{talkGroup}}))
	defer node.Close(ctx)
	s.mesh = check.Must(service.Attach(node, service.Options{}))
	defer s.mesh.Close(ctx)
	check.Must(s.mesh.Serve(s.name, func(ctx context.Context, r *service.Request) ([]byte, error) {
		if d, err := time.ParseDuration(string(r.Body[:min(len(r.Body), 8)])); err == nil {
			clock.Sleep(ctx, d)
		}
		return append([]byte(s.name), r.Body...), nil
	}))
	go func() {
		for clock.Sleep(ctx, 15*time.Second); ctx.Err() == nil; clock.Sleep(ctx, 700*time.Millisecond) {
			s.mu.Lock()
			if !s.quiet {
				s.said++
				node.TryShout(talkGroup, []byte(strconv.Itoa(s.said)), make([]byte, s.load))
				s.load = 0
			}
			s.mu.Unlock()
		}
	}()
	for ev := range node.Events(ctx) {
		if ev.Kind == zyre.Exit {
			s.exits.Add(1)
		}
		if _, crossed := bridge.Origin(ev); crossed {
			s.mu.Lock()
			s.heard = append(s.heard, check.Must(strconv.Atoi(string(ev.Frames[0]))))
			s.mu.Unlock()
		}
	}
	return nil
}

func (s *site) bridge(ctx context.Context, log *slog.Logger) error {
	node := check.Must(zyre.Start(ctx, zyre.Config{BeaconPort: s.port}))
	defer node.Close(ctx)
	cfg := bridge.Config{
		URL: "nats://" + natsAddress, Site: s.name, Logger: log,
		Groups: []string{talkGroup}, Export: []string{s.name}, Import: []string{s.other},
		Options: []nats.Option{nats.SetCustomDialer(&natsDialer{network: node.Network(), connections: &s.connections})},
	}
	for ; ctx.Err() == nil; clock.Sleep(ctx, 100*time.Millisecond) {
		if b, err := bridge.Connect(ctx, node, cfg); err == nil {
			<-ctx.Done()
			return b.Close(context.Background())
		}
	}
	return nil
}

// sites are two sites and their server.
type sites struct {
	t    *testing.T
	lan  *zyretest.LAN
	seed uint64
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

// shoutLarge makes the next shout a large one.
func (s *site) shoutLarge(size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.load = size
}

// busy sends large shouts and calls both ways while some bridges of the first site have 64 kbit/s.
func busy(slow ...int) func(*sites) {
	return func(w *sites) {
		for _, i := range slow {
			setLinks(w.lan, []*zyretest.Host{w.a.bridges[i], w.hub}, zyretest.Link{Rate: 8000})
		}
		body := make([]byte, 600_000)
		for _, s := range []*site{w.a, w.b} {
			s.shoutLarge(len(body))
			time.Sleep(3 * time.Minute)
			ctx, cancel := context.WithTimeout(w.t.Context(), 4*time.Minute)
			if answer, err := s.mesh.Call(ctx, s.other, body); !bytes.HasSuffix(answer, body) {
				w.t.Errorf("a large call from site %s returns %d bytes, %v", s.name, len(answer), err)
			}
			cancel()
		}
		if n := w.a.connections.Load(); n != 2 {
			w.t.Errorf("two bridges have connected %d times", n)
		}
	}
}

// busyHandovers stops and starts each bridge of the first site while a large shout is being sent.
func busyHandovers(w *sites) {
	for _, h := range w.a.bridges {
		setLinks(w.lan, []*zyretest.Host{h, w.hub}, zyretest.Link{Rate: 8000})
	}
	for _, h := range w.a.bridges {
		for _, change := range []func(){h.Stop, h.Start} {
			w.a.shoutLarge(100_000)
			time.Sleep(2 * time.Second)
			change()
			time.Sleep(time.Minute)
		}
	}
}

// lostEchoes breaks the link of a site's only bridge after the server has received shouts, but
// before it has echoed them to the bridge.
func lostEchoes(w *sites) {
	w.a.bridges[1].Stop()
	w.lan.SetLink(w.hub, w.a.bridges[0], zyretest.Link{Delay: time.Second})
	for range 3 {
		time.Sleep(20 * time.Second)
		w.lan.Reset(w.hub, w.a.bridges[0])
	}
}

// farOutage is an outage at a round trip of a second.
func farOutage(w *sites) {
	outage(30 * time.Second)(w)
	for _, h := range slices.Concat(w.a.bridges, w.b.bridges) {
		setLinks(w.lan, []*zyretest.Host{h, w.hub}, zyretest.Link{Delay: 500 * time.Millisecond})
	}
}

// inTurn stops and restarts the bridges one at a time.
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

// quickKills kills each bridge soon after the other one of its site has restarted.
func quickKills(w *sites) {
	for i := range 24 {
		h := []*site{w.a, w.b}[i%2].bridges[i/2%2]
		h.Kill()
		time.Sleep(300 * time.Millisecond)
		h.Start()
		time.Sleep(2530 * time.Millisecond)
	}
}

// longCalls makes two silent calls without a deadline: one just within the hour, and one over it.
func longCalls(w *sites) {
	for _, s := range []*site{w.a, w.b} {
		s.mu.Lock()
		s.quiet = true
		s.mu.Unlock()
	}
	var calls sync.WaitGroup
	calls.Go(func() {
		if answer, err := w.a.mesh.Call(w.t.Context(), "b", []byte("59m")); string(answer) != "b59m" {
			w.t.Errorf("a call of 59 minutes returns %q, %v", answer, err)
		}
	})
	_, err := w.a.mesh.Call(w.t.Context(), "b", []byte("61m"))
	if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, service.ErrInDoubt) {
		w.t.Errorf("a call of 61 minutes returns %v, want a timeout", err)
	}
	calls.Wait()
}

func wrongClocks(w *sites) {
	w.a.bridges[0].SetClock(time.Unix(0, 0))
	w.b.bridges[1].SetClock(threeHoursAhead)
	inTurn((*zyretest.Host).Stop)(w)
}

// Shouts are forwarded once and in order, and services can be called. Some faults may lose or duplicate
// shouts, as docs/guide/sites.md describes; the guarantee then applies to later shouts.
func TestBridges(t *testing.T) {
	for _, c := range []struct {
		name  string
		play  func(*sites)
		lossy bool
	}{
		{name: "kills", play: inTurn((*zyretest.Host).Kill)},
		{name: "quickKills", play: quickKills},
		{name: "powerOffs", play: inTurn((*zyretest.Host).PowerOff)},
		{name: "64kbit", play: uplinks(zyretest.Link{Rate: 8000})},
		{name: "1Mbit", play: uplinks(zyretest.Link{Rate: 125_000, Delay: 50 * time.Millisecond})},
		{name: "rtt1s", play: uplinks(zyretest.Link{Delay: 500 * time.Millisecond})},
		{name: "busy", play: busy(0, 1)},
		{name: "firstBusy", play: busy(0)},
		{name: "secondBusy", play: busy(1)},
		{name: "busyHandovers", play: busyHandovers},
		{name: "lostEchoes", play: lostEchoes},
		{name: "farOutage", play: farOutage},
		{name: "longCalls", play: longCalls},
		{name: "clocks", play: wrongClocks},
		{name: "outage", play: outage(40 * time.Second)},
		{name: "minuteApart", play: outage(time.Minute)},
		{name: "fullBacklog", play: fullBacklog},
		{name: "overlappingOutages", play: overlappingOutages},
		{name: "slowMesh", play: slowMesh},
		{name: "lateMeetings", play: lateConnections},
		{name: "hourApart", play: hourOfLosses, lossy: true},
		{name: "chaos", lossy: true, play: func(w *sites) {
			w.lan.Chaos(5*time.Minute, zyretest.AllFaults, append(slices.Concat(w.a.bridges, w.b.bridges), w.hub)...)
		}},
	} {
		simulate(t, c.name, func(t *testing.T, lan *zyretest.LAN, seed uint64) { playSites(t, lan, seed, c.lossy, c.play) })
	}
}

// playSites starts two sites, calls play, and checks what has crossed the bridges.
func playSites(t *testing.T, lan *zyretest.LAN, seed uint64, lossy bool, play func(*sites)) *sites {
	// The NATS client pools timers of earlier simulations. Two collections empty a pool.
	runtime.GC()
	runtime.GC()
	w := &sites{
		t: t, lan: lan, seed: seed, hub: lan.Host("hub", natsHub),
		a: &site{name: "a", other: "b", port: 6001},
		b: &site{name: "b", other: "a", port: 6002},
	}
	for _, s := range []*site{w.a, w.b} {
		lan.Host(s.name, s.member)
		for i := range s.losses {
			log := slog.New(&s.losses[i])
			run := func(ctx context.Context, _ string) error { return s.bridge(ctx, log) }
			s.bridges = append(s.bridges, lan.Host(fmt.Sprint(s.name, "-bridge", i), run))
		}
	}
	time.Sleep(30 * time.Second)
	play(w)
	time.Sleep(90 * time.Second)
	w.a.check(t, w.b, lossy)
	w.b.check(t, w.a, lossy)
	for _, s := range []*site{w.a, w.b} {
		for i := range s.losses {
			if lost := s.losses[i].of("a") + s.losses[i].of("b"); lost > 0 && !lossy {
				t.Errorf("bridge %d of site %s has logged %d lost shouts", i, s.name, lost)
			}
		}
	}
	return w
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
	if s.mayRepeat {
		heard = slices.Compact(slices.Sorted(slices.Values(heard)))
	}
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
