package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// world is a mesh whose nodes report like real ones.
type world struct {
	*Story
	now   time.Duration
	nodes int
	cut   func(a, b int) bool // reports whether a can't hear b
	off   map[int]bool        // nodes that have stopped
}

const begin = int64(1_800_000_000_000_000_000)

func id(n int) zre.ID { return zre.ID{0xA0, 14: byte(n >> 8), 15: byte(n)} }

func (w *world) addOtherRows(node, peer int, e zrelog.Event, change Change) {
	change.At, change.Node, change.Name, change.Run, change.Event = begin+int64(w.now), id(node), fmt.Sprintf("n%d", node), 1, e
	if peer > 0 {
		change.Peer = id(peer)
		if change.Text == "" {
			change.Text = fmt.Sprintf("n%d", peer)
		}
	}
	w.Add(&change)
}

// meet returns a world in which n nodes have connected.
func meet(n int) *world {
	w := &world{Story: New(), nodes: n, off: map[int]bool{}}
	for a := 1; a <= n; a++ {
		for b := 1; b <= n; b++ {
			if a != b {
				w.addOtherRows(a, b, zrelog.Enter, Change{Endpoint: fmt.Sprintf("tcp://10.0.0.%d:5670", b)})
			}
		}
	}
	w.pass(30 * time.Second)
	return w
}

// pass lets time pass. Nodes report their status every ten seconds.
func (w *world) pass(d time.Duration) {
	for end := w.now + d; w.now < end; w.now += time.Second {
		for a := 1; a <= w.nodes; a++ {
			if !w.off[a] && (int(w.now/time.Second)+a)%10 == 0 {
				w.addOtherRows(a, 0, zrelog.Status, Change{RTT: 700})
			}
		}
	}
	w.Settle(begin + int64(w.now))
}

// each makes every working node report an event of these peers.
func (w *world) each(e zrelog.Event, reason string, peers ...int) {
	for a := 1; a <= w.nodes; a++ {
		for _, b := range peers {
			if a != b && !w.off[a] && (w.cut == nil || w.cut(a, b)) {
				w.addOtherRows(a, b, e, Change{Reason: reason})
			}
		}
	}
	w.now += 300 * time.Millisecond
	w.Settle(begin + int64(w.now))
}

func (w *world) want(t *testing.T, when string, state State, title string) {
	t.Helper()
	if v := w.Verdict(false); v.State != state || v.Title != title {
		t.Errorf("%s: %s, %q (%s), want %s, %q", when, v.State, v.Title, v.Detail, state, title)
	}
}

func (w *world) story() string {
	var all []string
	for _, r := range w.Rows() {
		all = append(all, r.Who()+r.What())
	}
	return strings.Join(all, "; ")
}

func TestANodeThatIsKilled(t *testing.T) {
	w := meet(10)
	w.want(t, "at first", Connected, "All is well")
	w.off[4] = true
	w.pass(10 * time.Second)
	w.each(zrelog.Evasive, "", 4)
	w.want(t, "quiet", Connected, "All is well")
	w.each(zrelog.Silent, "", 4)
	w.want(t, "silent", Missing, "n4 is not answering")
	w.pass(20 * time.Second)
	w.each(zrelog.Exit, "expired", 4)
	w.want(t, "gone", Missing, "n4 is missing")
	if row := w.Rows()[len(w.Rows())-1]; row.Who()+row.What() != "n4 went missing" || row.Detail() != "Frozen, powered off or unreachable. Seen by all 9" {
		t.Errorf("%s%s: %s", row.Who(), row.What(), row.Detail())
	}
	w.pass(time.Minute)
	w.off[4] = false
	w.each(zrelog.Enter, "", 4)
	w.want(t, "back", Connected, "All is well")
	if got := w.story(); got != "10 nodes connected; n4 went missing; n4 reconnected" {
		t.Error(got)
	}
}

// A node that has just reported is killed: its machine refuses connections immediately.
func TestANodeIsKilledBetweenReports(t *testing.T) {
	for reason, after := range map[string]time.Duration{"refused": 0, "expired": 13 * time.Second} {
		w := meet(4)
		w.addOtherRows(3, 0, zrelog.Status, Change{})
		w.off[3] = true
		w.now += 500 * time.Millisecond
		w.each(zrelog.Exit, reason, 3)
		w.pass(after)
		w.want(t, reason, Missing, "n3 is missing")
	}
}

