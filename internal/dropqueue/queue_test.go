package dropqueue

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestQueueDeliversInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told, want []int
		o := New(100, func(n int) { told = append(told, n) })
		for round := range 50 {
			for i := range 7 {
				want = append(want, 7*round+i)
				if !o.Put(7*round + i) {
					t.Fatal("no room")
				}
			}
			synctest.Wait()
			if o.idle != nil || o.waiting != nil {
				t.Fatal("a goroutine or memory is left while nothing waits")
			}
		}
		if !slices.Equal(told, want) || o.Dropped() != 0 {
			t.Errorf("told %v, %d dropped", told, o.Dropped())
		}
	})
}

// A function that blocks gets the newest values later, and does not delay the sender.
func TestQueueDropsTheOldest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate, told := make(chan struct{}), []int(nil)
		o := New(10, func(n int) { <-gate; told = append(told, n) })
		o.Put(0)
		synctest.Wait()
		for i := 1; i <= 1000; i++ {
			if room := o.Put(i); room != (i <= 10) {
				t.Fatalf("room for the %d. of 10: %v", i, room)
			}
		}
		if o.Dropped() != 990 || cap(o.waiting) > 64 {
			t.Errorf("%d dropped, room for %d", o.Dropped(), cap(o.waiting))
		}
		close(gate)
		synctest.Wait()
		if want := []int{0, 991, 992, 993, 994, 995, 996, 997, 998, 999, 1000}; !slices.Equal(told, want) {
			t.Errorf("told %v, want %v", told, want)
		}
	})
}

func TestQueueClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		told := 0
		o := New(10, func(time.Duration) { told++ })
		o.Close(t.Context())
		o.Put(0)
		o = New(10, func(d time.Duration) { <-time.After(d); told++ })
		began := time.Now()
		o.Put(DrainTimeout / 4)
		o.Put(DrainTimeout / 4)
		o.Close(t.Context())
		if took := time.Since(began); told != 2 || took != DrainTimeout/2 {
			t.Errorf("%d told after %v", told, took)
		}
		for _, bound := range []time.Duration{DrainTimeout / 2, 2 * DrainTimeout} {
			told, began = 0, time.Now()
			o = New(10, func(d time.Duration) { <-time.After(d); told++ })
			o.Put(time.Hour)
			o.Put(0)
			ctx, cancel := context.WithTimeout(t.Context(), bound)
			o.Close(ctx)
			cancel()
			if took := time.Since(began); took != min(bound, DrainTimeout) {
				t.Errorf("ended after %v of %v", took, bound)
			}
			<-time.After(2 * time.Hour)
			if synctest.Wait(); told != 1 {
				t.Errorf("%d told: what waited when the time was over was not dropped", told)
			}
		}
	})
}
