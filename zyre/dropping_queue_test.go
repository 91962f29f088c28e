package zyre

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestDroppingQueueDeliversInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told, want []int
		o := newDroppingQueue(100, func(n int) { told = append(told, n) })
		for round := range 50 {
			for i := range 7 {
				want = append(want, 7*round+i)
				if !o.put(7*round + i) {
					t.Fatal("no room")
				}
			}
			synctest.Wait()
			if o.idle != nil || o.waiting != nil {
				t.Fatal("a goroutine or memory is left while nothing waits")
			}
		}
		if !slices.Equal(told, want) || o.dropped() != 0 {
			t.Errorf("told %v, %d dropped", told, o.dropped())
		}
	})
}

// A function that blocks gets the newest values later, and does not delay the sender.
func TestDroppingQueueDropsTheOldest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate, told := make(chan struct{}), []int(nil)
		o := newDroppingQueue(10, func(n int) { <-gate; told = append(told, n) })
		o.put(0)
		synctest.Wait()
		for i := 1; i <= 1000; i++ {
			if room := o.put(i); room != (i <= 10) {
				t.Fatalf("room for the %d. of 10: %v", i, room)
			}
		}
		if o.dropped() != 990 || cap(o.waiting) > 64 {
			t.Errorf("%d dropped, room for %d", o.dropped(), cap(o.waiting))
		}
		close(gate)
		synctest.Wait()
		if want := []int{0, 991, 992, 993, 994, 995, 996, 997, 998, 999, 1000}; !slices.Equal(told, want) {
			t.Errorf("told %v, want %v", told, want)
		}
	})
}

func TestDroppingQueueClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		told := 0
		o := newDroppingQueue(10, func(time.Duration) { told++ })
		o.close(t.Context())
		o.put(0)
		o = newDroppingQueue(10, func(d time.Duration) { <-time.After(d); told++ })
		began := time.Now()
		o.put(drainTimeout / 4)
		o.put(drainTimeout / 4)
		o.close(t.Context())
		if took := time.Since(began); told != 2 || took != drainTimeout/2 {
			t.Errorf("%d told after %v", told, took)
		}
		for _, bound := range []time.Duration{drainTimeout / 2, 2 * drainTimeout} {
			told, began = 0, time.Now()
			o = newDroppingQueue(10, func(d time.Duration) { <-time.After(d); told++ })
			o.put(time.Hour)
			o.put(0)
			ctx, cancel := context.WithTimeout(t.Context(), bound)
			o.close(ctx)
			cancel()
			if took := time.Since(began); took != min(bound, drainTimeout) {
				t.Errorf("ended after %v of %v", took, bound)
			}
			<-time.After(2 * time.Hour)
			if synctest.Wait(); told != 1 {
				t.Errorf("%d told: what waited when the time was over was not dropped", told)
			}
		}
	})
}
