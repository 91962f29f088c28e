// Package patterns has a short example of each pattern of the ØMQ Guide. The examples are
// tests, so they are known to work.
package patterns

import (
	"context"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start returns n connected nodes, each ready for services.
func start(t *testing.T, n int) (context.Context, []*service.Mesh) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	var all []*service.Mesh
	for _, node := range zyretest.Mesh(t, n) {
		m, err := service.Attach(node, service.Options{})
		check.NoError(t, err)
		t.Cleanup(func() { _ = m.Close(ctx) }) // some nodes have closed already
		all = append(all, m)
	}
	return ctx, all
}

// addHost adds a host to a simulation, with a node that is ready for services.
func addHost(t *testing.T, lan *zyretest.LAN, name string) (*zyretest.Host, *service.Mesh) {
	t.Helper()
	ready := make(chan *service.Mesh, 1)
	host := lan.Host(name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true})
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		m, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		ready <- m
		<-ctx.Done()
		return m.Close(ctx)
	})
	return host, <-ready
}

func want[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

// offer offers a service.
func offer(t *testing.T, m *service.Mesh, name string, h func(r *service.Request) (string, error), opts ...service.ServeOption) {
	t.Helper()
	_, err := m.Serve(name, func(_ context.Context, r *service.Request) ([]byte, error) {
		answer, err := h(r)
		return []byte(answer), err
	}, opts...)
	check.NoError(t, err)
}

// await returns the next event of a kind.
func await(ctx context.Context, t *testing.T, node *zyre.Node, kind zyre.EventKind) zyre.Event {
	t.Helper()
	for ev, err := range node.Events(ctx) {
		check.NoError(t, err)
		if ev.Kind == kind {
			return ev
		}
	}
	return zyre.Event{}
}
