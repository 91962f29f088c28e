package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// An olderInbox answers like one of release 0.6.0.
type olderInbox struct {
	record    Record
	rejection Item
	isDeleted bool
	listsSeen bool // like release 0.7.0
	queries   int
}

// newOlderInbox returns an inbox that has received some versions, each written as CONTENT or CONTENT=STAMP.
func newOlderInbox(versions string) *olderInbox {
	in := &olderInbox{}
	versions, in.listsSeen = strings.CutPrefix(versions, "0.7.0 ")
	versions, in.isDeleted = strings.CutSuffix(versions, " deleted")
	for version := range strings.FieldsSeq(versions) {
		content, stamp, isNumbered := strings.Cut(version, "=")
		if isNumbered {
			in.ask(File{SHA256: content}, &Offer{Stamp: Stamp(stamp), Fresh: true})
		} else {
			in.record = check.Must(in.record.Accept(content, nil, Source{"laptop", "1"}))
		}
	}
	return in
}

func (in *olderInbox) ask(f File, offer *Offer) (u Update) {
	in.queries++
	next, err := in.record.Accept(f.SHA256, offer, Source{"gateway", fmt.Sprint("process", in.queries)})
	if err != nil {
		u.Reason = err.Error()
		in.rejection = Item{File: f, State: Refused, Reason: u.Reason, NotStored: true}
	} else if offer != nil {
		in.record = next
		if offer.Fresh && offer.Stamp == next.Stamp {
			u.Seen = string(next.Seen)
		}
	}
	return u
}

func (in *olderInbox) list() []Item {
	if in.isDeleted {
		return []Item{in.rejection}
	}
	stored := Item{File: File{Name: "fw", SHA256: in.record.SHA256}, State: OK}
	if in.listsSeen {
		stored.Seen = in.record.Seen
	}
	return []Item{in.rejection, {File: parseGroupFile("cfg@1")}, stored}
}

// review rejects the first offer of a ledger, and returns what a recorder then concludes.
func (in *olderInbox) review(t *testing.T, l *Ledger) string {
	t.Helper()
	offer := l.Entries[0]
	check.Equal(t, "the answer", in.ask(offer.Target().File, &offer.Offer).Reason, ErrSuperseded.Error())
	in.queries = 0
	before := *in
	next, isForgotten := l.Review(&offer, l.Inquire(&offer, in.list(), in.ask), "B")
	check.Equal(t, "the record", in.record, before.record)
	check.Equal(t, "the listed rejection", in.rejection, before.rejection)
	target := next.Target()
	check.Equal(t, "the target is too large", target.ExceedsLimits(), false)
	check.Equal(t, "the recorder agrees", target.IsForgottenIn(in.list()), isForgotten)
	if isForgotten {
		return "forgotten"
	}
	return []string{UpToDate: "ok", UnknownLag: "unknown", Behind: "behind"}[target.Compare(in.list(), true)]
}

// ledgerWithHotfixes offers v as A:10, and has published h1 as A:20 and h2 as A:1000.
func ledgerWithHotfixes() *Ledger {
	l := &Ledger{Origin: "A", Counter: 9}
	l.Issue([]OrderRequest{{Slot: Slot{Name: "fw", Source: "/fw"}, SHA256: "v"}})
	for i, counter := range []uint64{19, 999} {
		l.Counter = counter
		l.Issue([]OrderRequest{{Slot: Slot{Name: "fw"}, SHA256: fmt.Sprint("h", i+1), IsExplicit: true}})
	}
	return l
}

