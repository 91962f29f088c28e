package swarm

import (
	"testing"
	"time"
)

func TestLateHolderCausesOneSecondCopy(t *testing.T) {
	d := newRedirected(t, 3)
	d.check("before the pieces are late", d.wait(Late-time.Second), "")
	d.check("the last piece is tried first", d.wait(time.Second), "ask 0:2/again")
	d.check("while the publisher is busy", d.wait(time.Minute), "")
	d.got(0, 2)
	d.got(1, 2)
	if d.Left() != 2 {
		t.Errorf("%d pieces are left after both copies of one have arrived, want 2", d.Left())
	}
}

func TestPieceIsLateAfterItsFirstRedirect(t *testing.T) {
	d := newDownload(t, 1)
	d.publisher(1)
	d.check("a piece that was not redirected", d.wait(time.Minute), "")
	d.elsewhere(0, 0, 2)
	d.up(2)
	d.check("one second after the redirect", d.wait(time.Second), "")
	d.elsewhere(2, 0, 3)
	d.check("one second after the next redirect", d.wait(time.Second), "ask 0:0/again")
	d.check("the second copy is requested once", d.wait(time.Minute), "")
}

func TestLullDependsOnPeakThroughput(t *testing.T) {
	for _, c := range []struct {
		name        string
		peak, later int // bytes per second
		want        time.Duration
	}{
		{"a fast network", fullSpeed, 0, Late},
		{"four pieces at the peak", 128 << 10, 0, 8 * time.Second},
		{"a very slow network", 1 << 10, 0, Patience / 2},
		{"a trickle", fullSpeed, fullSpeed / 16, Late},
		{"more than a trickle", fullSpeed, fullSpeed/16 + 1, 15*Late - time.Second},
	} {
		d := newRedirected(t, 2)
		d.check(c.name+", early", d.flow(time.Second, c.peak)+d.flow(c.want-time.Second, c.later), "")
		d.check(c.name, d.flow(time.Second, c.later), "ask 0:1/again")
	}
}

func TestTrialsAreSpacedOut(t *testing.T) {
	d := newRedirected(t, 3)
	d.wait(Late)
	d.check("the publisher redirects the second copy", d.elsewhere(0, 2, 1), "")
	d.check("within a lull of the trial", d.wait(Late-time.Second), "")
	d.check("after a lull", d.wait(time.Second), "ask 0:1/again")
	d.elsewhere(0, 1, 1)
	d.check("while data flows", d.flow(15*Late-time.Second, fullSpeed), "")
	d.check("after 15 lulls", d.flow(time.Second, fullSpeed), "ask 0:0/again")
}

func TestNoSecondCopyWhilePiecesArrive(t *testing.T) {
	d := newRedirected(t, Pending)
	d.wait(Late - time.Second)
	for p := range 4 {
		d.got(1, p)
	}
	d.check("four pieces in a second", d.wait(time.Second), "")
	d.got(1, 4)
	d.check("one piece in a second", d.wait(time.Second), "ask 0:7/again")
}

func TestOnlyFastSecondCopiesAllowMore(t *testing.T) {
	race := func(d *download, p, first, second int) string {
		d.Arriving(d.now, 1, 0, first)
		d.Arriving(d.now, 0, p, second)
		return d.got(0, p)
	}
	d := newRedirected(t, 8)
	d.flow(time.Second, fullSpeed)
	d.wait(Late)
	d.check("four times as fast since the trial began", race(d, 7, 1000, 4000), "ask 0:6/again, ask 0:5/again")
	d.check("each copy is measured separately", race(d, 6, 10, 39), "")
	d.got(1, 4)
	d.check("a piece that has arrived is skipped", race(d, 5, 1, 4), "ask 0:3/again, ask 0:2/again")
	d.Arriving(d.now, 1, 7, 1000)
	d.check("the other copy of a finished piece counts against it", race(d, 3, 0, 1000), "")

	d = newRedirected(t, 3)
	d.wait(Late)
	d.elsewhere(0, 2, 1)
	d.Arriving(d.now, 1, 2, fullSpeed)
	d.check("the next trial", d.wait(Late+time.Second), "ask 0:1/again")
	d.check("an earlier trial does not count", race(d, 1, 1, 3), "")

	d = newRedirected(t, 30)
	d.wait(Late)
	for p := 29; p > 22; p-- {
		race(d, p, 0, 1)
	}
	d.check("a slow copy cancels the unused allowance", race(d, 22, 1, 1), "")
}

