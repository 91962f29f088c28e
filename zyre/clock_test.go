package zyre

import (
	"testing"
	"testing/synctest"
	"time"
)

// Timers of several nodes in one process fire together.
func TestClocksAreAligned(t *testing.T) {
	now := time.Now()
	first := clockFrom(now)
	for _, later := range []time.Duration{3 * time.Millisecond, 999 * time.Millisecond, time.Minute} {
		c := clockFrom(now.Add(later))
		if apart := c.start.Sub(first.start); apart%time.Second != 0 || (later-apart).Abs() >= time.Second {
			t.Errorf("clocks started %v apart begin %v apart", later, apart)
		}
	}
}

func TestSleepWatch(t *testing.T) {
	// A test can't make the two readings of one time.Time disagree, so it passes the
	// readings to drift.
	start := time.Now()
	var w sleepWatch
	if w.slept(start, 0) {
		t.Fatal("slept before the first look")
	}
	if w.slept(start.Add(time.Hour), 0) {
		t.Fatal("an hour on both clocks is no sleep")
	}
	if w.jumped(drift(start, start.Add(time.Minute), time.Minute), start) {
		t.Fatal("equal readings count as sleep")
	}
	for i, off := range []time.Duration{time.Hour, -time.Hour} {
		if !w.jumped(drift(start, start.Add(time.Minute+off), time.Minute), start) {
			t.Fatalf("wall clock off by %s not noticed", off)
		}
		if r := w.report; r.Jumps != uint64(i+1) || r.Last != off || !r.At.Equal(start) {
			t.Fatalf("reported as %+v", r)
		}
	}
}

func TestClockWall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startClock(nil)
		then, at := time.Now(), c.now()
		<-time.After(time.Hour)
		if got := c.wall(at); !got.Equal(then) {
			t.Fatalf("%s, want %s", got, then)
		}
	})
}
