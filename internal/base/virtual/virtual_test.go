package virtual

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestActive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if Active() {
			t.Error("a bubble counts as a simulation though none runs")
		}
	})
	defer Begin()()
	if n, err := Choose(t.Context(), nil); Active() || n != nil || err != nil {
		t.Errorf("a goroutine beside a simulation gets %v, %v", n, err)
	}
	synctest.Test(t, func(t *testing.T) {
		if !Active() {
			t.Fatal("times in a bubble have a monotonic reading in this version of Go: Active needs another sign")
		}
		if _, err := Choose(t.Context(), nil); !errors.Is(err, ErrRealNetwork) {
			t.Errorf("without a host: %v", err)
		}
	})
}

func TestMutexLetsTimePass(t *testing.T) {
	defer Begin()()
	synctest.Test(t, func(t *testing.T) {
		var mu Mutex
		var all sync.WaitGroup
		began := time.Now()
		for range 5 {
			all.Go(func() {
				mu.Lock()
				defer mu.Unlock()
				time.Sleep(time.Hour)
			})
		}
		all.Wait()
		if took := time.Since(began); took != 5*time.Hour {
			t.Errorf("five turns of an hour took %v", took)
		}
	})
}
