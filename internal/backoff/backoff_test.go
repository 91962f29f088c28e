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