// The last view of a frozen node does not keep another node alive.
func TestOneFreezesAndAnotherIsKilled(t *testing.T) {
	w := meet(3)
	w.off[2], w.off[3] = true, true
	w.pass(15 * time.Second)
	w.each(zrelog.Silent, "", 2, 3)
	w.want(t, "both are silent", Missing, "2 nodes are not answering")
	w.pass(20 * time.Second)
	w.each(zrelog.Exit, "expired", 2)
	w.want(t, "one is gone", Missing, "2 nodes are missing or not answering")
	w.each(zrelog.Exit, "expired", 3)
	w.want(t, "both are gone", Missing, "2 nodes went missing together")
}

func TestANodeRecovers(t *testing.T) {
	for _, c := range []struct {
		name  string
		event zrelog.Event
		after time.Duration
	}{{"reported", zrelog.Heard, time.Second}, {"by an earlier version", zrelog.Text, 31 * time.Second}} {
		w := meet(5)
		w.off[2] = true
		w.pass(12 * time.Second)
		w.each(zrelog.Silent, "", 2)
		w.want(t, c.name, Missing, "n2 is not answering")
		w.off[2] = false
		if c.event == zrelog.Heard {
			w.each(zrelog.Heard, "", 2)
		}
		w.pass(c.after)
		w.want(t, c.name, Connected, "All is well")
	}
}

// A killed program starts again. Without a file for its ID, it has a new one.
func TestRestartWithANewID(t *testing.T) {
	w := meet(5)
	w.pass(2 * time.Minute)
	again := func(number, old int) {
		change := Change{Text: fmt.Sprintf("n%d", old), Endpoint: fmt.Sprintf("tcp://10.0.0.%d:40000", old)}
		for a := 1; a <= 3; a++ {
			w.addOtherRows(a, number, zrelog.Enter, change)
		}
		w.pass(5 * time.Second)
	}
	w.off[4], w.off[5] = true, true
	w.each(zrelog.Exit, "refused", 4)
	w.pass(time.Minute)
	w.each(zrelog.Exit, "refused", 5)
	again(14, 4)
	w.want(t, "one is back", Missing, "n5 is missing")
	again(24, 4)
	w.want(t, "another of that name", Missing, "n5 is missing")
	again(15, 5)
	w.want(t, "both are back", Connected, "All is well")
	if got := w.story(); got != "5 nodes connected; n4 went missing; n5 went missing; n4 reconnected; n4 connected; n5 reconnected" {
		t.Error(got)
	}
}

func TestGoodbye(t *testing.T) {
	w := meet(5)
	w.pass(5 * time.Minute)
	w.off[5] = true
	w.each(zrelog.Exit, "goodbye", 5)
	w.want(t, "left", Connected, "All is well")
	for _, n := range w.Nodes() {
		if want := map[bool]State{true: Left, false: Connected}[n.ID == id(5)]; n.State != want {
			t.Errorf("%s is %s", n.Name, n.State)
		}
	}
	w.pass(8 * time.Minute)
	w.off[5] = false
	w.each(zrelog.Enter, "", 5)
	if got := w.story(); got != "5 nodes connected; n5 left; n5 reconnected" {
		t.Error(got)
	}
}

func TestShortLivedNodes(t *testing.T) {
	w := meet(4)
	w.pass(time.Minute)
	for i := range 3 {
		w.each(zrelog.Enter, "", 100+i)
		w.pass(10 * time.Second)
		w.each(zrelog.Exit, "goodbye", 100+i)
		w.pass(10 * time.Second)
	}
	if got := w.story(); got != "4 nodes connected; 3 brief connections from short-lived commands" || len(w.Nodes()) != 4 {
		t.Errorf("%s; %d nodes", got, len(w.Nodes()))
	}
}

// Node 13 is in both networks, like a collector that both sides reach.
func TestSplit(t *testing.T) {
	w := meet(13)
	w.cut = func(a, b int) bool { return a < 13 && b < 13 && (a > 8) != (b > 8) }
	all := []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
	w.pass(10 * time.Second)
	w.each(zrelog.Silent, "", all...)
	w.want(t, "silent", Missing, "The network is split in two")
	w.pass(20 * time.Second)
	w.each(zrelog.Exit, "expired", all...)
	w.pass(2 * time.Second)
	w.want(t, "split", Missing, "The network is split in two")
	if v := w.Verdict(false); !strings.HasPrefix(v.Detail, "8 nodes and 4 nodes do not see each other") {
		t.Error(v.Detail)
	}
	if rows := w.Views([]zre.ID{id(1), id(2), id(9), id(13)}); strings.Join(rows, " ") != "-101 1-01 00-1 111-" {
		t.Errorf("views %q", rows)
	}
	w.pass(time.Minute)
	for n := 1; n <= 8; n++ { // node by node
		for peer := 9; peer <= 12; peer++ {
			w.addOtherRows(n, peer, zrelog.Enter, Change{})
			w.addOtherRows(peer, n, zrelog.Enter, Change{})
		}
		w.now += 300 * time.Millisecond
		w.Settle(begin + int64(w.now))
		if v := w.Verdict(false); v.Sign != "split" && v.Sign != "ok" {
			t.Error(v.Title)
		}
	}
	w.want(t, "whole again", Connected, "All is well")
	if got := w.story(); got != "13 nodes connected; The network split in two: 8 nodes and 4; The network partition healed" {
		t.Error(got)
	}
}

