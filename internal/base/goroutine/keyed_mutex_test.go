package goroutine

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestKeyedMutexExcludesOnlyTheSameKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m KeyedMutex
		unlock := check.Must(m.Lock(t.Context(), "a"))
		check.Must(m.Lock(t.Context(), "b"))()
		ctx, cancel := context.WithCancel(t.Context())
		results := make(chan error, 2)
		for range 2 {
			go func() {
				_, err := m.Lock(ctx, "a")
				results <- err
			}()
		}
		synctest.Wait()
		check.Equal(t, "calls that have returned while the key is locked", len(results), 0)
		unlock()
		synctest.Wait()
		check.Equal(t, "calls that have returned after unlock", len(results), 1)
		check.NoError(t, <-results)
		cancel()
		check.Equal(t, "the error of the other call", <-results, context.Canceled)
	})
}
