package peerwait

import (
	"math"
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	limits := Limits{Base: 10, IfPossible: 5, IfConnecting: 20}
	for elapsed, answers := range map[time.Duration][]Answer{
		9:  {None: Wait, Possible: Wait, Connecting: Wait},
		10: {Nobody, Wait, Wait},
		14: {Nobody, Wait, Wait},
		15: {Nobody, Unknown, Wait},
		29: {Nobody, Unknown, Wait},
		30: {Nobody, Unknown, Unknown},
	} {
		for evidence, want := range answers {
			if got := Decide(elapsed, limits, Evidence(evidence)); got != want {
				t.Errorf("after %v with evidence %d: got %d, want %d", elapsed, evidence, got, want)
			}
		}
	}
}

func TestADeadlineShortensOnlyWhatConnectingAdds(t *testing.T) {
	const ms = time.Millisecond
	limits := Limits{Base: 2000 * ms, IfPossible: 6000 * ms, IfConnecting: 10000 * ms}
	for timeout, longest := range map[time.Duration]time.Duration{
		math.MinInt64: 8000 * ms,
		5000 * ms:     8000 * ms,
		8300 * ms:     8000 * ms,
		10000 * ms:    9500 * ms,
		12000 * ms:    11500 * ms,
		12500 * ms:    12000 * ms,
		math.MaxInt64: 12000 * ms,
	} {
		want := limits
		want.IfConnecting = longest - limits.Base
		if got := limits.Within(timeout); got != want {
			t.Errorf("within %v: got %v, want %v", timeout, got, want)
		}
	}
}