// A partition, or packet loss, makes many individual nodes disagree with the majority.
func TestManyIndividualDisagreements(t *testing.T) {
	w := meet(12)
	w.cut = func(a, b int) bool { return (a+b)%6 == 0 }
	w.each(zrelog.Exit, "expired", 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12)
	w.pass(time.Second)
	w.want(t, "pairs", Quiet, "n5 does not see n1")
}

// The reports about a node that was killed arrive one after the other.
func TestTheFirstReportOfSeveral(t *testing.T) {
	w := meet(5)
	w.off[5] = true
	w.addOtherRows(1, 5, zrelog.Exit, Change{Reason: "refused"})
	w.Settle(begin + int64(w.now+100*time.Millisecond))
	w.want(t, "first report", Connected, "All is well")
	w.each(zrelog.Exit, "refused", 5)
	w.want(t, "all reports", Missing, "n5 is missing")
}

// If a part of the mesh stops reporting, that produces a single row.
func TestAPartGoesMissing(t *testing.T) {
	w := meet(12)
	w.off[9], w.off[10], w.off[11], w.off[12] = true, true, true, true
	w.pass(35 * time.Second)
	w.each(zrelog.Exit, "expired", 9, 10, 11, 12)
	w.want(t, "missing", Missing, "4 nodes went missing together")
	if got := w.story(); got != "12 nodes connected; 4 nodes went missing" {
		t.Error(got)
	}
}

func TestASingleViewIsMissing(t *testing.T) {
	w := meet(6)
	w.cut = func(a, b int) bool { return a == 2 }
	w.each(zrelog.Exit, "expired", 5)
	w.pass(10 * time.Second)
	w.want(t, "one way", Quiet, "n2 does not see n5")
	if d := w.Verdict(false).Detail; d != "The opposite direction works." {
		t.Error(d)
	}
}

func TestLinesAreFolded(t *testing.T) {
	w := meet(2)
	for i := range 6 {
		w.addOtherRows(1, 0, zrelog.Text, Change{Text: fmt.Sprintf("flow is %d °C, limit 70 °C", 71+i), Level: zrelog.Warning})
		w.pass(40 * time.Second)
	}
	row := w.Rows()[len(w.Rows())-1]
	check.Equal(t, "the row", row.Who()+row.What(), "n1: flow is 76 °C, limit 70 °C")
	check.Equal(t, "its detail", row.Detail(), "Last of 6 similar lines in 3 min 20 s; earlier ones had 71, 72, 73, 74, 75")
	check.Equal(t, "whether it is a problem", row.Problem(), true)
}

func TestNodesAreBounded(t *testing.T) {
	s := New()
	for i := range MaxNodes + 500 {
		s.Add(&Change{At: begin + int64(i)*1e6, Node: zre.ID{1, 2: byte(i >> 8), 3: byte(i)}, Run: 1, Event: zrelog.Status})
	}
	if len(s.order) != MaxNodes || len(s.nodes) != MaxNodes {
		t.Errorf("%d nodes", len(s.order))
	}
}

func TestGroupsAreBounded(t *testing.T) {
	for _, event := range []zrelog.Event{zrelog.Join, zrelog.Leader} {
		s, id := New(), zre.ID{1}
		for i := range 2 * maxGroups {
			s.Add(&Change{At: begin, Node: id, Run: 1, Event: event, Group: string(rune('A' + i))})
		}
		if n := s.nodes[id]; len(n.groups) != maxGroups || len(n.leads) > maxGroups {
			t.Errorf("%v: %d groups, leads %d", event, len(n.groups), len(n.leads))
		}
	}
}

func BenchmarkJudge150(b *testing.B) {
	w := meet(150)
	for b.Loop() {
		w.judge()
	}
}
