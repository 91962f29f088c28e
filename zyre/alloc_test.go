//go:build !race

package zyre

import (
	"context"
	"math"
	"runtime"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// The race detector empties pools at random, so these tests run without it.

// allocsOf returns the allocations of both nodes for each of n whispers of size bytes.
// receive takes n events at bob.
func allocsOf(t *testing.T, n, size int, receive func(bob *Node, n int)) float64 {
	t.Helper()
	alice, bob := pair(t, loopbackConfig(t))
	frame := make([]byte, size)
	return testing.AllocsPerRun(5, func() {
		done := make(chan struct{})
		go func() {
			receive(bob, n)
			close(done)
		}()
		for range n {
			if err := alice.Whisper(context.Background(), bob.ID(), frame); err != nil {
				t.Error(err)
			}
		}
		<-done
	}) / float64(n)
}

func TestAllocationsPerWhisper(t *testing.T) {
	for name, c := range map[string]struct {
		size, count int
		receive     func(*Node, int)
		budget      float64
	}{
		"stream, borrowed":       {64, 50_000, borrowed, 0.1},
		"stream, received":       {64, 50_000, received, 0.1},
		"large stream, borrowed": {60_000, 1000, borrowed, 1},
	} {
		t.Run(name, func(t *testing.T) {
			if c.size > 64 {
				long.Only(t) // it sends 360 MB
			}
			if got := allocsOf(t, c.count, c.size, c.receive); got > c.budget {
				t.Errorf("%.2f allocations a whisper, the budget is %v", got, c.budget)
			}
		})
	}
}

// Sending a batch allocates nothing, whatever its size.
func TestAllocationsPerBatch(t *testing.T) {
	const n = 50_000
	alice, bob := pair(t, loopbackConfig(t))
	batch := alikeBatch(500, 64)
	if got := testing.AllocsPerRun(5, func() { inBatches(t, alice, bob, n, batch) }) / n; got > 0.02 {
		t.Errorf("%.3f allocations a whisper", got)
	}
}

// inBatches whispers n messages from alice to bob, and reuses the messages in batch.
func inBatches(t *testing.T, alice, bob *Node, n int, batch [][][]byte) {
	done := make(chan struct{})
	go func() { borrowed(bob, n); close(done) }()
	for range n / len(batch) {
		if _, err := alice.WhisperBatch(context.Background(), bob.ID(), batch...); err != nil {
			t.Error(err)
		}
	}
	<-done
}

// A long stream allocates almost nothing, as the garbage collector would take a seventh of the
// receiver's time. The sequence number wraps eight times in each round. Buffers grow in the first
// rounds, and later too on a busy machine, so the best round counts.
func TestMessageStreamDoesNotAllocate(t *testing.T) {
	const n, enough = 8 << 16 / 500 * 500, 2
	alice, bob := pair(t, loopbackConfig(t))
	batch := alikeBatch(500, 64)
	best := math.Inf(1)
	for round := 0; round < 10 && best > enough; round++ {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		inBatches(t, alice, bob, n, batch)
		runtime.ReadMemStats(&after)
		best = min(best, float64(after.TotalAlloc-before.TotalAlloc)/n)
	}
	if best > enough {
		t.Errorf("%.2f bytes allocated a whisper", best)
	}
}

// A shout in a stream allocates as little as a whisper: it is encoded once, and nothing
// is allocated for a member.
func TestAllocationsPerShout(t *testing.T) {
	const members, n = 4, 20_000
	cfg := loopbackConfig(t)
	alice := startReal(t, cfg)
	var others []*Node
	cfg.Groups = []string{"G"}
	for range members {
		others = append(others, startReal(t, cfg))
	}
	for _, bob := range others {
		until(t, alice, "JOIN", func(ev *Event) bool { return ev.Kind == Join })
		awaitEvent(t, bob, Enter, alice)
	}
	frame := make([]byte, 64)
	if got := testing.AllocsPerRun(3, func() {
		var receiving sync.WaitGroup
		for _, bob := range others {
			receiving.Go(func() {
				left := n
				for ev := range bob.Borrow(context.Background()) {
					if ev.Kind == Shout {
						if left--; left == 0 {
							return
						}
					}
				}
			})
		}
		for range n {
			if err := alice.Shout(context.Background(), "G", frame); err != nil {
				t.Error(err)
			}
		}
		receiving.Wait()
	}) / n; got > 0.5 {
		t.Errorf("%.2f allocations a shout to %d members", got, members)
	}
}

// A lone whisper allocates nothing at its sender, and at its receiver only what the
// application keeps.
func TestALoneWhisperAllocatesOnce(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	frame := make([]byte, 64)
	if n := testing.AllocsPerRun(1000, func() {
		if err := alice.Whisper(context.Background(), bob.ID(), frame); err != nil {
			t.Fatal(err)
		}
		received(bob, 1)
	}); n > 1 {
		t.Errorf("%v allocations a whisper", n)
	}
}
