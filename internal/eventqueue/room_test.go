package eventqueue

import (
	"testing"
	"time"
)

func TestThrottleRefillsOnlyAfterProgressAndTime(t *testing.T) {
	q := New(1000, 1<<20)
	var th Throttle
	now := time.Now()
	if th.Advance(q, now) || th.Spend(q, 1, 1) {
		t.Fatal("an application that has received nothing grants an allowance")
	}
	q.progress.tick()
	if !th.Advance(q, now) || th.Advance(q, now) {
		t.Fatal("want one event to count as progress exactly once")
	}
	if th.Spend(q, quietMsgs+1, 0) || th.Spend(q, 1, quietBytes+1) || !th.Spend(q, quietMsgs, quietBytes) {
		t.Fatal("the allowance is not quietMsgs and quietBytes")
	}
	q.progress.tick()
	if !th.Advance(q, now.Add(ProgressInterval-1)) || th.Spend(q, 1, 0) || th.Spend(q, 0, 1) {
		t.Fatal("want progress, but no refill before progressInterval")
	}
	q.progress.tick()
	if !th.Advance(q, now.Add(ProgressInterval)) || !th.Spend(q, 1, 1) {
		t.Fatal("no refill after progressInterval")
	}
	q.msgs = 2000
	if th.Spend(q, 1, 1) {
		t.Fatal("the allowance exceeds the reserve of the queue")
	}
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