func TestAnInquiryTellsHotfixesFromForgottenPublications(t *testing.T) {
	for versions, want := range map[string]string{
		"v=A:10 h1=A:20":          "ok",
		"h2=A:1000":               "ok",
		"v=A:10 x=L:5":            "ok",
		"h2=A:1000 x=L:5":         "ok",
		"v=A:10 x=L:5 deleted":    "ok",
		"h1=A:20 deleted":         "ok",
		"v=A:10 x":                "unknown",
		"v=A:2 x=A:10":            "unknown",
		"x=A:10 deleted":          "unknown",
		"x=A:10":                  "forgotten",
		"v=A:10 x=A:11":           "forgotten",
		"x=A:777":                 "forgotten",
		"x=A:1000":                "forgotten",
		"h2=A:1001":               "forgotten",
		"x=A:5000 y=L:5":          "forgotten",
		"v=A:10 x=A:1001 deleted": "forgotten",
		"v=A:10 x=A:11 deleted":   "forgotten",
		"v=A:10 h1=A:20 x":        "unknown",
		"h2=A:1000 x":             "unknown",
		"0.7.0 x=A:10":            "forgotten",
		"0.7.0 x=A:20":            "forgotten",
		"0.7.0 x=A:5000 y=L:5":    "forgotten",
		"0.7.0 v=A:10 x":          "unknown",
		"0.7.0 v=A:10 x=L:5":      "ok",
	} {
		t.Run(versions, func(t *testing.T) {
			l := ledgerWithHotfixes()
			in := newOlderInbox(versions)
			check.Equal(t, "the status", in.review(t, l), want)
			check.Equal(t, "the origin has changed", l.Origin != "A", want == "forgotten")
			check.Equal(t, "few queries", in.queries <= 15, true)
			check.Equal(t, "no search", in.queries <= 4, in.listsSeen || versions == "h2=A:1000" || versions == "v=A:10 h1=A:20")
			account := l.Entries[0].Account
			check.Equal(t, "the second time", in.review(t, l), want)
			check.Equal(t, "the account", l.Entries[0].Account, account)
		})
	}
}

func TestHotfixesOfOlderDevicesStayCurrentAfterARestore(t *testing.T) {
	l := ledgerWithHotfixes()
	check.Equal(t, "the first device", newOlderInbox("x=A:2000").review(t, l), "forgotten")
	for _, content := range []string{"h3", "h4"} {
		l.Issue([]OrderRequest{{Slot: Slot{Name: "fw"}, SHA256: content, IsExplicit: true}})
	}
	for _, versions := range []string{"h1=A:20", "v=A:10 y=L:5", "x=A:2000 h3=B:1001"} {
		check.Equal(t, versions, newOlderInbox(versions).review(t, l), "ok")
	}
	check.Equal(t, "after a second restore", newOlderInbox("x=A:2000 z=B:1003").review(t, l), "forgotten")
	check.Equal(t, "the suspects", l.Entries[0].Account.Suspects, "x z")
}

func TestNoSuspectIsCrowdedOut(t *testing.T) {
	l := ledgerWithHotfixes()
	for i := range 2 * maxPast {
		check.Equal(t, fmt.Sprint(i), newOlderInbox(fmt.Sprintf("%016d=A:2000", i)).review(t, l), "forgotten")
	}
	target := l.Entries[0].Target()
	stored := Item{File: parseGroupFile("fw@h1")}
	check.Equal(t, "without a rejection", target.IsForgottenIn([]Item{stored}), false)
	stored.Seen = "A:20"
	stored.Stamp = "A:20"
	rejection := Item{File: target.File, State: Refused, Reason: ErrSuperseded.Error(), NotStored: true}
	check.Equal(t, "in a later release", target.IsForgottenIn([]Item{stored, rejection}), false)
}

func TestAnEmptiedInboxGetsNoUnissuedNumber(t *testing.T) {
	l := ledgerWithHotfixes()
	in := newOlderInbox("")
	check.Equal(t, "items", len(l.Inquire(&l.Entries[0], nil, in.ask)), 0)
	check.Equal(t, "its history", in.record.Seen, "A:10")
}

func TestOnlyAnUnexplainedRejectionNeedsAnInquiry(t *testing.T) {
	for item, want := range map[Item]bool{{}: true, {Seen: "A:1"}: true, {Stamp: "A:1"}: false, {Next: "1"}: false, {Reason: ErrForgotten.Error()}: false} {
		check.Equal(t, fmt.Sprint(item), NeedsInquiry([]Item{item}), want)
	}
}
