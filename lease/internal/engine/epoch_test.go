package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestOneVoterCannotForceAnEpochThatTheOthersReject(t *testing.T) {
	voters := []zre.ID{{1}, {2}, {3}}
	for _, test := range []struct{ first, second, want uint64 }{
		{maxEpoch, 7, 8},
		{7, maxEpoch, 8},
		{maxEpochJump + 7, 7, 8},
		{5_000_000, 0, 5_000_001}, // The second voter has a new file.
		{5 * maxEpochJump, 5 * maxEpochJump, 5*maxEpochJump + 1},
	} {
		c := NewCandidate(zre.ID{9}, voters, 1)
		c.Want(0)
		now := c.Next()
		c.Tick(now)
		polls := c.Asks()
		c.Answered(now, polls[0], now, State{Highest: test.first}, true)
		c.Answered(now, polls[1], now, State{Highest: test.second}, true)
		if asks := c.Asks(); len(asks) == 0 || asks[0].Verb != Take || asks[0].Epoch != test.want {
			t.Errorf("after reports of %d and %d: got %v, want to take epoch %d", test.first, test.second, asks, test.want)
		}
	}
}
