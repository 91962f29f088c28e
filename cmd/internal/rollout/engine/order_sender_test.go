package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestALedgerKeepsItsSenderWhenItChangesItsOrigin(t *testing.T) {
	l := Ledger{Origin: "ANN"}
	l.Retire("SECOND")
	l.Retire("THIRD")
	check.Equal(t, "the sender", l.Sender(), "ANN")
}
