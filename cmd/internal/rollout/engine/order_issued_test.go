package engine

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestALedgerThatWasNeverRestoredHasForgottenNothing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func(words ...string) string { return words[rng.IntN(len(words))] }
	for range 30 {
		ledgers := []*Ledger{{Origin: "A"}, {Origin: "B"}}
		var devices [3]Record
		for step := range 60 {
			l, device := ledgers[rng.IntN(2)], &devices[rng.IntN(len(devices))]
			switch rng.IntN(20) {
			case 0:
				l.Retire(fmt.Sprint("N", step)) // as after a race of two publishers
			case 1: // The ledger is as release 0.7.0 has stored it.
				l.Adopted = 0
				for i := range l.Entries {
					l.Entries[i].Issued, l.Entries[i].Only, l.Entries[i].Account = Issued{}, Issued{}, Account{}
				}
			case 2:
				*device, _ = device.Accept("unnumbered", nil, Source{})
			case 3:
				*device = device.replaced(NoContent, Source{})
			}
			slot := Slot{Name: "fw", Source: pick("", "/a", "/b"), Role: pick("", "r")}
			e := l.Issue([]OrderRequest{{Slot: slot, SHA256: pick("1", "2", "3", "4"), IsExplicit: slot.Source == ""}})[0]
			plain := e.Offer
			plain.Only = Issued{}
			want, wantErr := device.Accept(e.SHA256, &plain, Source{})
			got, err := device.Accept(e.SHA256, &e.Offer, Source{})
			check.Equal(t, "the error", err, wantErr)
			check.Equal(t, "the record", got, want)
			*device = got
			if got.Stamp == e.Stamp {
				e.Learn(got.Seen)
				e.LearnSource(&Update{Seen: string(got.Seen), Since: got.Since})
				l.Learn([]LedgerEntry{e})
			}
		}
	}
}

func TestAChangedFileReplacesAHotfixThatAnEarlierReleaseHasTrimmed(t *testing.T) {
	slot := Slot{Name: "fw", Source: "/fw"}
	l := Ledger{Origin: "A", Counter: 3, Entries: []LedgerEntry{{Slot: slot, SHA256: "1", Stamp: "A:1"}}}
	offer := l.Issue([]OrderRequest{{Slot: slot, SHA256: "2"}})[0].Offer
	check.NoError(t, Record{SHA256: "hotfix", Stamp: "A:2", Seen: "A:2"}.checkNumbered("2", &offer))
}

func TestIssuedAtItsLimit(t *testing.T) {
	origin, digest := strings.Repeat("A", maxStamp-3), strings.Repeat("1", shortDigest)
	issued := Issued{UpTo: History(newStamp(origin, 1))}
	for n := range uint64(maxIssued + 1) {
		check.Equal(t, "lacks other content", issued.lacks(publicationID(newStamp(origin, 10), "other")), true)
		issued = issued.with(publicationID(newStamp(origin, 10+n), digest))
	}
	check.Equal(t, "lacks the oldest", issued.lacks(publicationID(newStamp(origin, 10), digest)), false)
	check.Equal(t, "lacks other content for the next", issued.lacks(publicationID(newStamp(origin, 11), "other")), true)
	check.Equal(t, "a long history is valid", Issued{UpTo: History(issued.Later)}.isValid(), false)
	for _, want := range []bool{true, true, false} {
		check.Equal(t, "valid", (&Offer{Stamp: "A:1", Only: issued}).IsValid(), want)
		issued.Later += " "
	}
}

func TestAFalseHistoryDoesNotBlockAnotherRole(t *testing.T) {
	l := Ledger{Origin: "A"}
	publish := func(role, source, digest string) LedgerEntry {
		return l.Issue([]OrderRequest{{Name: "fw", Role: role, Source: source, SHA256: digest, IsExplicit: source == ""}})[0]
	}
	publish("lamp", "", "1")
	honest := check.Must(Record{}.Accept("2", new(publish("lamp", "", "2").Offer), Source{}))
	l.Retire("B")
	misled := publish("door", "", "3")
	for i := range maxOrigins {
		misled.Learn(History(fmt.Sprintf("invented%d:1", i)))
	}
	l.Learn([]LedgerEntry{misled})
	issued := l.issuedFor(Slot{Name: "fw", Role: "lamp", Source: "/fw"}, l.Entries)
	check.Equal(t, "the lamp's publication counts as issued", issued.UpTo.Covers(honest.Stamp), true)
}
