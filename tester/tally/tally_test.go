package tally

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

var alice, bob = zre.ID{0xa1}, zre.ID{0xb0}

// story is a history that a test builds.
type story struct {
	Tally
	at time.Duration
}

func (s *story) take(r history.Record) {
	r.At = s.at
	if r.Life == 0 {
		r.Life = 1
	}
	s.Take(&r)
}

func TestFigures(t *testing.T) {
	var s story
	up := func(id zre.ID, life uint32) { s.take(history.Record{Kind: history.Up, Node: id, Life: life}) }
	see := func(k history.Kind, by, of zre.ID) {
		s.take(history.Record{Kind: k, Node: by, Peer: of, Reason: "why", Lost: 3})
	}
	up(alice, 1)
	s.at = time.Second
	up(bob, 1)
	s.at += 20 * time.Millisecond
	see(history.Enter, alice, bob)
	see(history.Enter, bob, alice)
	if m := s.Moment(); m.Nodes != 2 || m.Pairs != 2 {
		t.Errorf("%+v", m)
	}
	s.take(history.Record{Kind: history.Whispered, Node: alice, Peer: bob})
	s.take(history.Record{Kind: history.Shouted, Node: bob, Group: "G"})
	s.take(history.Record{Kind: history.Whisper, Node: bob, Peer: alice})
	s.take(history.Record{Kind: history.Joined, Node: alice, Group: "G"})
	see(history.Evasive, alice, bob)
	see(history.Silent, alice, bob)

	// A session that ends while both nodes are running counts as neither a graceful stop nor a failure detection,
	// and the reconnection does not count as discovery.
	s.at = 3 * time.Second
	see(history.Exit, alice, bob)
	see(history.Enter, alice, bob)
	s.Closing(&history.Record{Node: bob, Life: 1, At: s.at})
	s.at += 5 * time.Millisecond
	see(history.Exit, alice, bob)
	s.take(history.Record{Kind: history.Closed, Node: bob})
	s.take(history.Record{Kind: history.Refused, Node: alice, Peer: bob})

	s.at = 4 * time.Second
	up(bob, 2)
	s.at += 30 * time.Millisecond
	see(history.Enter, alice, bob)
	s.take(history.Record{Kind: history.Crashed, Node: bob, Life: 2})
	s.at += 40 * time.Millisecond
	see(history.Exit, alice, bob)

	f := s.Figures()
	if f.Starts != 3 || f.Stops != 1 || f.Crashes != 1 || f.Enters != 4 || f.Exits != 3 || f.Reasons["why"] != 3 || f.Lost != 9 ||
		f.Sent() != 2 || f.Delivered != 1 || f.Refused != 1 || f.Changes != 1 || f.Evasive != 1 || f.Silent != 1 {
		t.Errorf("%+v", f)
	}
	near := func(name string, got Times, count int, most time.Duration) {
		t.Helper()
		if got.Count != count || got.Max < most*99/100 || got.Max > most*101/100 {
			t.Errorf("%s: %v, want %d up to %v", name, got, count, most)
		}
	}
	near("discovery", f.Discovery, 3, 30*time.Millisecond)
	near("parting", f.Parting, 1, 5*time.Millisecond)
	near("detection", f.Detection, 1, 40*time.Millisecond)

	want := []Second{
		{Nodes: 1}, {Nodes: 2, Peers: 2, Sent: 2, Delivered: 1}, {Nodes: 2, Peers: 2},
		{Nodes: 1, Lost: 6}, {Nodes: 1, Lost: 3},
	}
	got := s.Seconds()
	if len(got) != len(want) {
		t.Fatalf("%d seconds: %+v", len(got), got)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("second %d: %+v, want %+v", i, got[i], want[i])
		}
	}
}

// TestSleepIsNotMeasured checks that a sleeping node, which sees everything late, is not
// measured.
func TestSleepIsNotMeasured(t *testing.T) {
	carol := zre.ID{0xc0}
	var s story
	for _, id := range []zre.ID{alice, bob} {
		s.take(history.Record{Kind: history.Up, Node: id})
	}
	s.take(history.Record{Kind: history.Enter, Node: alice, Peer: bob})
	s.Sleeps(alice)
	s.at = time.Second
	s.take(history.Record{Kind: history.Up, Node: carol})
	s.take(history.Record{Kind: history.Crashed, Node: bob})
	s.at = 5 * time.Second
	s.Wakes(alice, s.at)
	s.take(history.Record{Kind: history.Exit, Node: alice, Peer: bob})
	s.take(history.Record{Kind: history.Enter, Node: alice, Peer: carol})
	if f := s.Figures(); f.Discovery.Count != 1 || f.Detection.Count != 0 {
		t.Errorf("discovery %v, detection %v", f.Discovery, f.Detection)
	}
	s.take(history.Record{Kind: history.Crashed, Node: carol})
	s.at += time.Millisecond
	s.take(history.Record{Kind: history.Exit, Node: alice, Peer: carol})
	if f := s.Figures(); f.Detection.Count != 1 {
		t.Errorf("detection after its waking up %v", f.Detection)
	}
}

func TestTimesFormat(t *testing.T) {
	var s samples
	if got := s.times().String(); got != "none" {
		t.Errorf("%q", got)
	}
	for range 99 {
		s.add(2 * time.Millisecond)
	}
	s.add(2 * time.Hour) // counts as an hour
	if got := s.times(); got.Max < time.Hour-5*time.Second || got.P50 > 3*time.Millisecond {
		t.Errorf("%v", got)
	}
	for d, want := range map[time.Duration]string{
		1234567: "1.23ms", 12345678: "12.3ms", 0: "0s", 999: "999ns", 61234 * time.Millisecond: "1m1.2s", 1234 * time.Millisecond: "1.23s",
	} {
		if got := Round(d).String(); got != want {
			t.Errorf("%v is rounded to %s, want %s", d, got, want)
		}
	}
}
