package clock

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		for i, step := range []struct {
			pause, takes time.Duration
			err          error
		}{
			{0, 0, nil}, {1, 1, nil}, {time.Hour, 3*time.Second - 1, context.DeadlineExceeded}, {0, 0, context.DeadlineExceeded},
		} {
			began := time.Now()
			if err := Sleep(ctx, step.pause); !errors.Is(err, step.err) || time.Since(began) != step.takes {
				t.Errorf("step %d: %v after %v", i, err, time.Since(began))
			}
		}
	})
}
