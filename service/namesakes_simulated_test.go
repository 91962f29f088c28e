package service_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCallsAvoidTheInstanceThatARestartLeftBehind(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		serve := func(h *meshtest.Host) {
			check.Must(h.Mesh.Serve("lights", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		}
		caller := meshtest.AddHost(lan, "caller")
		before := meshtest.AddHost(lan, "kitchen")
		serve(before)
		time.Sleep(time.Minute)
		check.Must(caller.Mesh.Call(t.Context(), "lights", nil))
		time.Sleep(200 * ms) // The call is acknowledged, so the next regular PING is five seconds away.
		before.PowerOff()
		serve(meshtest.AddNamesake(lan, "after", before))
		time.Sleep(1500 * ms)
		began := time.Now()
		for range 20 {
			if _, err := caller.Mesh.Call(t.Context(), "lights", nil); err != nil || time.Since(began) > time.Second {
				t.Fatalf("got %v after %v", err, time.Since(began))
			}
		}
	})
}
