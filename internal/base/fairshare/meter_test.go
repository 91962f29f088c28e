package fairshare

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestAnOwnerGetsABurstAndThenItsShare(t *testing.T) {
	const cost = time.Millisecond
	const period = time.Minute
	var m Meter
	var done time.Duration
	warnings := 0
	for now := mono.Time(0); now.Sub(0) < period; now = max(now, m.DueAt("greedy")) {
		if m.Charge(now, "greedy", cost) {
			warnings++
		}
		done += cost
		if m.DueAt("other") > now {
			t.Fatal("another owner has to wait")
		}
	}
	if want := WorkBurst + period/WorkDivisor; (done - want).Abs() > cost {
		t.Errorf("the owner got %v of work, want %v", done, want)
	}
	if warnings != 1 {
		t.Errorf("Charge reported the excess %d times, want once", warnings)
	}
}

func TestAMeterForgetsOnlyPaidAccounts(t *testing.T) {
	var m Meter
	m.Charge(0, "debtor", time.Hour)
	dueAt := m.DueAt("debtor")
	for i := range 10_000 {
		m.Charge(mono.Time(i)*mono.Time(time.Millisecond), Owner(fmt.Sprint(i)), time.Microsecond)
	}
	if len(m.accounts) > minSweep {
		t.Errorf("%d accounts remain", len(m.accounts))
	}
	if m.DueAt("debtor") != dueAt {
		t.Error("an unpaid account was forgotten")
	}
}
