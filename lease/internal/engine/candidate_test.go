package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func TestCandidatesPollAtDifferentTimes(t *testing.T) {
	voters := []zre.ID{{9}}
	ann := NewCandidate(zre.ID{1}, voters, 1)
	bob := NewCandidate(zre.ID{2}, voters, 2)
	ann.Want(0)
	bob.Want(0)
	if ann.Next() == bob.Next() {
		t.Errorf("both look at %v", ann.Next())
	}
}

// takeFrom returns a candidate that has asked its only voter for a promise, and that request.
func takeFrom(voter *Voter, now mono.Time) (*Candidate, Ask) {
	c := NewCandidate(zre.ID{1}, []zre.ID{{9}}, 1)
	c.Want(0)
	c.Tick(now)
	c.Answered(now, c.Asks()[0], now, voter.Show(now), true)
	return c, c.Asks()[0]
}

func TestLostRoundReleasesItsPromises(t *testing.T) {
	c, take := takeFrom(NewVoter(0, Kept{}), mono.Time(PromiseTime))
	c.Tick(c.Next())
	if asks := c.Asks(); len(asks) != 1 || asks[0].Verb != Free || asks[0].Epoch != take.Epoch {
		t.Errorf("after %v has timed out, the candidate asks %v", take, asks)
	}
}

func TestATermEndsBeforeItsPromises(t *testing.T) {
	now := mono.Time(PromiseTime)
	voter := NewVoter(0, Kept{})
	c, take := takeFrom(voter, now)
	c.Answered(now, take, now, voter.Take(now, zre.ID{1}, take.Epoch), true)
	c.Tick(now)
	keep := c.Asks()[0]
	late := now.Add(PromiseTime - Margin)
	c.Answered(late, keep, late, voter.Keep(late, zre.ID{1}, take.Epoch), true)
	if _, holds := c.Epoch(); holds || keep.Verb != Keep {
		t.Errorf("a late answer to %v revives the term", keep)
	}
}
