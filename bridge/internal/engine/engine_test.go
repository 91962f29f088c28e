package engine

import (
	"errors"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

var schedules = flag.Int("schedules", long.Pick(2, 20), "number of random schedules")

// runSchedule makes all sites send shouts while bridges fail, and returns what went
// wrong.
func runSchedule(seed uint64, f fault) error {
	w := newWorld(seed, f)
	w.run(5 * time.Second)
	talk := true
	for _, s := range w.sites {
		var next func()
		next = func() {
			if talk {
				w.say(s)
				w.After(time.Duration(w.rng.IntN(100))*time.Millisecond, next)
			}
		}
		next()
	}
	for range 4 {
		for _, s := range w.sites {
			b := s.bridges[len(s.bridges)-1-w.rng.IntN(2)]
			switch w.rng.IntN(4) {
			case 0:
				b.kill()
				s.bridges = without(s.bridges, b)
				w.After(time.Second, func() { w.start(s) })
			case 1:
				b.frozen = true
				w.After(time.Duration(1500+w.rng.IntN(4000))*time.Millisecond, b.thaw)
			case 2:
				b.cut(time.Duration(w.rng.IntN(8000)) * time.Millisecond)
			}
		}
		w.run(15 * time.Second)
		if w.Pending() > maxAgenda {
			return errors.New("shouts go in circles")
		}
	}
	talk = false
	w.run(10 * time.Second)
	return w.check()
}

func without(all []*bridge, b *bridge) (rest []*bridge) {
	for _, other := range all {
		if other != b {
			rest = append(rest, other)
		}
	}
	return rest
}

// check finds shouts that did not arrive once and in order at each other site.
func (w *world) check() error {
	if w.lost > 0 {
		return fmt.Errorf("%d shouts are reported as lost", w.lost)
	}
	for _, at := range w.sites {
		next := map[string]int{}
		for _, text := range at.heard {
			var from string
			var n int
			if _, err := fmt.Sscan(text, &from, &n); err != nil {
				return err
			}
			if next[from]++; n != next[from] || from == at.name {
				return fmt.Errorf("%s heard %q, want number %d", at.name, text, next[from])
			}
		}
		for _, s := range w.sites {
			if s != at && next[s.name] != s.said {
				return fmt.Errorf("%s heard %d of %d shouts of %s", at.name, next[s.name], s.said, s.name)
			}
		}
	}
	return nil
}

func TestShoutsArriveOnceWhileBridgesFail(t *testing.T) {
	for seed := range uint64(*schedules) {
		if err := runSchedule(seed, fault{}); err != nil {
			t.Errorf("schedule %d: %v", seed, err)
		}
	}
}

// runOutages cuts all three sites off the server for up to 50 s, at overlapping times.
func runOutages(seed uint64, f fault) error {
	w := newWorld(seed, f)
	w.run(5 * time.Second)
	for _, s := range w.sites {
		for second := range 60 {
			w.After(time.Duration(second)*time.Second, func() { w.say(s) })
		}
		length := time.Duration(w.rng.IntN(50_000)) * time.Millisecond
		w.After(time.Duration(w.rng.IntN(40))*time.Second+500*time.Millisecond, func() {
			for _, b := range s.bridges {
				b.cut(length)
			}
		})
	}
	w.run(130 * time.Second)
	return w.check()
}

func TestShoutsArriveOnceAfterOverlappingOutages(t *testing.T) {
	caught := false
	for seed := range uint64(*schedules) {
		if err := runOutages(seed, fault{}); err != nil {
			t.Errorf("schedule %d: %v", seed, err)
		}
		caught = caught || runOutages(seed, fault{noReport: true}) != nil
	}
	if !caught {
		t.Error("no schedule fails without reports")
	}
}

// TestBridgeWithWrongSiteNameStopsForwarding has a bridge with a wrong name join a mesh and leave it.
// Shouts wait meanwhile.
func TestBridgeWithWrongSiteNameStopsForwarding(t *testing.T) {
	for seed := range uint64(*schedules) {
		w := newWorld(seed, fault{})
		w.run(5 * time.Second)
		site, wrong := w.sites[0], zre.ID{1}
		visit := func(joined bool) {
			for _, b := range site.bridges {
				b.input(func() { b.e.Member(w.Now, wrong, "other", joined) })
			}
		}
		visit(true)
		w.say(site)
		w.run(5 * time.Second)
		if heard := len(w.sites[1].heard); heard > 0 {
			t.Fatalf("schedule %d: %d shouts cross while a mesh has bridges of two sites", seed, heard)
		}
		visit(false)
		for range 20 {
			w.say(site)
			w.run(200 * time.Millisecond)
		}
		w.run(5 * time.Second)
		if err := w.check(); err != nil {
			t.Errorf("schedule %d: %v", seed, err)
		}
	}
}

func TestBrokenBridgesAreCaught(t *testing.T) {
	long.Only(t)
	for name, f := range map[string]fault{
		"every bridge acts": {allAct: true}, "the mark is ignored": {noMark: true}, "nothing is asked for": {noAsk: true},
		"standing still is not noticed": {noStill: true},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(40) {
				if runSchedule(seed, f) != nil {
					return
				}
			}
			t.Error("no schedule fails")
		})
	}
}

func TestMarkIdentifiesTheAuthor(t *testing.T) {
	s := Shout{Site: "ber lin", Run: "9f3c1b7ad204e6f8", Number: 17, Group: "CHAT", Peer: zre.ID{1, 2}, Name: "al\nice"}
	got, ok := ParseMark("CHAT", [][]byte{[]byte("hello"), s.Mark()})
	if !ok || got.Site != s.Site || got.ID() != s.ID() || got.Peer != s.Peer || got.Name != s.Name || len(got.Frames) != 1 {
		t.Errorf("got %+v, %v", got, ok)
	}
	for _, frame := range []string{"", "ZBR1", "ZBR1 SHOUT", "ZBR1 SHOUT x\n\n", "hello"} {
		if _, ok := ParseMark("CHAT", [][]byte{[]byte(frame)}); ok {
			t.Errorf("%q passes for a mark", frame)
		}
	}
}
