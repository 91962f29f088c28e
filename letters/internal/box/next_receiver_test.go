package box

import (
	"math"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// The file must name the instance that gets the letter, because only that one may have handled it.
func TestTheNextReceiverOfAnAddressedLetterIsItsAddressee(t *testing.T) {
	s := &script{t: t, view: View{Wall: epoch, Due: math.MaxInt64}}
	s.e = New(Config{View: s.view})
	for _, command := range []string{"enters ANN ann", "joins ANN print", "enters BOB bob", "joins BOB print"} {
		s.do(command)
	}
	for _, name := range []string{"ANN", "BOB"} {
		to := enginetest.ID(name)
		if got := s.e.NextReceiver("a", Letter{To: to, Service: "print"}); got != to {
			t.Errorf("a letter to %s is marked as sent to %s", name, enginetest.Name(got))
		}
	}
}
