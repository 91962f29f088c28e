package story

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestAnOutageHasOneDuration(t *testing.T) {
	w := meet(4)
	w.off[2] = true
	w.pass(6 * time.Second)
	w.each(zrelog.Silent, "", 2)
	w.pass(24 * time.Second)
	w.each(zrelog.Exit, "expired", 2)
	n := w.Nodes()[1]
	check.Equal(t, "the start of the outage", n.Past[0].From, n.Heard)
	check.Equal(t, "whether it has exited", n.HasExited, false)
	w.pass(5 * time.Second)
	w.off[2] = false
	w.each(zrelog.Enter, "", 2)
	check.Equal(t, "the last row", w.Rows()[len(w.Rows())-1].Detail(), "After 36 s")
}

func TestLastHeardWithLongTimeouts(t *testing.T) {
	w := meet(3)
	frozen := begin + int64(w.now)
	w.off[2] = true
	w.pass(time.Minute)
	w.each(zrelog.Silent, "", 2)
	if off := time.Duration(w.Nodes()[1].Heard - frozen); off.Abs() > zrelog.DefaultStatus {
		t.Errorf("the last response is off by %v", off)
	}
}

func TestOneOfTwoSilentNodesRecovers(t *testing.T) {
	w := meet(5)
	w.off[2], w.off[3] = true, true
	w.pass(15 * time.Second)
	w.each(zrelog.Silent, "", 2, 3)
	w.each(zrelog.Heard, "", 2)
	check.Equal(t, "the rows", w.story(), "5 nodes connected; n2 and n3 are not answering")
	w.each(zrelog.Heard, "", 3)
	check.Equal(t, "the rows", w.story(), "5 nodes connected; n2 and n3 did not answer")
}

// A program with a fixed port restarts with a new ID, and has taken over the endpoint of its last run.
func TestAReplacedSessionWithoutASuccessor(t *testing.T) {
	w := meet(4)
	w.off[4] = true
	w.pass(3 * time.Second)
	w.each(zrelog.Exit, "replaced", 4)
	w.want(t, "it may still reconnect", Connected, "All is well")
	w.pass(2 * discoveryTime)
	w.want(t, "it has not", Missing, "n4 is missing")
}

// The healed partition delivers the node's last reports, but it is not running anymore.
func TestANodeFailsBehindAPartition(t *testing.T) {
	w := meet(4)
	w.cut = func(a, b int) bool { return (a == 4) != (b == 4) }
	w.each(zrelog.Silent, "", 1, 2, 3, 4)
	w.pass(15 * time.Second)
	w.want(t, "at first", Missing, "The network is split in two")
	w.off[4] = true
	w.pass(15 * time.Second)
	w.each(zrelog.Exit, "expired", 4)
	w.pass(time.Minute)
	w.want(t, "later", Missing, "n4 is missing")
	check.Equal(t, "the rows", w.story(), "4 nodes connected; The network split in two: 3 nodes and 1; n4 went missing")
}

// n4 does not report, and was judged missing on the word of n1 alone.
func TestWitnessesOutlastAnOutage(t *testing.T) {
	w := &world{Story: New(), nodes: 3}
	w.addOtherRows(1, 4, zrelog.Enter, Change{})
	w.pass(time.Minute)
	w.addOtherRows(2, 4, zrelog.Enter, Change{})
	w.addOtherRows(3, 4, zrelog.Enter, Change{})
	w.pass(time.Second)
	w.addOtherRows(1, 4, zrelog.Exit, Change{Reason: "expired"})
	lost := w.Story.nodes[id(4)]
	lost.state = Missing
	lost.lostAt = begin + int64(w.now)
	w.pass(expired - time.Second)
	check.Equal(t, "its state while they may not have noticed", lost.state, Missing)
	w.pass(nextReport)
	check.Equal(t, "its state later", lost.state, Connected)
}

func TestTheCollectorsClockIsSetBack(t *testing.T) {
	w := meet(2)
	w.off[2] = true
	w.now += time.Second
	w.each(zrelog.Exit, "refused", 2)
	w.want(t, "before", Missing, "n2 is missing")
	at := begin - int64(time.Hour)
	c, _ := ChangeOf(&zrelog.Record{Time: at, Received: at, Node: id(1), Run: 1, Peer: id(2), Event: zrelog.Enter})
	w.Add(&c)
	w.Settle(at)
	w.want(t, "after", Connected, "All is well")
}

func TestOnlyChangesOfGroupsHaveRows(t *testing.T) {
	w := meet(3)
	pumps := Change{Group: "pumps"}
	w.addOtherRows(1, 0, zrelog.Join, pumps)
	w.addOtherRows(1, 0, zrelog.Leave, pumps)
	w.addOtherRows(1, 3, zrelog.Join, pumps)
	w.pass(time.Minute)
	w.addOtherRows(2, 1, zrelog.Join, pumps) // n2 was paused
	w.addOtherRows(2, 3, zrelog.Join, pumps)
	check.Equal(t, "the rows", w.story(), "n1, n2 and n3 connected; n1 joined pumps; n1 left pumps; n3 joined pumps")
	check.Equal(t, "the groups of n1", len(w.Nodes()[0].Groups), 0)
}

// With long timeouts, a partition consists of nothing but Silent reports for a long time.
func TestAPartitionBeforeAnyExit(t *testing.T) {
	w := meet(4)
	w.off[4] = true
	w.pass(15 * time.Second)
	w.each(zrelog.Silent, "", 4)
	w.off[4] = false
	w.each(zrelog.Heard, "", 4)
	w.pass(20 * time.Second)
	w.cut = func(a, b int) bool { return a > 1 && b > 1 && (a == 4) != (b == 4) }
	w.each(zrelog.Silent, "", 2, 3, 4)
	w.pass(2 * time.Minute)
	w.want(t, "much later", Missing, "The network is split in two")
	for _, peer := range []int{1, 2, 3} { // A new node does not heal it.
		w.addOtherRows(5, peer, zrelog.Enter, Change{})
		w.addOtherRows(peer, 5, zrelog.Enter, Change{})
	}
	w.nodes++
	w.pass(2 * nextReport)
	check.Equal(t, "the rows", w.story(), "4 nodes connected; n4 did not answer; The network split in two: 2 nodes and 1; n5 connected")
}
