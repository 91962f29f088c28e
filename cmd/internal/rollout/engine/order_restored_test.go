package engine

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyAnotherHostsPublicationIsContinued(t *testing.T) {
	for u, want := range map[Update]Stamp{
		{Seen: "A:4 B:2", Since: "A:2"}:                      "A:2",
		{Seen: "A:4 B:2", Since: "A:5"}:                      UnknownStamp,
		{Seen: "A:4 B:2", Since: "B:1"}:                      UnknownStamp,
		{Seen: "A:4 B:2", Since: "A"}:                        UnknownStamp,
		{Seen: "A:4 B:2"}:                                    UnknownStamp,
		{Seen: "C:1 A:4 B:2", Result: Result{Earlier: true}}: "A:4", // release 0.7.0
		{Since: "A:2"}:                                       "",
	} {
		entry := LedgerEntry{Offer: Offer{Stamp: "B:2"}}
		entry.LearnSource(&u)
		check.Equal(t, fmt.Sprint(u), entry.Continues, want)
	}
}

func TestNeitherALargeTreeNorAFalseReportMakesAHotfixLookForgotten(t *testing.T) {
	l := Ledger{Origin: "A"}
	offer := &l.Issue([]OrderRequest{{Slot: Slot{Name: "fw", Source: "/fw"}, SHA256: "1"}})[0]
	l.Issue([]OrderRequest{{Slot: Slot{Name: "fw"}, SHA256: "2", IsExplicit: true}})
	tree := make([]OrderRequest, maxOneOff)
	for i := range tree {
		tree[i].Name = fmt.Sprint(i)
	}
	l.Issue(tree)
	for i, seen := range []History{"A:99", "A:2", "A:100"} {
		_, isForgotten := l.Review(offer, []Item{{File: parseGroupFile("fw@2"), Seen: seen}}, fmt.Sprint("B", i))
		check.Equal(t, string(seen), isForgotten, seen != "A:2")
	}
	check.Equal(t, "the origin, which changes only once", l.Origin, "B0")
}

func TestARestartedOfferIsNumberedAfterItsOwnTreeOnly(t *testing.T) {
	l := Ledger{Origin: "A"}
	var last Stamp
	for i, name := range []string{"fw", "FW/part", "cfg", "fw"} {
		last = l.Issue([]OrderRequest{{Slot: Slot{Name: name, Source: "/" + name}, SHA256: fmt.Sprint(i)}})[0].Stamp
	}
	check.Equal(t, "the stamp", last, "A:3")
}

func TestADeviceWithoutStampsShowsARestoreOnlyByRejectingANewPublication(t *testing.T) {
	for _, isFresh := range []bool{false, true} {
		target := Target{File: parseGroupFile("fw@1"), Stamp: "A:2", Account: Account{Last: "A:2", IsReused: isFresh}}
		for seen, want := range map[History]bool{"A:2": isFresh, "B:1 A:2": false} {
			check.Equal(t, string(seen), target.IsForgottenIn([]Item{{File: parseGroupFile("fw@2"), Seen: seen}}), want)
		}
	}
}

func TestADeletedCopyStillShowsAForgottenPublication(t *testing.T) {
	target := Target{File: parseGroupFile("fw@1"), Stamp: "A:1", Account: Account{Last: "A:2"}}
	for stamp, want := range map[Stamp]bool{"A:2": false, "A:3": true} {
		e, kept := NewQueue(flatInbox{}, false), parseGroupFile("fw@2")
		check.NoError(t, e.Admit(kept, Sender{}, &Offer{Stamp: stamp}))
		e.Delivered(kept, Sender{})
		e.Retracted(kept)
		e.Refuse(target.File, ErrSuperseded.Error())
		check.Equal(t, string(stamp), target.IsForgottenIn(e.List(nil).Items), want)
	}
}

func TestOnlyOtherContentOfTheSameNameRaisesADoubt(t *testing.T) {
	target := Target{File: parseGroupFile("fw@1"), Stamp: "A:1", Account: Account{Last: "A:1"}}
	for file, want := range map[string]bool{"fw@2": true, "fw@1": false, "cfg@2": false} {
		items := []Item{{File: parseGroupFile(file), Seen: "A:1", Stamp: "A:1"}}
		check.Equal(t, file+" is forgotten", target.IsForgottenIn(items), want)
		check.Equal(t, file+" is ambiguous", target.IsAmbiguousIn(items), want)
	}
}

func TestADeviceWithoutAHistoryRevealsARestoreToAFreshOffer(t *testing.T) {
	l := Ledger{Origin: "A"}
	offer := &l.Issue([]OrderRequest{{Slot: Slot{Name: "fw", Source: "/fw"}, SHA256: "1", IsExplicit: true}})[0]
	_, isForgotten := l.Review(offer, []Item{{File: parseGroupFile("fw@2")}}, "B")
	check.Equal(t, "forgotten", isForgotten, true)
}
