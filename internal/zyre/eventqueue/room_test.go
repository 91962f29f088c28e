package eventqueue

import (
	"testing"
	"time"
)

func TestThrottleRefillsOnlyAfterProgressAndTime(t *testing.T) {
	q := New(1000, 1<<20)
	var th Throttle
	start := time.Now()
	advance := func(after time.Duration, want bool, when string) {
		t.Helper()
		if got := th.Advance(q, start.Add(after)); got != want {
			t.Fatalf("%s: Advance returns %v", when, got)
		}
	}
	spend := func(msgs, bytes int, want bool, when string) {
		t.Helper()
		if got := th.Spend(q, msgs, bytes); got != want {
			t.Fatalf("%s: Spend of %d messages and %d bytes returns %v", when, msgs, bytes, got)
		}
	}
	advance(0, false, "before any event")
	spend(1, 1, false, "before any event")

	q.NoteProgress()
	advance(0, true, "after an event")
	advance(0, false, "again after the same event")
	spend(quietMsgs+1, 0, false, "with a full allowance")
	spend(1, quietBytes+1, false, "with a full allowance")
	spend(quietMsgs, quietBytes, true, "with a full allowance")

	q.NoteProgress()
	advance(ProgressInterval-1, true, "before ProgressInterval")
	spend(1, 0, false, "before ProgressInterval")
	spend(0, 1, false, "before ProgressInterval")

	q.NoteProgress()
	advance(ProgressInterval, true, "after ProgressInterval")
	spend(1, 1, true, "after ProgressInterval")

	q.msgs = 2000
	spend(1, 1, false, "beyond the reserve of the queue")
}

func TestFullQueueThresholds(t *testing.T) {
	for _, c := range []struct {
		msgs, bytes      int
		reopens, reserve bool
	}{
		{99, 999, true, true},
		{100, 0, false, true},
		{0, 1000, false, true},
		{124, 1240, false, true},
		{125, 0, false, false},
		{0, 1241, false, false},
	} {
		q := New(100, 1000)
		q.msgs = c.msgs
		q.bytes = c.bytes
		q.full.Store(true)
		q.Reopen()
		if reopens, reserve := !q.full.Load(), q.hasReserve(1, 10); reopens != c.reopens || reserve != c.reserve {
			t.Errorf("%+v: reopens is %v, and reserve %v", c, reopens, reserve)
		}
	}
}
