//go:build long

package soak

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zyretest"
)

// cutOff cuts the links between a site and the server.
func (w *sites) cutOff(s *site) {
	for _, h := range s.bridges {
		w.lan.Cut(h, w.hub)
		w.lan.Cut(w.hub, h)
	}
}

// outage cuts the first site off the server.
func outage(d time.Duration) func(*sites) {
	return func(w *sites) {
		w.cutOff(w.a)
		time.Sleep(d)
		w.lan.Heal()
	}
}

// overlappingOutages cuts each site off the server for up to a minute, at overlapping times. The
// second outage may end before the first one, or long after it.
func overlappingOutages(w *sites) {
	rng := rand.New(rand.NewPCG(w.seed, 0))
	upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
	for range 3 {
		both := []*site{w.a, w.b}
		rng.Shuffle(len(both), reflect.Swapper(both))
		w.cutOff(both[0])
		first := upTo(55 * time.Second)
		second := upTo(55 * time.Second)
		overlap := upTo(min(first, second) + 1)
		time.Sleep(first - overlap)
		w.cutOff(both[1])
		time.Sleep(overlap)
		w.lan.Heal()
		w.cutOff(both[1])
		time.Sleep(second - overlap)
		w.lan.Heal()
		time.Sleep(30 * time.Second)
	}
}

// slowMesh restarts the bridges in turn while the meshes have a round trip of a second.
func slowMesh(w *sites) {
	for _, s := range []*site{w.a, w.b} {
		setLinks(w.lan, s.bridges, zyretest.Link{Delay: 500 * time.Millisecond})
	}
	inTurn((*zyretest.Host).Stop)(w)
}

// lateConnections restarts each bridge, which then connects to the other bridge of its site only after 8 s.
func lateConnections(w *sites) {
	for _, s := range []*site{w.a, w.b} {
		for _, h := range s.bridges {
			h.Kill()
			time.Sleep(10 * time.Second)
			w.lan.Cut(s.bridges[0], s.bridges[1])
			w.lan.Cut(s.bridges[1], s.bridges[0])
			h.Start()
			time.Sleep(8 * time.Second)
			w.lan.Heal()
			time.Sleep(30 * time.Second)
		}
	}
}

// fullBacklog makes both sites shout 16 MB while one of them is disconnected.
func fullBacklog(w *sites) {
	w.cutOff(w.a)
	for range 16 {
		w.a.shoutLarge(1_000_000)
		w.b.shoutLarge(1_000_000)
		time.Sleep(time.Second)
	}
	time.Sleep(20 * time.Second)
	w.lan.Heal()
}

// hourOfLosses cuts a site off for an hour. Its bridge must log how many shouts were not forwarded.
func hourOfLosses(w *sites) {
	outage(time.Hour)(w)
	time.Sleep(time.Minute)
	for _, pair := range [][2]*site{{w.a, w.b}, {w.b, w.a}} {
		from := pair[0]
		at := pair[1]
		at.mu.Lock()
		missing := at.heard[len(at.heard)-1] - len(at.heard)
		at.mu.Unlock()
		// Each bridge keeps its own count, and the two reconnect within seconds of each other. One stops counting when
		// the other becomes active.
		const slack = 5
		logged := max(w.a.losses[0].of(from.name), w.a.losses[1].of(from.name))
		if logged < missing || logged > missing+slack {
			w.t.Errorf("%d shouts of site %s are missing, and %d were logged as lost", missing, from.name, logged)
		}
	}
}

// losses is a log handler that sums the lost shouts of each site.
type losses struct {
	mu   sync.Mutex
	from map[string]int
}

func (l *losses) of(site string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.from[site]
}

func (l *losses) Enabled(context.Context, slog.Level) bool { return true }
func (l *losses) WithAttrs([]slog.Attr) slog.Handler       { return l }
func (l *losses) WithGroup(string) slog.Handler            { return l }

func (l *losses) Handle(_ context.Context, r slog.Record) error {
	values := map[string]slog.Value{}
	for a := range r.Attrs {
		values[a.Key] = a.Value
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.from == nil {
		l.from = map[string]int{}
	}
	if r.Message == "shouts are lost" {
		l.from[values["from"].String()] += int(values["count"].Uint64())
	}
	return nil
}
