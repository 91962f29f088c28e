package machine

import (
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestUnlistedVotersAreBounded(t *testing.T) {
	c := NewCandidate(zre.ID{1}, []zre.ID{{1}}, 1)
	var voting []zre.ID
	for i := range maxUnlisted + 2 {
		voting = append(voting, zre.ID{2, byte(i)})
	}
	reported := len(c.Voting(0, voting).Strangers) + len(c.Voting(0, voting).Strangers)
	if reported != maxUnlisted || len(c.unlisted) != maxUnlisted {
		t.Errorf("%d are reported and %d remembered, want %d", reported, len(c.unlisted), maxUnlisted)
	}
}

// Timers do not run while the machine is suspended, so a holder must check the clock often.
func TestAHolderChecksTheClockEvery100ms(t *testing.T) {
	s := &candidateScript{c: NewCandidate(enginetest.ID("SELF"), []zre.ID{enginetest.ID("A")}, 1)}
	for _, command := range []string{"wait 1", "next", "A show 0 0 - 0s", "A take 1 1 SELF 5s", "A keep 1 1 SELF 5s"} {
		s.do(enginetest.Read(t, command))
	}
	if got := s.c.Next().Sub(s.now); got != 100*time.Millisecond {
		t.Errorf("the next tick is in %v", got)
	}
}

func TestReportsBackOffToOneAMinute(t *testing.T) {
	var reports reporter
	reports.restart(0)
	for i, second := range []time.Duration{3, 6, 12, 24, 48, 96, 156, 216} {
		reason := Reason{Text: strconv.Itoa(i)}
		due := mono.Time(second * time.Second)
		if reports.report(due-1, reason) != nil || reports.report(due, reason) == nil {
			t.Fatalf("report %d is not due at %v", i, due)
		}
	}
}

func TestReasonIdentifiesTheHolderOfAQuorum(t *testing.T) {
	holder := zre.ID{9}
	c := NewCandidate(zre.ID{1}, []zre.ID{{1}, {2}, {3}, {4}}, 1)
	for i := range c.views {
		c.views[i].asked = true
	}
	for i, text := range []string{"some voters have promised it to ", "some voters have promised it to ", "it is held by "} {
		c.views[i].promised = true
		c.views[i].holder = holder
		if got, want := c.Reason(), (Reason{Text: text + holder.String(), Holder: holder}); got != want {
			t.Errorf("with %d of 4 promises: got %+v, want %+v", i+1, got, want)
		}
	}
}

func TestEachUnlistedVoterIsReportedOnce(t *testing.T) {
	c := NewCandidate(zre.ID{1}, []zre.ID{{1}}, 1)
	for i, want := range []int{1, 1, 0, 0} {
		if got := c.Voting(0, []zre.ID{{2, byte(i % 2)}}).Strangers; len(got) != want {
			t.Errorf("step %d: %v", i, got)
		}
	}
}
