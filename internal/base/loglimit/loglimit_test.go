package loglimit

import (
	"testing"
	"time"
)

var start = time.Unix(1000, 0)

// count tries to log a line in each second. It returns how many lines were allowed, and how
// many they report as suppressed.
func count(l *Limiter[string], from time.Time, seconds int) (lines, suppressed int) {
	for s := range seconds {
		if n, ok := l.Allow("network is down", from.Add(time.Duration(s)*time.Second)); ok {
			lines++
			suppressed += n
		}
	}
	return lines, suppressed
}

func TestRepeatedLinesBackOff(t *testing.T) {
	for _, burst := range []int{0, 3} {
		l := Limiter[string]{Burst: burst}
		lines, suppressed := count(&l, start, 3600)
		if want := max(burst, 1) + 5; lines != want { // after 0, 1, 3, 7, 15 and 31 minutes
			t.Errorf("burst %d: %d lines in an hour, want %d", burst, lines, want)
		}
		if want := 31*60 + 1 - lines; suppressed != want {
			t.Errorf("burst %d: %d lines were suppressed until the last one, want %d", burst, suppressed, want)
		}
		if _, ok := l.Allow("another kind", start); !ok {
			t.Error("one kind suppresses another")
		}
		// The first line after a quiet time reports the suppressed ones. Then the limiter
		// starts over.
		count(&l, start.Add(3*time.Hour), 1)
		if lines, _ := count(&l, start.Add(6*time.Hour), 60); lines != max(burst, 1) {
			t.Errorf("burst %d: %d lines at once after a quiet time", burst, lines)
		}
	}
}

func TestKindsAreBounded(t *testing.T) {
	var l Limiter[int]
	allowed := 0
	for i := range 10 * maxKinds {
		if _, ok := l.Allow(i, start); ok {
			allowed++
		}
	}
	if allowed != maxKinds || len(l.rates) != maxKinds {
		t.Errorf("%d kinds were allowed and %d are remembered, want %d", allowed, len(l.rates), maxKinds)
	}
	if _, ok := l.Allow(-1, start.Add(window)); !ok {
		t.Error("there is no room for a new kind after the others were quiet")
	}
}

func TestFixedWindowDoesNotGrow(t *testing.T) {
	l := Limiter[string]{Window: 10 * time.Second}
	start := time.Now()
	for second := range 100 {
		_, ok := l.Allow("line", start.Add(time.Duration(second)*time.Second))
		if want := second%10 == 0; ok != want {
			t.Fatalf("second %d: allowed is %v, want %v", second, ok, want)
		}
	}
}
