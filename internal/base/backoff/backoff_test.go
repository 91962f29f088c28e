package backoff

import (
	"testing"
	"time"
)

func TestNext(t *testing.T) {
	policy := Policy{First: 10, Max: 70}
	for previous, want := range map[time.Duration]time.Duration{0: 10, 4: 10, 10: 20, 20: 40, 40: 70, 70: 70, 100: 70} {
		if got := policy.Next(previous); got != want {
			t.Errorf("after %d, the delay is %d, want %d", previous, got, want)
		}
	}
}

func TestAfter(t *testing.T) {
	policy := Policy{First: 10, Max: 70}
	for earlier, want := range map[int]time.Duration{0: 10, 1: 20, 2: 40, 3: 70, 100: 70} {
		if got := policy.After(earlier); got != want {
			t.Errorf("after %d delays, the next is %d, want %d", earlier, got, want)
		}
	}
}
