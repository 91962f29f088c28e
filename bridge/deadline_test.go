package bridge_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
)

// timingOut is a context whose deadline is far away, but that the test can end like a timeout. The STOP
// of its call then arrives before any timer along the way has fired.
type timingOut struct{ context.Context }

func (c timingOut) Value(any) any { return nil }

func (c timingOut) Err() error {
	if c.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

func TestHandlerAtAnotherSiteSeesWhyItsCallerLeft(t *testing.T) {
	t.Parallel()
	began := make(chan struct{})
	seen := make(chan error)
	_, importer := startOffices(t, startServer(t, 0), func(ctx context.Context, _ *service.Request) ([]byte, error) {
		began <- struct{}{}
		<-ctx.Done()
		seen <- ctx.Err()
		return nil, ctx.Err()
	})
	for _, want := range []error{context.Canceled, context.DeadlineExceeded} {
		ctx, end := context.WithTimeout(meshtest.Context(t), time.Hour)
		if want == context.DeadlineExceeded {
			ctx = timingOut{ctx}
		}
		result := make(chan error)
		go func() {
			_, err := importer.Call(ctx, "print", nil)
			result <- err
		}()
		<-began
		end()
		check.Equal(t, "the handler's error", <-seen, want)
		if err := <-result; err == nil {
			t.Errorf("the call has succeeded after %v", want)
		}
	}
}
