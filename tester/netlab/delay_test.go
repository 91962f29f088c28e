package netlab

import (
	"slices"
	"testing"
	"time"
)

func TestDelayVariesWithinItsJitter(t *testing.T) {
	q := newDelayQueue()
	q.delays["a"] = delay{100 * time.Millisecond, 20 * time.Millisecond}
	q.delays["b"] = delay{latency: time.Millisecond}
	start := time.Unix(1, 0)
	for _, path := range []portPair{{"a", "b"}, {"b", "a"}} {
		var millis []int64
		for range 1000 {
			q.add(start, path, func() {})
			due, _ := q.advance(start)
			q.advance(due)
			millis = append(millis, due.Sub(start).Milliseconds())
		}
		if low, high := slices.Min(millis), slices.Max(millis); low < 80 || low > 85 || high < 115 || high > 120 {
			t.Errorf("%v: latencies from %d to %d ms, want 80 to 120", path, low, high)
		}
	}
}

func TestDelayQueueIsOrderedAndLimited(t *testing.T) {
	q := newDelayQueue()
	q.delays["a"] = delay{time.Second, time.Second}
	start := time.Unix(1, 0)
	var got []int
	for i := range maxDelayedFrames + 1 {
		if i == 100 {
			q.delays["a"] = delay{}
		}
		q.add(start, portPair{"a", "b"}, func() { got = append(got, i) })
	}
	passed := false
	q.add(start, portPair{"c", "b"}, func() { passed = true })
	if !passed {
		t.Error("a frame between other ports was held back")
	}
	q.advance(start.Add(time.Second))
	_, waiting := q.advance(start.Add(2 * time.Second))
	if waiting || len(got) != maxDelayedFrames || !slices.IsSorted(got) {
		t.Errorf("%d frames, sorted: %v, more waiting: %v", len(got), slices.IsSorted(got), waiting)
	}
}

func TestDelayRejectsBadArguments(t *testing.T) {
	h := &Host{lab: &Lab{}, radios: map[string]*relay{"wlan0": {delayed: newDelayQueue()}}}
	for _, d := range []delay{{-1, 0}, {1, -1}, {1, 2}, {maxLatency + 1, 0}} {
		if h.Delay("wlan0", d.latency, d.jitter) == nil {
			t.Errorf("%v was accepted", d)
		}
	}
	if h.Delay("eth0", time.Second, 0) == nil {
		t.Error("an interface without a radio was accepted")
	}
}
