package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestCandidatesLookAtDifferentMoments(t *testing.T) {
	voters := []zre.ID{{9}}
	ann := NewCandidate(zre.ID{1}, voters, 1)
	bob := NewCandidate(zre.ID{2}, voters, 2)
	ann.Want(0)
	bob.Want(0)
	if ann.Next() == bob.Next() {
		t.Errorf("both look at %v", ann.Next())
	}
}