func TestAllowanceExpiresWhenNothingIsLate(t *testing.T) {
	d := newDownload(t, 2)
	d.elsewhere(0, 0, 1)
	d.up(1)
	d.publisher(2)
	d.check("one of the publishers is idle", d.wait(Late), "ask 2:0/again")
	d.got(2, 0)
	d.wait(time.Second)
	d.elsewhere(0, 1, 1)
	d.check("another piece is late while data flows", d.flow(2*Late, fullSpeed), "")
}

func TestTrialNeedsAnIdlePublisher(t *testing.T) {
	d := newDownload(t, 2)
	d.elsewhere(0, 0, 1, 2)
	d.up(1)
	d.up(2)
	d.publisher(3)
	d.lost(3)
	d.check("only a holder and a lost publisher are idle", d.wait(time.Minute), "")
}

func TestReceiverInsistsAfterTheFirstDeferral(t *testing.T) {
	d := newRedirected(t, 2)
	d.wait(Late)
	d.elsewhere(0, 1, 1)
	d.check("the next trial", d.flow(30*time.Second, fullSpeed), "ask 0:0/again")
	d.elsewhere(0, 0, 1)
	d.check("149 s after the first deferral", d.flow(119*time.Second, fullSpeed), "")
	d.check("150 s after it", d.flow(time.Second, fullSpeed), "ask 0:1/must")
}

func TestReceiverInsistsAtOnePublisher(t *testing.T) {
	d := newDownload(t, 1+minShared)
	d.elsewhere(0, 0, 1)
	d.up(1)
	d.publisher(2)
	d.check("the first publisher is busy", d.wait(Late), "ask 2:0/again")
	d.elsewhere(2, 0, 1)
	d.flow(time.Minute, fullSpeed)
	d.got(0, 1)
	d.check("150 s after the deferral", d.flow(90*time.Second, fullSpeed), "ask 2:0/must")
	for p := 2; p <= minShared; p++ {
		d.got(0, p)
	}
	d.check("the first publisher is idle", d.flow(time.Minute, fullSpeed), "")
}

func TestSecondCopyMovesToTheRemainingPublisher(t *testing.T) {
	d := newRedirected(t, 1)
	d.wait(time.Second)
	d.publisher(2)
	d.check("a new publisher restarts the lull", d.wait(Late-time.Second), "")
	d.check("the piece is late", d.wait(time.Second), "ask 0:0/again")
	d.check("that publisher is lost", d.lost(0)+d.wait(Late), "ask 2:0/again")
}

func TestLatePieceMayHaveTwoRequests(t *testing.T) {
	d := newRedirected(t, 1)
	d.wait(Late)
	d.check("the second copy is redirected", d.elsewhere(0, 0, 2, 3), "dial 2, dial 3")
	d.check("a second holder connects", d.up(2), "ask 2:0")
	d.check("a third holder connects", d.up(3), "")
}

func TestOnlyADeferredSecondCopyLeadsToInsisting(t *testing.T) {
	d := newRedirected(t, 3)
	d.wait(Late)
	d.elsewhere(1, 2, 1)
	d.Arriving(d.now, 1, 0, fullSpeed)
	for range 3 {
		d.flow(time.Minute, fullSpeed)
		d.Arriving(d.now, 0, 2, fullSpeed)
	}
	d.got(0, 2)
	d.check("a trial long after other redirects", d.wait(time.Second), "ask 0:1/again")
}
