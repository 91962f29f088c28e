package tester

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/history"
)

// nodeFault is a fault that affects the first of five nodes.
type nodeFault struct {
	name  string
	quick bool
	kind  FaultKind
	lasts time.Duration // duration; never if it does not end
	x     uint64        // as Fault.X
	each  int           // faults between two nodes: 1 from it to the others, 2 from the others to it, 3 both
}

// never is longer than any test runs.
const never = time.Hour

var nodeFaults = []nodeFault{
	{name: "leaves", quick: true, kind: Stop, lasts: never},
	{name: "is killed", quick: true, kind: Crash, lasts: never},
	{name: "is killed; back after 100 ms, same ID and port", quick: true, kind: Crash, lasts: 100 * time.Millisecond},
	{name: "is killed; back after 100 ms, same ID, other port", kind: Crash, lasts: 100 * time.Millisecond, x: 2},
	{name: "is killed; back after 100 ms, new ID, same port", kind: Crash, lasts: 100 * time.Millisecond, x: 1},
	{name: "is killed; back after 10 s, same ID and port", kind: Crash, lasts: 10 * time.Second},
	{name: "loses power", kind: Unplug, lasts: never},
	{name: "loses power; back after 1 s, same ID and port", kind: Unplug, lasts: time.Second},
	{name: "loses power; back after 10 s, same ID and port", kind: Unplug, lasts: 10 * time.Second},
	{name: "does not run for 3 s", kind: Sleep, lasts: 3 * time.Second},
	{name: "does not run for 10 s", kind: Sleep, lasts: 10 * time.Second},
	{name: "does not run for 60 s", kind: Sleep, lasts: time.Minute},
	{name: "is on a machine that sleeps for 10 s", kind: Suspend, lasts: 10 * time.Second},
	{name: "is on a machine that sleeps for 60 s", kind: Suspend, lasts: time.Minute},
	{name: "is cut off for 3 s", kind: Dark, lasts: 3 * time.Second, each: 1},
	{name: "is cut off for 10 s", kind: Dark, lasts: 10 * time.Second, each: 1},
	{name: "is cut off for 60 s", kind: Dark, lasts: time.Minute, each: 1},
	{name: "hears everybody, is not heard for 60 s", kind: OneWay, lasts: time.Minute, each: 1},
	{name: "hears nobody, is heard for 60 s", kind: OneWay, lasts: time.Minute, each: 2},
	{name: "is not beaconed to or by anybody for 60 s", kind: Deafness, lasts: time.Minute},
	{name: "has its connections broken", quick: true, kind: Cut, each: 3},
	{name: "has its connections broken, nobody is told", kind: HalfOpen, each: 3},
	{name: "has its connections stalled for 60 s", kind: Stall, lasts: time.Minute, each: 3},
	{name: "does not take its messages for 60 s", kind: Busy, lasts: time.Minute},
	{name: "gets another address", quick: true, kind: Address},
}

// TestDetectionTable measures the time from a fault of a node until the others see
// EVASIVE, SILENT and EXIT, and ENTER if it returns.
func TestDetectionTable(t *testing.T) {
	if !*allTables {
		long.Only(t)
	}
	var rows []row
	for _, m := range nodeFaults {
		for _, talks := range []bool{false, true} {
			how := "idle"
			if talks {
				how = "talk"
			}
			rows = append(rows, row{
				key: fmt.Sprintf("%-49s %s", m.name, how), slow: !m.quick,
				rest: func(t *testing.T) string { return m.detection(t, talks) },
			})
		}
	}
	compareTable(t, "testdata/detection.txt", rows)
}

// detectionSeeds is the number of meshes in each row.
const detectionSeeds = 25

// detection returns a row of the table.
func (m *nodeFault) detection(t *testing.T, talks bool) string {
	var observed notices
	for seed := range uint64(detectionSeeds) {
		sc := plainScenario(seed+1, 5, 0)
		if talks {
			sc.Talk.Every = time.Second
		}
		for i := range sc.Nodes {
			sc.Nodes[i].Keeps = true
		}
		w := newWorld(sc, Watch{})
		w.observe = func(r *history.Record) { observed.take(w, r) }
		for _, h := range w.hosts {
			w.at(epoch.Add(h.spec.Start), nil, h.start)
		}
		observed.began = never
		w.run(w.now.Add(between(w.rng, 15*time.Second, 25*time.Second)))
		observed.began = w.since()
		for _, h := range w.hosts {
			clear(h.greets)
		}
		m.injectInto(w)
		w.run(w.now.Add(90 * time.Second))
		if w.failure != nil {
			t.Errorf("%s, seed %d: %v", m.name, seed+1, w.failure)
		}
		for _, o := range w.hosts[1:] {
			observed.greets = max(observed.greets, w.hosts[0].greets[o.n]+o.greets[0])
		}
	}
	return observed.String()
}

// notices records what the other nodes report about the first one.
type notices struct {
	began   time.Duration
	evasive Times
	silent  Times
	exit    Times
	enter   Times
	reasons []string // of EXIT, sorted
	greets  int      // the largest number of HELLOs between the first node and another one
}

func (n *notices) take(w *World, r *history.Record) {
	if r.At < n.began || r.Node == w.hosts[0].id {
		return
	}
	after := r.At - n.began
	switch r.Kind {
	case history.Evasive:
		n.evasive.add(after)
	case history.Silent:
		n.silent.add(after)
	case history.Enter:
		n.enter.add(after)
	case history.Exit:
		n.exit.add(after)
		if i, found := slices.BinarySearch(n.reasons, r.Reason); !found {
			n.reasons = slices.Insert(n.reasons, i, r.Reason)
		}
	default:
		return
	}
	if r.Peer[0] != w.hosts[0].id[0] { // all IDs of a host begin with its number
		w.fail("collateral", nil, "%s", r)
	}
}

// String returns the columns of the table.
func (n *notices) String() string {
	var b strings.Builder
	for _, t := range []*Times{&n.evasive, &n.silent, &n.exit, &n.enter} {
		b.WriteString(spread(t))
	}
	fmt.Fprintf(&b, " %4d  %s", n.greets, strings.Join(n.reasons, ", "))
	return strings.TrimRight(b.String(), " ")
}

func (m *nodeFault) injectInto(w *World) {
	f := Fault{Kind: m.kind, For: m.lasts, X: m.x, B: 1}
	if m.each == 0 {
		w.inject(&f)
		return
	}
	for i := 1; i < len(w.hosts); i++ {
		if f.A, f.B = 0, i; m.each&1 != 0 {
			w.inject(&f)
		}
		if f.A, f.B = i, 0; m.each&2 != 0 {
			w.inject(&f)
		}
	}
}

// spread returns the number, the median and the maximum in seconds, as columns.
func spread(t *Times) string {
	if t.Len() == 0 {
		return fmt.Sprintf(" %4s %6s %6s", "-", "", "")
	}
	return fmt.Sprintf(" %4d %6.2f %6.2f", t.Len(), t.Quantile(0.5).Seconds(), t.Quantile(1).Seconds())
}
