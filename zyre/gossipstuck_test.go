package zyre

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// gossipNote returns a note that differs for each i.
func gossipNote(i int) gossip.Note { return gossip.Note{Text: fmt.Sprint("gossip note ", i)} }

// The discovery callback blocks. The hub drops the oldest results, counts them, and keeps serving
// its leaves.
func TestGossipHubWithBlockedCallback(t *testing.T) {
	long.Only(t)
	t.Parallel()
	stuck := make(chan struct{})
	var calls atomic.Int32
	log := hosttest.NewStalledBuffer()
	log.Resume()
	h, err := ServeGossip(t.Context(), Config{
		Interface: "lo", GossipBind: []string{"tcp://127.0.0.1:*"}, Logger: slog.New(slog.NewTextHandler(log, nil)),
	}, func(GossipFind) { calls.Add(1); <-stuck })
	send(t, err)
	const leaves, each = 3, gossip.DefaultTuples / 2
	for leaf := range leaves {
		l := dialHub(t, h.Endpoints()[0])
		for i := range each {
			l.queue(tupleOf(leaf*each + i))
		}
		l.Flush()
		l.settle(t)
		l.Close() // the hub may then forget its tuples in favor of others
		check.Eventually(t, "a leaf gone", func() bool { return h.Stats().Leaves == 0 })
	}
	check.Eventually(t, "finds dropped", func() bool { return h.Stats().Untold > 0 })
	cfg := Config{Interface: "lo", BeaconPort: -1, GossipConnect: h.Endpoints()}
	alice, bob := startReal(t, cfg), startReal(t, cfg)
	awaitConnected(t, alice, bob)
	check.Eventually(t, "a line about it", func() bool {
		return strings.Contains(log.String(), "the discovery callback is too slow: dropping the oldest results")
	})
	began := time.Now()
	send(t, h.Close(context.Background()))
	if took := time.Since(began); took > waitTimeout {
		t.Errorf("the end took %v", took)
	}
	close(stuck)
	h.finds.Close(t.Context()) // waits for the goroutine that calls back
	if n := calls.Load(); n != 1 {
		t.Errorf("the callback ran %d times, want only the call that blocked", n)
	}
}
