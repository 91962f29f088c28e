package pacer

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMalformedMessagesAreDropped(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	for _, text := range []string{"MARK x 1\n\n", "DROP x\n\n", "SEEN 1\n\n", "SOME 1 1 0\n\nx", "SOME 1 1 0 1\n\n"} {
		check.Equal(t, text, receive(e, second, text), nil)
	}
	for _, text := range []string{"MARK", "MARKS 1\n\n", "STOP c"} {
		check.Equal(t, "for the engine", string(receive(e, second, text)), "ZSV1 "+text)
	}
	wantEffects(t, e, "")
	check.Equal(t, "progress", p.progressAt, 0)
	e, p = withPeer(unknown)
	receive(e, 0, "MARK 1\nnot a header\n\n")
	check.Equal(t, "support", p.support, unknown)
}

func TestOnlyABacklogCountsAsProgress(t *testing.T) {
	for _, c := range []struct {
		marks      int
		message    string
		reply      string
		progressAt mono.Time
	}{
		{0, "MARK 7\n\n", "SEEN 7 1000000", 0},
		{0, "MARK 7 0\n\n", "SEEN 7 1000000", 0},
		{0, "MARK 7 1\n\n", "SEEN 7 1000000", second},
		{0, "SOME 7 1 0 9\n\nx", "SEEN 7 1000000", second},
		{1, "SEEN 1 0\n\n", "", 0},
		{2, "SEEN 1 0\n\n", "", second},
		{2, "SEEN 3 0\n\n", "", 0},
	} {
		e, p := withPeer(acceptsPieces)
		for range c.marks {
			p.window.mark(0)
		}
		receive(e, second, c.message)
		wantEffects(t, e, c.reply)
		check.Equal(t, c.message, p.progressAt, c.progressAt)
	}
}

func TestProbesAreAlwaysAnsweredAndAnnouncementsOnce(t *testing.T) {
	e, _ := withPeer(acceptsPieces)
	receive(e, 0, "CALL c s\n"+announcement+"\n")
	wantEffects(t, e, "")
	check.Equal(t, "for the engine", receive(e, 0, "CALL zsv-pieces-9-1 s.$ping\n\n"), nil)
	wantEffects(t, e, "SEEN 0 0")
}

func TestSyncProbesRecentCallers(t *testing.T) {
	for i, c := range []struct {
		support support
		call    string
		at, now mono.Time
		probed  bool
	}{
		{acceptsPieces, "c", 0, 0, true},
		{acceptsPieces, "c", second, 61*second - 1, true},
		{acceptsPieces, "c", second, 61 * second, false},
		{acceptsPieces, "zsv-pieces-9-1", second, second, false},
		{wholeOnly, "c", second, second, false},
	} {
		e, _ := withPeer(c.support)
		receive(e, c.at, "CALL "+c.call+" s\n\n")
		e.Effects()
		e.Sync(c.now)
		check.Equal(t, fmt.Sprint("case ", i), [2]bool{len(e.Unsynced(true)) > 0, len(e.Effects().Replies) == 1}, [2]bool{c.probed, c.probed})
	}
}

func TestSyncEndsWithTheAnswerOrAnExit(t *testing.T) {
	for _, exits := range []bool{false, true} {
		e, _ := withPeer(acceptsPieces)
		receive(e, 0, "SEEN 0 0\n\n")
		receive(e, 0, "CALL c s\n\n")
		e.Sync(0)
		receive(e, 0, "SEEN 1 0\n\n")
		receive(e, 0, "SEEN 0 1\n\n")
		check.Equal(t, "before", len(e.Unsynced(true)) == 0 || e.Effects().Synced, false)
		if exits {
			e.Exited(bob)
		} else {
			receive(e, 0, "SEEN 0 0\n\n")
		}
		e.Entered(zre.ID{2}, "")
		e.Exited(zre.ID{2})
		check.Equal(t, "after", len(e.Unsynced(true)) == 0 && e.Effects().Synced, true)
	}
}

func TestRefusals(t *testing.T) {
	longest := strings.Repeat("i", 64)
	for _, c := range []struct {
		head             string
		excess           int64
		full             bool
		reply, forEngine string
	}{
		{"CALL c s", 0, false, "", ""},
		{"CALL c s", 0, true, ", BUSY c", ""},
		{"DONE c", 0, true, ", STOP c", "FAIL c 500"},
		{"DONE " + longest, 1, false, ", STOP " + longest, "FAIL " + longest + " 413"},
		{"DONE i" + longest, 1, false, "", ""},
		{"DONE \x01", 1, false, "", ""},
	} {
		e, p := withPeer(acceptsPieces)
		if c.full {
			p.held = maxPeerHeld
		}
		failure := receive(e, 0, fmt.Sprintf("SOME 1 1 0 %d\n\nZSV1 %s\n\n", e.maxMessage+c.excess, c.head))
		check.Equal(t, "for the engine", firstLines(failure), c.forEngine)
		wantEffects(t, e, "SEEN 1 0"+c.reply)
	}
}

