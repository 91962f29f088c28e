//go:build !race

package service_test

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/service"
)

// The race detector empties pools at random, so this test runs without it. Calls are made one at a time,
// so that the count does not depend on how they are batched. It includes both nodes.
func TestAllocationsPerCall(t *testing.T) {
	const budget = 8
	m := meshes(t, 2)
	serve(t, m[1], "echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil })
	body := make([]byte, 64)
	got := testing.AllocsPerRun(2000, func() {
		if _, err := m[0].Call(context.Background(), "echo", body); err != nil {
			t.Fatal(err)
		}
	})
	if got > budget {
		t.Errorf("%v allocations for each call, want at most %d", got, budget)
	}
}
