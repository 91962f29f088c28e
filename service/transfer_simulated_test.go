package service_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestACallEndsWithItsInstanceDuringTheUpload(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		caller := meshtest.AddHost(lan, "caller")
		worker := meshtest.AddHost(lan, "worker")
		worker.Mesh.Serve("store", func(context.Context, *service.Request) ([]byte, error) { return nil, nil })
		lan.SetLink(caller.Host, worker.Host, zyretest.Link{Rate: 125_000})
		ctx := meshtest.Context(t)
		ended := make(chan error)
		go func() {
			_, err := caller.Mesh.Call(ctx, "store", make([]byte, 1<<20))
			ended <- err
		}()
		time.Sleep(4 * time.Second)
		worker.Kill()
		if err := <-ended; !errors.Is(err, service.ErrInDoubt) || ctx.Err() != nil {
			t.Errorf("the call returns %v", err)
		}
	})
}
