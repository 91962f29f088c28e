package clock

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var rings sync.WaitGroup
		var a *Alarm
		var rang []mono.Time
		now := Start().Now
		a = NewAlarm(func() {
			mu.Lock()
			defer mu.Unlock()
			rang = append(rang, now())
		}, &rings)
		set := func(after time.Duration) {
			mu.Lock()
			defer mu.Unlock()
			a.Set(now(), now().Add(after))
		}
		start := now()
		set(5 * time.Second)
		set(time.Second)     // earlier: it rings after one second
		set(3 * time.Second) // later: it keeps the earlier time
		<-time.After(10 * time.Second)
		set(-time.Second) // in the past: it rings at once
		synctest.Wait()
		set(time.Minute)
		mu.Lock()
		a.Stop()
		mu.Unlock()
		set(0) // has no effect
		rings.Wait()
		want := []mono.Time{start.Add(time.Second), start.Add(10 * time.Second)}
		if len(rang) != 2 || rang[0] != want[0] || rang[1] != want[1] {
			t.Fatalf("rang at %v, want %v", rang, want)
		}
	})
}

// The clock of a driver may lag behind that of the timers, as a coarse boot clock does.
func TestAnEarlyAlarmFiresAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const deadline = mono.Time(time.Second)
		var mu sync.Mutex
		var rings sync.WaitGroup
		var a *Alarm
		var last mono.Time
		clock := Start()
		a = NewAlarm(func() {
			mu.Lock()
			defer mu.Unlock()
			last = clock.Now().Add(-time.Millisecond)
			if last < deadline {
				a.Set(last, deadline)
			}
		}, &rings)
		mu.Lock()
		a.Set(0, deadline)
		mu.Unlock()
		rings.Wait()
		if last != deadline {
			t.Errorf("the last ring was at %v, want %v", last, deadline)
		}
	})
}
