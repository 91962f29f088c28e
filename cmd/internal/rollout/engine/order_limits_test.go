package engine

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

func TestAHistoryForgetsItsOldestOrigin(t *testing.T) {
	var h History
	for i := range 32 {
		h = h.With(Stamp(fmt.Sprintf("o%d:1", i)))
	}
	h = h.With("o0:2") // needs no room, and becomes the newest
	if !h.Covers("o1:1") {
		t.Errorf("at the limit: %s", h)
	}
	if h = h.With("new:1"); h.Covers("o1:1") || !h.Covers("o0:2") || !h.Covers("o2:1") {
		t.Errorf("over the limit: %s", h)
	}
}

func TestMalformedOffers(t *testing.T) {
	long := strings.Repeat("o", 46)
	for offer, want := range map[Offer]bool{
		{Stamp: "a:1"}: true, {Stamp: "a:0"}: false, {Stamp: "a:-1"}: false, {Stamp: UnknownStamp}: false, {}: false,
		{Stamp: "a b:1"}: false, {Stamp: "a\u00a0b:1"}: false, {Stamp: Stamp(long + ":1")}: true, {Stamp: Stamp(long + ":10")}: false,
		{Stamp: "a:1", After: History(strings.Repeat(" ", 1568))}: true,
		{Stamp: "a:1", After: History(strings.Repeat(" ", 1569))}: false,
	} {
		if got := offer.IsValid(); got != want {
			t.Errorf("%.60v: got %v", offer, got)
		}
	}
	if h := History("a:1").Merge("junk b:2 unknown"); h != "a:1 b:2" || History("junk").Covers(UnknownStamp) {
		t.Errorf("got %q", h)
	}
	if fresh := (Offer{Stamp: "a:1", Fresh: true}); fresh.Learn(History(strings.Repeat("b:1 ", 400))) {
		t.Error("an oversized history was learned")
	}
}

func TestSixteenReplacedVersionsAreRemembered(t *testing.T) {
	var r Record
	ledger := Ledger{Origin: "A"}
	for i := range 18 {
		r = r.replaced(strconv.Itoa(i), Source{})
		ledger.Issue([]OrderRequest{{SHA256: strconv.Itoa(i), IsExplicit: true}})
	}
	for version, want := range map[string]bool{"0": false, "1": true, "16": true} {
		_, got := r.pastSource(version)
		inLedger := strings.Contains(" "+ledger.Entries[0].Past+" ", " "+version+" ")
		if got != want || inLedger != want {
			t.Errorf("version %s: the record has it: %v; the ledger: %v", version, got, inLedger)
		}
	}
}

func TestOneOffPublicationsDoNotDisplaceStandingOffers(t *testing.T) {
	ledger := Ledger{Origin: "A"}
	requests := []OrderRequest{{Name: "fw", Source: "/fw"}}
	for i := range 1025 {
		requests = append(requests, OrderRequest{Name: strconv.Itoa(i), IsExplicit: true})
	}
	ledger.Issue(requests)
	if e := ledger.Entries; len(e) != 1025 || e[0].Name != "fw" || e[1].Name != "1" {
		t.Errorf("%d entries, starting with %v", len(e), e[:2])
	}
}
