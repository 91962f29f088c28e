package clock

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock := Start()
		<-time.After(time.Second)
		now := clock.Now()
		later := clock.At(time.Now().Add(time.Second))
		if now != mono.Time(time.Second) || later != mono.Time(2*time.Second) {
			t.Errorf("got %v and %v, want 1s and 2s", now, later)
		}
	})
}

func TestWakeNeverBlocks(t *testing.T) {
	waiter := make(chan struct{}, 1)
	Wake(nil)
	Wake(waiter)
	Wake(waiter)
	if len(waiter) != 1 {
		t.Error("the waiter was not woken")
	}
}
