package service

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestACallThatArrivesWithItsStopDoesNotRun(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ran := make(chan string, 2)
		ready := make(chan *Mesh, 1)
		lan.Host("lamp", func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			defer node.Shutdown(ctx)
			m, err := Of(node)
			if err != nil {
				return err
			}
			_, err = m.Serve("led", func(_ context.Context, r *Request) ([]byte, error) {
				ran <- string(r.Body)
				return nil, nil
			})
			if err != nil {
				return err
			}
			ready <- m
			<-ctx.Done()
			return nil
		})
		m := <-ready
		// One lock for all three keeps a worker from starting between them.
		m.do(func(e *engine.Engine, now mono.Time) {
			for _, message := range []string{"ZSV1 CALL c-1 led\n\non", "ZSV1 STOP c-1\n\n", "ZSV1 CALL c-2 led\n\noff"} {
				e.Receive(now, zyre.ID{1}, []byte(message))
			}
		})
		synctest.Wait()
		if len(ran) != 1 || <-ran != "off" {
			t.Error("want only the call that was not canceled to run")
		}
	})
}

// After a freeze, a worker can take a call before the timer of its deadline has fired.
func TestACallWhoseDeadlineHasPassedDoesNotRun(t *testing.T) {
	m := check.Must(Of(zyretest.Mesh(t, 1)[0]))
	check.Must(m.Serve("led", func(context.Context, *Request) ([]byte, error) {
		t.Error("the handler has run")
		return nil, nil
	}))
	// The test acts as the worker. Holding the lock keeps the timer and the other workers out.
	m.do(func(e *engine.Engine, now mono.Time) {
		e.Receive(now.Add(-time.Minute), zyre.ID{1}, []byte("ZSV1 CALL c-1 led\ntimeout: 1000\n\non"))
		m.perform()
		x := m.takeBegun()
		m.noteResumed()
		body, failure := x.run()
		check.Equal(t, "the result", failure, engine.Busy)
		x.finish(body, failure)
	})
}
