package machine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestStrangersAreBounded(t *testing.T) {
	c := NewCandidate(zre.ID{1}, []zre.ID{{1}}, 1)
	var voting []zre.ID
	for i := range maxStrangers + 2 {
		voting = append(voting, zre.ID{2, byte(i)})
	}
	reported := len(c.Voting(0, voting).Strangers) + len(c.Voting(0, voting).Strangers)
	if reported != maxStrangers || len(c.strangers) != maxStrangers {
		t.Errorf("%d are reported and %d remembered, want %d", reported, len(c.strangers), maxStrangers)
	}
}
