package box

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

const second = mono.Time(time.Second)

var ann, bob, cat = enginetest.ID("ann"), enginetest.ID("bob"), enginetest.ID("cat")

// printOutbox returns an outbox whose peers offer the service print.
func printOutbox(seed uint64, peers ...zre.ID) *Outbox {
	o := NewOutbox(seed, 5*time.Second)
	for _, id := range peers {
		o.Joined(0, id, "print")
	}
	return o
}

// post makes l the head of a chain that is named after its number.
func post(o *Outbox, now mono.Time, l Letter) {
	l.Service = "print"
	o.First(now, fmt.Sprint(l.Seq), l)
}

// wantReady checks the letters that are sent now, such as "[1:ann 2:bob]".
func wantReady(t *testing.T, o *Outbox, now mono.Time, want string) {
	t.Helper()
	var got []string
	for c := o.Ready(now); c != nil; c = o.Ready(now) {
		got = append(got, fmt.Sprintf("%d:%s", c.Letter.Seq, enginetest.Name(c.Peer)))
	}
	check.Equal(t, "sent at "+now.String(), fmt.Sprint(got), want)
}

func retry(o *Outbox, now mono.Time, chain string, v Verdict) {
	o.chains[chain].Judge(v)
	o.Again(now, o.chains[chain])
}

func TestChainsLeaveByTimeAndThenByNumber(t *testing.T) {
	o := printOutbox(1, ann)
	for _, l := range [][2]int64{{5, 2}, {1, 3}, {6, 1}, {3, 2}, {4, 2}, {2, 3}} {
		post(o, mono.Time(l[1]), Letter{Seq: l[0]})
	}
	check.Equal(t, "deadline", o.Next(), 1)
	wantReady(t, o, 3, "[6:ann 3:ann 4:ann 5:ann 1:ann 2:ann]")
	check.Equal(t, "deadline", o.Next(), mono.Never)
}

func TestBackoffIsResetOnlyWhenARetryMaySucceed(t *testing.T) {
	o := printOutbox(1, ann)
	post(o, 0, Letter{Seq: 1})
	for _, pause := range []mono.Time{1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300} {
		now := o.Next()
		wantReady(t, o, now, "[1:ann]")
		retry(o, now, "1", NotBegun)
		post(o, now, Letter{Seq: 1}) // the same head is read again
		o.Exited(now, bob)
		o.Left(bob, "scan")
		check.Equal(t, "pause", o.Next()-now, pause*second)
	}
	check.Equal(t, "routes in use", len(o.busy), 0)
	now := o.Next() - second
	o.Joined(now, ann, "print")
	wantReady(t, o, now, "[1:ann]")
	retry(o, now, "1", NotBegun)
	check.Equal(t, "pause", o.Next()-now, second)
	o.Empty("1")
	check.Equal(t, "deadline without letters", o.Next(), mono.Never)
}

func TestANewHeadMayTryEveryInstance(t *testing.T) {
	o := printOutbox(1, ann, bob)
	post(o, 0, Letter{Seq: 1, Prefer: ann})
	wantReady(t, o, 0, "[1:ann]")
	retry(o, 0, "1", NotBegun)
	o.First(0, "1", Letter{Seq: 2, Service: "print", Prefer: ann})
	wantReady(t, o, 0, "[2:ann]")
}

func TestRetriesPauseWhenInstancesComeAndGo(t *testing.T) {
	for failures, want := range map[int]bool{1: true, 2: false} {
		c := &Chain{Letter: Letter{Service: "print"}, failed: []zre.ID{bob, cat}[:failures]}
		check.Equal(t, fmt.Sprint("after failures: ", failures), printOutbox(1, ann).hasUntriedInstance(c), want)
	}
}

func TestLetterInFlightIsLeftAlone(t *testing.T) {
	o := printOutbox(1, ann, bob)
	post(o, 0, Letter{Seq: 1, Doubts: []zre.ID{ann}})
	wantReady(t, o, 0, "[1:ann]")
	o.First(0, "1", Letter{Seq: 2, Service: "print"})
	o.Empty("1")
	o.Exited(0, ann)
	wantReady(t, o, 10*second, "[]")
	check.Equal(t, "the chain exists", o.Has("1"), true)
}

func TestGraceBeginsAgainAfterAnOutage(t *testing.T) {
	o := printOutbox(1, ann)
	o.Left(ann, "print")
	o.Joined(60*second, bob, "print")
	post(o, 60*second, Letter{Seq: 1, Doubts: []zre.ID{ann}})
	wantReady(t, o, 65*second-1, "[]")
	wantReady(t, o, 65*second, "[1:bob]")
}

