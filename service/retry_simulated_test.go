package service_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFullInstanceReturnsAStoredResponse(t *testing.T) {
	simulate(t, zyretest.Link{Delay: 5 * ms}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		key := service.Key("0123456789abcdef")
		serve(t, bob.Mesh, "pay", answersAs("bob"), service.Parallel(1), service.Waiting(0))
		check.Equal(t, "first attempt", resultOf(ann, "pay", "1s", key), "bob")
		for range 3 { // One runs, and the others wait at the caller.
			go resultOf(ann, "pay", "20s", service.To(bob.ID()))
		}
		retry := func(when string) {
			time.Sleep(2 * time.Second)
			answer, err := ann.Mesh.Call(within(t, 20*ms), "pay", []byte("1s"), key)
			check.NoError(t, err)
			check.Equal(t, when, string(answer), "bob")
		}
		retry("while it is full")
		serve(t, cat.Mesh, "pay", answersAs("cat"))
		go bob.Mesh.Node().Shutdown(t.Context())
		retry("during its shutdown")
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
	})
}

func TestARetryDoesNotQueueWhereItsKeyHasNotRun(t *testing.T) {
	for _, want := range []string{"cat", "bob"} {
		simulate(t, zyretest.Link{Delay: 5 * ms}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
			key := service.Key("0123456789abcdef")
			serve(t, bob.Mesh, "pay", answersAs("bob"), service.Parallel(1))
			go resultOf(cat, "pay", "50s")
			time.Sleep(2 * time.Second)
			_, err := ann.Mesh.Call(within(t, time.Second), "pay", nil, key)
			check.Equal(t, "in doubt", errors.Is(err, service.ErrInDoubt), true)
			if want == "cat" {
				serve(t, cat.Mesh, "pay", answersAs("cat"))
			}
			time.Sleep(time.Second)
			check.Equal(t, "retry", resultOf(ann, "pay", "", key), want)
		})
	}
}

func TestAnInterruptedCallIsInDoubt(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", hang)
		time.AfterFunc(2*time.Second, func() { bob.Mesh.Node().Shutdown(t.Context()) })
		_, err := ann.Mesh.Call(t.Context(), "job", nil)
		check.Equal(t, "in doubt", errors.Is(err, service.ErrInDoubt), true)
		failure, _ := errors.AsType[*service.Failure](err)
		check.Equal(t, "failure", failure, &service.Failure{Code: 500, Text: "the service has ended"})
	})
}

// lateContext is canceled when done is closed, and notifies its first child later than the others.
type lateContext struct {
	context.Context
	done     chan struct{}
	children int
}

func (c *lateContext) Done() <-chan struct{} { return c.done }

func (c *lateContext) Err() error {
	select {
	case <-c.done:
		return context.Canceled
	default:
		return nil
	}
}

func (c *lateContext) AfterFunc(f func()) (stop func() bool) {
	c.children++
	delay := time.Second / time.Duration(c.children)
	go func() {
		<-c.done
		time.AfterFunc(delay, f)
	}()
	return func() bool { return false }
}

func TestCancellationOfAStreamWithAnIdleTimeoutReachesTheHandler(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		handling := make(chan context.Context, 1)
		serve(t, bob.Mesh, "run", func(ctx context.Context, r *service.Request) ([]byte, error) {
			handling <- ctx
			check.NoError(t, r.Send(ctx, []byte("one")))
			return hang(ctx, r)
		})
		ctx := &lateContext{Context: context.Background(), done: make(chan struct{})}
		for _, err := range ann.Mesh.Stream(ctx, "run", nil, service.Patience(time.Minute)) {
			check.NoError(t, err)
			close(ctx.done)
			time.Sleep(2 * time.Second)
			check.Equal(t, "canceled", errors.Is((<-handling).Err(), context.Canceled), true)
			break
		}
	})
}
