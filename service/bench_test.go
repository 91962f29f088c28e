package service_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func benchMeshes(b *testing.B) (caller, server *service.Mesh) {
	b.Helper()
	var all []*service.Mesh
	for _, node := range zyretest.Mesh(b, 2) {
		m, err := service.Attach(node, service.Options{})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() {
			if err := m.Close(context.Background()); err != nil {
				b.Error(err)
			}
		})
		all = append(all, m)
	}
	if _, err := all[1].Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil }); err != nil {
		b.Fatal(err)
	}
	if _, err := all[0].Call(context.Background(), "echo", nil); err != nil {
		b.Fatal(err)
	}
	return all[0], all[1]
}

// BenchmarkCall makes one call after another. Compare it with BenchmarkWhisper.
func BenchmarkCall(b *testing.B) {
	caller, _ := benchMeshes(b)
	body := make([]byte, 64)
	for b.Loop() {
		if _, err := caller.Call(context.Background(), "echo", body); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkCalls keeps 64 calls in progress.
func BenchmarkCalls(b *testing.B) {
	caller, _ := benchMeshes(b)
	body := make([]byte, 64)
	b.SetParallelism(32) // times two CPUs
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := caller.Call(context.Background(), "echo", body); err != nil {
				b.Error(err)
				return
			}
		}
	})
}

// BenchmarkCallBesideSlow is like BenchmarkCall, but 64 calls of another service never end.
// Both benchmarks should take the same time.
func BenchmarkCallBesideSlow(b *testing.B) {
	caller, server := benchMeshes(b)
	_, err := server.Serve("slow", func(ctx context.Context, _ *service.Request) ([]byte, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	})
	if err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var slow sync.WaitGroup
	for range 64 {
		slow.Go(func() { _, _ = caller.Call(ctx, "slow", nil) }) // it is canceled
	}
	body := make([]byte, 64)
	for b.Loop() {
		if _, err := caller.Call(context.Background(), "echo", body); err != nil {
			b.Fatal(err)
		}
	}
	cancel()
	slow.Wait()
}

// BenchmarkWhisper sends a plain whisper and waits for the reply.
func BenchmarkWhisper(b *testing.B) {
	there := benchWhisper(b)
	for b.Loop() {
		there()
	}
}

// BenchmarkCallOverWhisper alternates between calls and plain whispers with a reply, so that a
// busy machine affects both alike, and compares their medians.
func BenchmarkCallOverWhisper(b *testing.B) {
	const turn = 200
	caller, _ := benchMeshes(b)
	whisper, body := benchWhisper(b), make([]byte, 64)
	call := func() {
		if _, err := caller.Call(context.Background(), "echo", body); err != nil {
			b.Fatal(err)
		}
	}
	var medians [2]float64
	var took [2][]time.Duration
	for b.Loop() {
		for i, f := range []func(){call, whisper} {
			for range turn {
				began := time.Now()
				f()
				took[i] = append(took[i], time.Since(began))
			}
		}
	}
	for i := range took {
		slices.Sort(took[i])
		medians[i] = float64(took[i][len(took[i])/2])
	}
	b.ReportMetric(medians[0], "call-ns")
	b.ReportMetric(medians[1], "whisper-ns")
	b.ReportMetric(medians[0]/medians[1], "ratio")
}

// benchWhisper returns a function that whispers to another node and waits for its answer.
func benchWhisper(b *testing.B) func() {
	b.Helper()
	nodes := zyretest.Mesh(b, 2)
	ctx := context.Background()
	answer := func(n *zyre.Node) bool {
		for {
			ev, err := n.Recv(ctx)
			if err != nil {
				return false
			}
			if ev.Kind == zyre.Whisper {
				return true
			}
		}
	}
	body := make([]byte, 64)
	go func() {
		for answer(nodes[1]) {
			if nodes[1].Whisper(ctx, nodes[0].ID(), body) != nil {
				return
			}
		}
	}()
	return func() {
		if err := nodes[0].Whisper(ctx, nodes[1].ID(), body); err != nil {
			b.Fatal(err)
		}
		answer(nodes[0])
	}
}
