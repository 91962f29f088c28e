package service_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestOfSharesOneMesh(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	var all [8]*service.Mesh
	var users sync.WaitGroup
	for i := range all {
		users.Go(func() { all[i] = check.Must(service.Of(node)) })
	}
	users.Wait()
	for _, m := range all {
		if m != all[0] {
			t.Fatal("concurrent calls of Of returned different meshes")
		}
	}
	if _, err := service.Attach(node, service.Options{}); err == nil || !strings.Contains(err.Error(), "service.Of") {
		t.Errorf("Attach after Of: %v", err)
	}

	check.Must(0, all[0].Close(t.Context()))
	second := meshtest.Attach(t, node)
	if m, err := service.Of(node); m != second {
		t.Errorf("Of did not return the Mesh of Attach: %v", err)
	}

	check.Must(0, node.Close(t.Context()))
	for range 2 {
		if m, err := service.Of(node); m != nil || !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("Of with a closed node: %v, want ErrClosed", err)
		}
	}
}

func TestHandlerShutsDownItsNode(t *testing.T) {
	withPair(t, func(t *testing.T, caller, instance *service.Mesh) {
		node := instance.Node()
		serve(t, instance, "quit", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			return []byte("bye"), node.Shutdown(ctx)
		})
		if answer, err := caller.Call(t.Context(), "quit", nil); string(answer) != "bye" {
			t.Errorf("got %q, %v", answer, err)
		}
		if err := node.WaitFor(t.Context(), func() bool { return false }); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("the node ended with %v", err)
		}
		if err := node.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
	})
}
