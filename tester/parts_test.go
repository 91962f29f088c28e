package tester

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

func TestAgendaIsInOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var a eventQueue
	var want []simEvent
	for i := range 2000 {
		e := simEvent{at: mono.Time(rng.IntN(300)), order: uint64(i)}
		want = append(want, e)
		a.push(e)
		if rng.IntN(3) == 0 {
			slices.SortFunc(want, func(x, y simEvent) int { return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.order, y.order)) })
			if got := a.pop(); got.order != want[0].order {
				t.Fatalf("got %d at %d, want %d at %d", got.order, got.at, want[0].order, want[0].at)
			}
			want = want[1:]
		}
	}
}

func TestFifoKeepsOrderAndReusesMemory(t *testing.T) {
	var f fifo[int]
	next, in := 0, 0
	for range 10_000 {
		for range 3 {
			f.push(in)
			in++
		}
		for f.len() > 5 {
			if *f.at(0) != next || f.pop() != next {
				t.Fatalf("%d is missing", next)
			}
			next++
		}
	}
	if cap(f.items) > 256 {
		t.Errorf("5 items are kept in %d", cap(f.items))
	}
}

// TestBrokenEnginesAreFound breaks rules on purpose. A simulation whose checkers notice
// nothing would prove nothing.
func TestBrokenEnginesAreFound(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, rule string
		change     func(fx *node.Effects)
	}{
		{"a sequence number is skipped", "wire", func(fx *node.Effects) {
			for i := range fx.Sends {
				if fx.Sends[i].Msg.Kind == zre.KindWhisper {
					fx.Sends[i].Seq++
				}
			}
		}},
		{"PING is not answered", "ping", func(fx *node.Effects) {
			fx.Sends = slices.DeleteFunc(fx.Sends, func(s node.Send) bool { return s.Msg.Kind == zre.KindPingOK })
		}},
		{"EXIT lies about what is lost", "lost", func(fx *node.Effects) {
			for i := range fx.Events {
				fx.Events[i].Lost = 0
			}
		}},
		{"a whisper is delivered twice", "order", func(fx *node.Effects) {
			for _, ev := range fx.Events {
				if ev.Kind == node.Whisper {
					fx.Events = append(fx.Events, ev)
				}
			}
		}},
		{"LEAVE is not told", "snapshot", func(fx *node.Effects) {
			fx.Events = slices.DeleteFunc(fx.Events, func(ev node.Event) bool { return ev.Kind == node.Leave })
		}},
		{"a beacon is sent each time", "beacon", func(fx *node.Effects) {
			fx.Beacons = append(fx.Beacons, node.Beacon{Port: 1})
		}},
	} {
		found := ""
		for seed := uint64(1); seed <= 30 && found == ""; seed++ {
			w := newWorld(drawSmall(t, seed, Options{Profile: "wifi"}), Watch{})
			w.broken = tt.change
			w.script()
			if w.failure != nil {
				found = w.failure.Rule
			}
		}
		if found != tt.rule {
			t.Errorf("%s: found by rule %q, want %q", tt.name, found, tt.rule)
		}
	}
}

// TestShrink shrinks a scenario that fails whenever node 3 crashes while node 1 exists.
// Nothing but these two may be left.
func TestShrink(t *testing.T) {
	sc := draw(t, 5, Options{Profile: "wifi", Nodes: 9, Span: time.Minute})
	sc.Faults = append(sc.Faults, Fault{At: 10 * time.Second, Kind: Crash, A: 3, B: 7, For: time.Second})
	plays := 0
	small, f := shrink(sc, 1000, func(sc *Scenario) *Failure {
		plays++
		there := slices.ContainsFunc(sc.Nodes, func(s Spec) bool { return s.N == 1 })
		if there && slices.ContainsFunc(sc.Faults, func(f Fault) bool { return f.Kind == Crash && sc.Nodes[f.A].N == 3 }) {
			return &Failure{Rule: "example"}
		}
		return nil
	})
	if f == nil || len(small.Faults) != 1 || len(small.Nodes) != 3 || small.Air.Loss != 0 || small.Span > 20*time.Second || plays > 1001 {
		t.Errorf("after %d plays %v is left:\n%s", plays, f, strings.Join(small.Story(), "\n"))
	}
	if same, f := shrink(sc, 10, func(*Scenario) *Failure { return nil }); f != nil || same != sc {
		t.Error("what does not fail is shrunk")
	}
}

func TestScript(t *testing.T) {
	script := Script(draw(t, 5, Options{Profile: "lan", Nodes: 5, Span: 10 * time.Second}), 0)
	for _, want := range []string{"# Seed 5, profile lan, as node na saw it.\n", "manual-writes\n", "config id 01000500\n", "\nstart\n", " tick\n", "    event ENTER "} {
		if !strings.Contains(script, want) {
			t.Errorf("the script lacks %q", want)
		}
	}
}

func TestTracesContainTheCheckedRecords(t *testing.T) {
	t.Parallel()
	kinds := map[history.Kind]int{}
	Play(drawSmall(t, 3, Options{Profile: "wifi"}), Watch{Record: func(r *history.Record) { kinds[r.Kind]++ }})
	for _, k := range []history.Kind{history.Up, history.Enter, history.Whisper, history.Wire, history.Read, history.Fault, history.Quiet} {
		if kinds[k] == 0 {
			t.Errorf("no %s", k)
		}
	}
}
