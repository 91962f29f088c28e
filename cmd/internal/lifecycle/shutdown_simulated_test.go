package lifecycle

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestShutdownRunsItsStepsInOrderAndReportsEveryError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var steps []string
		var failures []error
		fail := func(step string) error {
			err := errors.New(step)
			steps = append(steps, step)
			failures = append(failures, err)
			return err
		}
		var s Shutdown
		work := s.Begin(t.Context())
		closed := make(chan struct{})
		s.Receive(func() error {
			<-closed
			time.Sleep(time.Hour) // The destination is slow.
			return fail("receive")
		})
		s.OnFlush(func() error { return fail("first flush") })
		s.OnFlush(func() error { return fail("second flush") })
		err := s.Finish(func() error {
			defer close(closed)
			if work.Err() == nil {
				t.Error("the node is closed before the work is canceled")
			}
			return fail("close")
		})
		if want := []string{"close", "receive", "first flush", "second flush"}; !slices.Equal(steps, want) {
			t.Errorf("the steps are %q, want %q", steps, want)
		}
		for _, failure := range failures {
			if !errors.Is(err, failure) {
				t.Errorf("Finish returns %q, which lacks %q", err, failure)
			}
		}
	})
}
