package engine

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyAnotherHostsPublicationIsContinued(t *testing.T) {
	for u, want := range map[Update]Stamp{
		{Seen: "A:4 B:2", Since: "A:2"}:      "A:2",
		{Seen: "A:4 B:2", Since: "A:5"}:      UnknownStamp,
		{Seen: "A:4 B:2", Since: "B:1"}:      UnknownStamp,
		{Seen: "A:4 B:2", Since: "A"}:        UnknownStamp,
		{Seen: "A:4 B:2"}:                    UnknownStamp,
		{Seen: "C:1 A:4 B:2", Earlier: true}: UnknownStamp,
		{Since: "A:2"}:                       "",
	} {
		entry := LedgerEntry{Stamp: "B:2"}
		entry.LearnSource(&u)
		check.Equal(t, fmt.Sprint(u), entry.Continues, want)
	}
}

func TestNeitherALargeTreeNorAFalseReportMakesAHotfixLookForgotten(t *testing.T) {
	l := Ledger{Origin: "A"}
	offer := &l.Issue([]OrderRequest{{Name: "fw", Source: "/fw", SHA256: "1"}})[0]
	l.Issue([]OrderRequest{{Name: "fw", SHA256: "2", IsExplicit: true}})
	tree := make([]OrderRequest, maxOneOff)
	for i := range tree {
		tree[i].Name = fmt.Sprint(i)
	}
	l.Issue(tree)
	for i, seen := range []History{"A:99", "A:2", "A:100"} {
		_, isForgotten := l.Review(offer, []Item{{File: parseGroupFile("fw@2"), Seen: seen, Stamp: Stamp(seen)}}, fmt.Sprint("B", i))
		check.Equal(t, string(seen), isForgotten, seen != "A:2")
	}
	check.Equal(t, "the origin, which changes only once", l.Origin, "B0")
}

func TestARestartedOfferIsNumberedAfterItsOwnTreeOnly(t *testing.T) {
	l := Ledger{Origin: "A"}
	var last Stamp
	for i, name := range []string{"fw", "FW/part", "cfg", "fw"} {
		last = l.Issue([]OrderRequest{{Name: name, Source: "/" + name, SHA256: fmt.Sprint(i)}})[0].Stamp
	}
	check.Equal(t, "the stamp", last, "A:3")
}

// The records are as release 0.7.0 has stored them: they do not list the publications of replaced versions.
func TestARestoredLedgerReplacesNoVersionInAStoredRecord(t *testing.T) {
	slot := Slot{Name: "fw", Source: "/fw"}
	for name, r := range map[string]Record{
		"a forgotten version":        {SHA256: "3", Stamp: "A:3", Seen: "A:3"},
		"a hotfix from another host": {SHA256: "h", Stamp: "B:1", Seen: "A:3 B:1"},
		"a hotfix without a number":  {SHA256: "h", Stamp: "A:3", Seen: "A:3", Unnumbered: true},
	} {
		l := Ledger{Origin: "A"}
		l.Issue([]OrderRequest{{Slot: slot, SHA256: "1"}})
		for range 5 { // After the restore, other files take the counter past the forgotten numbers.
			l.Issue([]OrderRequest{{Name: "cfg", SHA256: "c", IsExplicit: true}})
		}
		fromLaterBackup := l.Issue([]OrderRequest{{Slot: slot, SHA256: "2"}})[0]
		check.Equal(t, name, r.checkNumbered("2", &fromLaterBackup.Offer), ErrSuperseded)
	}
}

func TestAnInventoryHasStampsWhateverTheRecordLacks(t *testing.T) {
	kept, offered := parseGroupFile("fw@2"), parseGroupFile("fw@1")
	for name, records := range map[string][]Record{
		"no record":    nil,
		"no number":    {{Path: "fw", SHA256: "2", Unnumbered: true}},
		"a number":     {{Path: "fw", SHA256: "2", Stamp: "A:2", Seen: "A:2"}},
		"another file": {{Path: "fw", SHA256: "3", Stamp: "A:2", Seen: "A:2"}},
	} {
		e := NewQueue(flatInbox{}, false)
		e.RestoreRecords([]Delivery{{File: kept}}, records)
		e.Refuse(offered, Public, ErrSuperseded.Error())
		for _, delivered := range [][]Item{{e.Describe(kept)}, nil} {
			items := e.List(delivered).Items
			check.Equal(t, name, LacksStamps(items), false)
			items[0].Stamp = ""
			check.Equal(t, name+", without its stamp", LacksStamps(items), true)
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
		e.Refuse(target.File, Public, ErrSuperseded.Error())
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