func TestMemoryGrowsOnlyWhenItIsFull(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	receive(e, 0, "SOME 1 1 0 9000\n\nZSV1 CALL c s\n\nx")
	receive(e, 0, "SOME 2 1 16 9000\n\n"+strings.Repeat("x", 112))
	check.Equal(t, "held", e.held.Total(), 128)
	p.held = maxPeerHeld
	receive(e, 0, "SOME 3 1 128 9000\n\nx")
	wantEffects(t, e, "SEEN 1 0, SEEN 2 0, SEEN 3 0, BUSY c")
	check.Equal(t, "held", e.held.Total(), 0)

	// The limits are raised if the maximum message size is larger.
	check.Equal(t, "largest message", e.maxMessage, 100_000+wire.MaxHead)
	e.maxMessage = New(1, math.MaxInt).maxMessage
	e.held.Add(p.owner, maxHeld)
	p.held = maxPeerHeld
	check.Equal(t, "message", string(receive(e, 0, "SOME 4 2 0 2\n\nhi")), "hi")
}

func TestTheStalestMessageIsEvicted(t *testing.T) {
	e, _ := withPeer(acceptsPieces)
	begin := func(now mono.Time, number int) []byte {
		return receive(e, now, fmt.Sprintf("SOME 1 %d 0 99\n\nZSV1 DONE c%d\n\n", number, number))
	}
	for number := range maxPartials {
		begin(second+mono.Time(number), number+1)
	}
	check.Equal(t, "without a stale one", firstLines(begin(61*second, 900)), "FAIL c900 500")
	e.Effects()
	check.Equal(t, "with stale ones", begin(62*second, 901), nil)
	failures := e.Effects().Failures
	if len(failures) != 1 || failures[0].Peer != bob || firstLines(failures[0].Data) != "FAIL c1 500" {
		t.Errorf("the engine gets %v", failures)
	}
}

func TestAnExitFreesOnlyThatPeersMemory(t *testing.T) {
	e, _ := withPeer(acceptsPieces)
	e.Entered(zre.ID{2}, "")
	receive(e, 0, "SOME 1 1 0 9\n\nx")
	e.Exited(zre.ID{2})
	check.Equal(t, "held", e.held.Total(), 8)
}

func TestTheRateComesFromThePeersClock(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	p.window.mark(0)
	receive(e, second, "SEEN 1 7000000\n\n")
	check.Equal(t, "arrival", p.window.arrived, 7*second)
}

func TestGrowthReplacesTheOldMemory(t *testing.T) {
	e, p := withPeer(acceptsPieces)
	receive(e, 0, "SOME 1 1 0 9000\n\nx")
	receive(e, 0, "SOME 2 1 1 9000\n\n"+strings.Repeat("x", 9))
	check.Equal(t, "held", [2]int64{e.held.Total(), p.held}, [2]int64{80, 80})
}

func TestTheNodesOfOneKeyShareTheirMemory(t *testing.T) {
	const total = 16 << 20
	e := New(1, total)
	start := append(control("SOME", 1, 1, 0, total), make([]byte, total/growth)...)
	for node := range byte(16) {
		e.Entered(zre.ID{node}, "guest")
		e.Receive(0, zre.ID{node}, start)
	}
	e.Entered(zre.ID{16}, "ann")
	e.Receive(0, zre.ID{16}, start)
	check.Equal(t, "the guest's bytes", e.held.Held("guest"), maxHeld/4*3)
	check.Equal(t, "ann's bytes", e.held.Held("ann"), total)
}

func TestSyncTellsTheMembersOfAMapFromCallers(t *testing.T) {
	for name, isMember := range map[string]bool{"map/a.sync": true, "map/a.write": false, "orders.sync": false} {
		e, _ := withPeer(acceptsPieces)
		receive(e, 0, "CALL c "+name+"\n\n")
		receive(e, 0, "CALL d map/a.sync\n\n")
		e.Sync(0)
		check.Equal(t, name+": synced", len(e.Unsynced(false)) == 0, isMember)
		check.Equal(t, name+": upkeep", e.Effects().Replies[0].IsUpkeep, true)
	}
}
