package eventqueue

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestQueueDeliversInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var delivered, want []int
		q := NewCallbacks(100, func(n int) { delivered = append(delivered, n) })
		for round := range 50 {
			for i := range 7 {
				want = append(want, 7*round+i)
				if !q.Put(7*round + i) {
					t.Fatal("no room")
				}
			}
			synctest.Wait()
			if q.idle != nil || q.waiting != nil {
				t.Fatal("a goroutine or memory is left while nothing waits")
			}
		}
		if !slices.Equal(delivered, want) || q.Dropped() != 0 {
			t.Errorf("delivered %v, %d dropped", delivered, q.Dropped())
		}
	})
}

// A function that blocks gets the newest values later, and does not delay the sender.
func TestQueueDropsTheOldest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate, delivered := make(chan struct{}), []int(nil)
		q := NewCallbacks(10, func(n int) { <-gate; delivered = append(delivered, n) })
		q.Put(0)
		synctest.Wait()
		for i := 1; i <= 1000; i++ {
			if room := q.Put(i); room != (i <= 10) {
				t.Fatalf("room for the %d. of 10: %v", i, room)
			}
		}
		if q.Dropped() != 990 || cap(q.waiting) > 64 {
			t.Errorf("%d dropped, room for %d", q.Dropped(), cap(q.waiting))
		}
		close(gate)
		synctest.Wait()
		if want := []int{0, 991, 992, 993, 994, 995, 996, 997, 998, 999, 1000}; !slices.Equal(delivered, want) {
			t.Errorf("delivered %v, want %v", delivered, want)
		}
	})
}

func TestQueueClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		delivered := 0
		q := NewCallbacks(10, func(time.Duration) { delivered++ })
		q.Close(t.Context())
		q.Put(0)
		q = NewCallbacks(10, func(d time.Duration) { <-time.After(d); delivered++ })
		began := time.Now()
		q.Put(DrainTimeout / 4)
		q.Put(DrainTimeout / 4)
		q.Close(t.Context())
		if took := time.Since(began); delivered != 2 || took != DrainTimeout/2 {
			t.Errorf("%d delivered after %v", delivered, took)
		}
		for _, bound := range []time.Duration{DrainTimeout / 2, 2 * DrainTimeout} {
			delivered, began = 0, time.Now()
			q = NewCallbacks(10, func(d time.Duration) { <-time.After(d); delivered++ })
			q.Put(time.Hour)
			q.Put(0)
			ctx, cancel := context.WithTimeout(t.Context(), bound)
			q.Close(ctx)
			cancel()
			if took := time.Since(began); took != min(bound, DrainTimeout) {
				t.Errorf("ended after %v of %v", took, bound)
			}
			<-time.After(2 * time.Hour)
			if synctest.Wait(); delivered != 1 {
				t.Errorf("%d delivered: what waited when the time was over was not dropped", delivered)
			}
		}
	})
}
