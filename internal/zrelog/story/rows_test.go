package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

// freeze stops nodes, until their peers report them as silent. It returns the row about that.
func (w *world) freeze(nodes ...int) *Row {
	for _, n := range nodes {
		w.off[n] = true
	}
	w.pass(15 * time.Second)
	w.each(zrelog.Silent, "", nodes...)
	return w.Rows()[len(w.Rows())-1]
}

func TestNodesThatFailTogetherKeepTheTimeOfTheirFailure(t *testing.T) {
	w := meet(5)
	silent := w.freeze(2, 3).At
	w.pass(24 * time.Second)
	w.each(zrelog.Exit, "expired", 2)
	w.each(zrelog.Exit, "expired", 3)
	check.Equal(t, "the rows", w.story(), "5 nodes connected; n2 and n3 went missing")
	check.Equal(t, "the time of the row", w.Rows()[1].At, silent)
	heard := max(w.Nodes()[1].Heard, w.Nodes()[2].Heard)
	check.Equal(t, "the verdict", w.Verdict(false).Detail,
		fmt.Sprintf("Last heard about {clock:%d}: n2 and n3. Check for a failed switch, access point or cable.", ms(heard)))
}

func TestOneSilentNodeRecoversAndAnotherGoesMissing(t *testing.T) {
	w := meet(5)
	silent := w.freeze(2, 3)
	w.off[2] = false
	w.each(zrelog.Heard, "", 2)
	lasted := silent.Lasting
	w.addOtherRows(1, 0, zrelog.Text, Change{Text: "later"})
	w.pass(24 * time.Second)
	records := silent.Lines + 4 // and an Exit from each peer
	w.each(zrelog.Exit, "expired", 3)
	check.Equal(t, "the rows", w.story(), "5 nodes connected; n2 did not answer; n3 went missing; n1: later")
	check.Equal(t, "the silence of n2", silent.Detail(), "For "+lasting(lasted))
	missing := w.Rows()[2]
	check.Equal(t, "the time of the failure", missing.At, silent.At)
	if sum := silent.Lines + missing.Lines; sum > records {
		t.Errorf("the rows count %d of %d records", sum, records)
	}
	w.each(zrelog.Exit, "refused", 3)
	check.Equal(t, "its cause", missing.Detail(), "Crashed or killed")
}

func TestASilentNodeIsKilled(t *testing.T) {
	w := meet(3)
	w.freeze(2)
	w.each(zrelog.Exit, "refused", 2)
	check.Equal(t, "the rows", w.story(), "n1, n2 and n3 connected; n2 went missing")
}

func TestOneOfTwoSilentNodesIsKilled(t *testing.T) {
	w := meet(5)
	w.freeze(2, 3)
	w.each(zrelog.Exit, "refused", 3)
	check.Equal(t, "the rows", w.story(), "5 nodes connected; n2 and n3 are not answering; n3 went missing")
	check.Equal(t, "the cause", w.Rows()[2].Detail(), "Crashed or killed. Seen by all 3")
}

func TestSilencesOfDifferentLengths(t *testing.T) {
	w := meet(5)
	row := w.freeze(2, 3)
	w.each(zrelog.Heard, "", 2)
	first := row.Lasting
	w.pass(15 * time.Second)
	w.each(zrelog.Heard, "", 3)
	check.Equal(t, "the detail", row.Detail(), "For "+lasting(first)+" to "+lasting(row.Lasting))
}

func TestACollectorReportsBeforeItsPeers(t *testing.T) {
	w := meet(2)
	w.Add(&Change{At: begin + int64(w.now), Node: id(3), Name: "A00000", Run: 1, Event: zrelog.Status})
	w.pass(time.Second)
	w.addOtherRows(1, 3, zrelog.Enter, Change{Text: "A00000", Collector: true})
	check.Equal(t, "the rows", w.story(), "n1 and n2 connected; collector A00000 connected")
}

func TestTheVerdictDoesNotCallUnknownNodesOffline(t *testing.T) {
	w := meet(4)
	w.off[4] = true
	w.pass(3 * time.Second)
	w.each(zrelog.Exit, "refused", 4)
	w.now += time.Minute
	now := begin + int64(w.now)
	w.Add(&Change{At: now, Event: zrelog.Status, Paused: now - int64(time.Minute), Started: true})
	for _, want := range []string{"}. No reports about n1, n2 and n3 ", "}. 1 other node is known to be online. No reports about "} {
		w.Settle(now)
		if detail := w.Verdict(false).Detail; !strings.Contains(detail, want) {
			t.Errorf("%q lacks %q", detail, want)
		}
		w.addOtherRows(5, 0, zrelog.Status, Change{})
	}
}

// n5 and n6 cannot hear the others, which time them out one by one.
func TestNodesNoticeAPartitionOneByOne(t *testing.T) {
	w := meet(6)
	w.pass(5 * time.Second)
	earlier := Stretch{From: begin + int64(w.now-2*time.Second), To: begin + int64(w.now-time.Second), State: Silent}
	w.Story.nodes[id(1)].past = []Stretch{earlier}
	w.cut = func(a, b int) bool { return a > 4 && b <= 4 }
	w.each(zrelog.Silent, "", 1, 2, 3, 4)
	w.cut = func(a, _ int) bool { return a <= 3 }
	w.each(zrelog.Silent, "", 5, 6)
	w.want(t, "at first", Missing, "The network is split in two")
	w.cut = func(a, _ int) bool { return a == 4 }
	w.each(zrelog.Silent, "", 5, 6)
	check.Equal(t, "the rows", w.story(), "6 nodes connected; The network split in two: 4 nodes and 2")
	check.Equal(t, "the outages of n1", fmt.Sprint(w.Nodes()[0].Past), fmt.Sprint([]Stretch{earlier}))
}

func TestTheRowOfAPartitionKeepsItsFirstSides(t *testing.T) {
	w := meet(6)
	w.cut = func(a, b int) bool { return a < 6 && b < 6 && (a <= 3) != (b <= 3) }
	w.each(zrelog.Exit, "expired", 1, 2, 3, 4, 5)
	w.pass(time.Minute)
	w.cut = func(a, b int) bool { return (a <= 3) != (b <= 3) }
	w.each(zrelog.Exit, "expired", 1, 2, 3, 4, 5, 6)
	w.pass(2 * nextReport)
	if !strings.Contains(w.story(), "split in two: 3 nodes and 2") || !strings.HasPrefix(w.Verdict(false).Detail, "3 nodes and 3 nodes") {
		t.Errorf("the rows are %q, and the verdict is %q", w.story(), w.Verdict(false).Detail)
	}
}

func TestACommandThatRunsOftenIsNamedOnce(t *testing.T) {
	row := Row{Kind: Visits, Names: []string{"pump.log", "cron", "pump.log"}}
	check.Equal(t, "the detail", row.Detail(), "Each lasted less than a minute: cron and pump.log")
}
