package service

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Peers choose the names of their services, so a closed service must leave no state behind.
func TestDetailsAreRemovedWithTheirInstances(t *testing.T) {
	long.Only(t)
	nodes := zyretest.Mesh(t, 2)
	m, err := Attach(nodes[0], Options{})
	if err := errors.Join(err, nodes[1].Join("@a"), nodes[1].Join("@b")); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = m.Close(context.Background()) }()
	zyretest.Wait(t, func() bool { return len(m.Instances("a"))+len(m.Instances("b")) == 2 }, "no instances")
	for ended, end := range []func() error{func() error { return nodes[1].Leave("@a") }, func() error { return nodes[1].Close(t.Context()) }} {
		if err := end(); err != nil {
			t.Fatal(err)
		}
		zyretest.Wait(t, func() bool {
			m.mu.Lock()
			defer m.mu.Unlock()
			return len(m.details) == 1-ended
		}, "the details of instance %d are kept", ended)
	}
}

func TestOneSlowCallIsForgotten(t *testing.T) {
	var stats handlerStats
	stats.add(time.Minute, false, "")
	for range 700 {
		stats.add(time.Millisecond, false, "")
	}
	if got := stats.longest.Round(time.Second); got != 30*time.Second {
		t.Errorf("the longest call counts as %v, want 30s", got)
	}
}
