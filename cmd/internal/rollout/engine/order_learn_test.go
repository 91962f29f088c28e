package engine

import "testing"

func TestAReceiverCannotBlockLaterPublications(t *testing.T) {
	ledger := Ledger{Origin: "DESK"}
	publish := func(digest string) LedgerEntry {
		return ledger.Issue([]OrderRequest{{Name: "firmware", SHA256: digest, IsExplicit: true}})[0]
	}
	first := publish("one")
	first.Learn("DESK:18446744073709551615")
	ledger.Learn([]LedgerEntry{first})
	device, err := Record{}.Accept(first.SHA256, &first.Offer, Source{})
	if err != nil {
		t.Fatal(err)
	}
	second := publish("two")
	if _, err := device.Accept(second.SHA256, &second.Offer, Source{}); err != nil {
		t.Errorf("after a false history from another receiver: %v", err)
	}
}
