package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestWhoMayChangeAFile(t *testing.T) {
	fromAnn := Record{SHA256: "1", Stamp: "ANN:3"} // as release 0.9.0 stores it
	for name, c := range map[string]struct {
		record Record
		offer  *Offer
		want   bool
	}{
		"the same origin":         {fromAnn, &Offer{Stamp: "ANN:4"}, true},
		"another origin":          {fromAnn, &Offer{Stamp: "BOB:1"}, false},
		"one that has heard of":   {fromAnn, &Offer{Stamp: "BOB:1", After: "ANN:3"}, false},
		"with force":              {fromAnn, &Offer{Stamp: "BOB:1", Sender: "BOB", TakesOver: true}, true},
		"a later origin":          {fromAnn, &Offer{Stamp: "NEXT:1", Sender: "ANN"}, true},
		"a later origin of 0.9.0": {fromAnn, &Offer{Stamp: "NEXT:1", After: "ANN:" + lastNumber}, true},
		"without a ledger":        {fromAnn, &Offer{Stamp: "ONCE:1", Sender: UnknownSender}, true},
		"without numbers":         {fromAnn, nil, true},
		"one that has repeated":   {Record{SHA256: "1", Stamp: "BOB:1", Since: "ANN:3"}, &Offer{Stamp: "BOB:2"}, false},
		"an unnumbered file":      {Record{SHA256: "1", Stamp: "ANN:3", Unnumbered: true}, &Offer{Stamp: "BOB:1"}, true},
		"a lost record":           {Record{SHA256: "1", Stamp: UnknownStamp}, &Offer{Stamp: "BOB:1"}, true},
		"an adopted file":         {fromAnn.withOwner(""), &Offer{Stamp: "BOB:1"}, true},
	} {
		check.Equal(t, name, c.offer.mayChange(c.record.owner()), c.want)
	}
}

func TestALedgerKeepsItsSenderWhenItChangesItsOrigin(t *testing.T) {
	l := Ledger{Origin: "ANN"}
	l.Retire("SECOND")
	l.Retire("THIRD")
	check.Equal(t, "the sender", l.Sender(), "ANN")
}
