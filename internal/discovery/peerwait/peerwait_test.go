package peerwait

import (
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