func TestChoiceOfAnInstance(t *testing.T) {
	for seed := range uint64(8) {
		o := printOutbox(seed, ann, bob, cat)
		o.nameOf = enginetest.Name
		post(o, 0, Letter{Seq: 1, Prefer: ann, Size: largeThreshold + 1})
		post(o, 0, Letter{Seq: 2, Prefer: ann, Size: largeThreshold}) // not a large letter
		post(o, 0, Letter{Seq: 3, Prefer: ann, Member: "bob"})
		post(o, 0, Letter{Seq: 4, Prefer: ann, Size: largeThreshold + 1})
		wantReady(t, o, 0, "[1:ann 2:ann 3:bob 4:cat]")
	}
}

// fill sends as many letters to a peer as may be in flight, numbered from first.
func fill(o *Outbox, to zre.ID, first int64) {
	for i := range int64(Parallel) {
		post(o, 0, Letter{Seq: first + i, To: to})
		o.Ready(0)
	}
}

func TestLettersWaitForRoomAtAnInstanceThatMayGetThem(t *testing.T) {
	o := printOutbox(1, ann, bob, cat)
	o.admits = func(l *Letter, id zre.ID) bool { return l.Seq != 2 || id != cat }
	fill(o, ann, 100)
	post(o, 0, Letter{Seq: 1, Prefer: ann})
	o.Left(bob, "print")
	wantReady(t, o, 0, "[1:cat]")
	post(o, 0, Letter{Seq: 2})
	wantReady(t, o, 0, "[]")
	check.Equal(t, "Freed", o.Freed(), false)
	o.Settled(o.chains["100"])
	check.Equal(t, "Freed", o.Freed(), true)
	wantReady(t, o, 0, "[2:ann]")
}

func TestAWaitingLetterTakesTheFirstFreeInstance(t *testing.T) {
	o := printOutbox(1, ann, bob)
	fill(o, ann, 100)
	fill(o, bob, 200)
	post(o, 0, Letter{Seq: 1})
	post(o, 0, Letter{Seq: 2})
	wantReady(t, o, 0, "[]")
	o.Settled(o.chains["200"])
	wantReady(t, o, 0, "[1:bob]")
	o.Joined(0, cat, "print")
	wantReady(t, o, 0, "[2:cat]")
	check.Equal(t, "routes with waiting letters", len(o.parked), 0)
}

func TestTheChoiceStandsIfSomeInstancesAreBarred(t *testing.T) {
	o := printOutbox(1, ann, bob, cat)
	o.admits = func(_ *Letter, id zre.ID) bool { return id != cat }
	post(o, 0, Letter{Seq: 1, Prefer: bob})
	wantReady(t, o, 0, "[1:bob]")
}

func TestAWaitingLetterIsReportedWhenItsLastInstanceHasLeft(t *testing.T) {
	o := printOutbox(1, ann)
	reports := 0
	o.idle = func(*Chain, zre.ID) { reports++ }
	fill(o, ann, 100)
	post(o, 0, Letter{Seq: 1})
	wantReady(t, o, 0, "[]")
	o.Exited(0, ann)
	o.Settled(o.chains["100"])
	wantReady(t, o, 0, "[]")
	check.Equal(t, "reports", reports, 1)
	o.Joined(0, bob, "print")
	wantReady(t, o, 0, "[1:bob]")
}

func TestTheLeastBusyInstanceIsChosenAmongFailedOnes(t *testing.T) {
	o := printOutbox(1, ann)
	o.busy[route{ann, "print"}] = 3
	check.Equal(t, "cost", o.cost(&Chain{Letter: Letter{Service: "print"}, failed: []zre.ID{ann}}, ann), 2*Parallel+3)
	o.busy[route{peer: ann}] = 1
	check.Equal(t, "cost of a large letter", o.cost(&Chain{Letter: Letter{Service: "print", Size: largeThreshold + 1}}, ann), 3*Parallel+3)
}

func TestALetterGoesToTheLatestPeerThatMayHaveHandledIt(t *testing.T) {
	o := printOutbox(1, ann, bob)
	post(o, 0, Letter{Seq: 1, Doubts: []zre.ID{ann, bob, cat}})
	wantReady(t, o, 0, "[1:bob]")
}

// Freed reports whether a finished letter has freed capacity that another one is waiting for.
func (o *Outbox) Freed() bool {
	return slices.ContainsFunc(o.freed, func(r route) bool { return o.parked[r] != nil })
}
