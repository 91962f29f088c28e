package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func evidenceOfLamp(l *Ledger, own Stamp) Evidence {
	return Evidence{
		Ledger:   func() Ledger { return *l },
		HasRole:  func(role string) bool { return role != "door" },
		HasStamp: func(_ File, s Stamp) bool { return s == own },
	}
}

func TestWhichOlderDevicesAChangedFileMayDowngrade(t *testing.T) {
	has := func(file string, seen History) Item { return Item{File: parseGroupFile(file), Seen: seen} }
	stamps := map[string]Stamp{"d": "A:3", "reused": "A:3"}
	for name, tt := range map[string]struct {
		item Item
		want string // when the restore must have been detected, relative to the start of the offer
	}{
		"the previous version":        {has("fw@1", "A:1"), ""},
		"the offered content":         {has("fw@2", "A:9"), ""},
		"a known hotfix":              {has("fw@h", "A:2"), ""},
		"another host's hotfix":       {has("fw@x", "A:1 B:1"), ""},
		"a hotfix on a hotfix":        {has("fw@x", "A:2"), "before after"},
		"the number of another role":  {has("fw@reused", "B:1 A:3"), "before after never"},
		"the version of another role": {has("fw@d", "A:3"), ""},
		"the number of another file":  {has("fw@x", "A:4"), "before after never"},
		"a version that is arriving":  {Item{File: parseGroupFile("fw@2"), Seen: "A:4", Next: "x"}, "before after never"},
		"a deleted copy":              {Item{File: parseGroupFile("fw@2"), NotStored: true}, "before"},
		"only another group":          {Item{File: File{Group: "g", Name: "fw"}, Seen: "A:4"}, "before"},
		"0.6.0, the previous version": {has("fw@1", ""), ""},
		"0.6.0, a hotfix":             {has("fw@h", ""), ""},
		"0.6.0, a reused number":      {has("fw@reused", ""), "before after never"},
		"0.6.0, unknown content":      {has("fw@x", ""), "before after"},
		"a release that applies Only": {Item{File: parseGroupFile("fw@x"), Seen: "A:4", Stamp: "A:4", NotStored: true}, ""},
	} {
		for _, detection := range []string{"never", "before", "after"} {
			l := Ledger{Origin: "A"}
			publish := func(slot Slot, digest string) *LedgerEntry {
				return &l.Issue([]OrderRequest{{Slot: slot, SHA256: digest, IsExplicit: slot.Source == ""}})[0]
			}
			lamps := Slot{Name: "fw", Role: "lamp", Source: "/lamp"}
			publish(lamps, "1")
			publish(Slot{Name: "fw"}, "h")
			publish(Slot{Name: "fw", Role: "door", Source: "/door"}, "d")
			publish(Slot{Name: "FW/part"}, "p")
			if detection == "before" {
				l.Retire("N")
			}
			offered := publish(lamps, "2")
			if detection == "after" {
				l.Retire("N")
			}
			got := offered.NeedsVetting() && offered.MayDowngrade([]Item{tt.item}, evidenceOfLamp(&l, stamps[tt.item.SHA256]))
			check.Equal(t, name+", restore detected: "+detection, got, hasWord(tt.want, detection))
		}
	}
}

func TestWhichOffersNeedVetting(t *testing.T) {
	const retired = "Z:" + lastNumber
	for offer, want := range map[Offer]bool{
		{Stamp: "A:3"}: false,
		{Stamp: "A:3", Only: Issued{UpTo: "A:1"}}:                            true,
		{Stamp: "A:3", Only: Issued{UpTo: "A:2"}, After: "A:3"}:              false,
		{Stamp: "A:3", Only: Issued{UpTo: "A:2"}, After: retired}:            false,
		{Stamp: "A:3", Only: Issued{UpTo: "A:2 Z:1"}, After: retired}:        true,
		{Stamp: "A:3", Only: Issued{UpTo: "A:2 " + retired}, After: retired}: false,
	} {
		check.Equal(t, string(offer.Only.UpTo+" after "+offer.After), offer.NeedsVetting(), want)
	}
}

func TestARecorderRecognizesAWithheldOffer(t *testing.T) {
	target := Target{File: parseGroupFile("fw@1"), Stamp: "A:1", Account: Account{Last: "A:1"}}
	items := []Item{{File: target.File, State: Refused, Reason: ErrUnordered.Error(), NotStored: true}}
	check.Equal(t, "before a restore is known", target.IsForgottenIn(items), false)
	target.Account.Successor = "B:1"
	check.Equal(t, "afterwards", target.IsForgottenIn(items), true)
	items[0].Stamp = "C:1"
	check.Equal(t, "in a release that applies Only", target.IsForgottenIn(items), false)
}

func TestAWithheldOfferReplacesOnlyWhatTheLedgerKnows(t *testing.T) {
	afterRestore := Offer{Stamp: "N:3", After: "A:" + lastNumber, Fresh: true, Only: Issued{UpTo: "A:1 N:1"}}
	reused := Offer{Stamp: "A:3", After: "A:2", Fresh: true, Only: Issued{UpTo: "A:1"}}
	for stamp, want := range map[Stamp]error{"A:1": nil, "N:2": nil, "A:2": ErrUnordered} {
		for offer, want := range map[*Offer]error{afterRestore.Withheld(): want, reused.Withheld(): ErrUnordered} {
			offer.Only = Issued{}
			check.Equal(t, string(offer.Stamp+" over "+stamp), Record{Stamp: stamp}.checkNumbered("2", offer), want)
		}
	}
}
