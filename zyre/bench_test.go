package zyre

import (
	"context"
	"net/netip"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// count receives n whispers and shouts.
func count(b *testing.B, at *Node, n int) {
	buf := make([]Event, 256)
	for n > 0 {
		k, err := at.RecvBatch(context.Background(), buf)
		if err != nil {
			b.Error(err)
			return
		}
		for i := range buf[:k] {
			if buf[i].Kind == Whisper || buf[i].Kind == Shout {
				n--
			}
		}
	}
}

// From call to Recv, 64 bytes, one sender and one receiver in one process.
func BenchmarkWhisper(b *testing.B) {
	alice, bob := pair(b, loopbackConfig(b))
	frame := make([]byte, 64)
	b.ReportAllocs()
	b.SetBytes(int64(len(frame)))
	done := make(chan struct{})
	b.ResetTimer()
	go func() { count(b, bob, b.N); close(done) }()
	for range b.N {
		if err := alice.Whisper(context.Background(), bob.ID(), frame); err != nil {
			b.Fatal(err)
		}
	}
	<-done
}

// alikeBatch returns n messages of one frame of size bytes.
func alikeBatch(n, size int) [][][]byte {
	batch := make([][][]byte, n)
	for i := range batch {
		batch[i] = [][]byte{make([]byte, size)}
	}
	return batch
}

// The same with WhisperBatch and Borrow.
func BenchmarkWhisperBatch(b *testing.B) {
	alice, bob := pair(b, loopbackConfig(b))
	batch := alikeBatch(256, 64)
	b.ReportAllocs()
	b.SetBytes(64)
	done := make(chan struct{})
	b.ResetTimer()
	go func() {
		defer close(done)
		got := 0
		for ev, err := range bob.Borrow(context.Background()) {
			if err != nil {
				b.Error(err)
				return
			}
			if ev.Kind == Whisper {
				if got++; got == b.N {
					return
				}
			}
		}
	}()
	for sent := 0; sent < b.N; {
		k, err := alice.WhisperBatch(context.Background(), bob.ID(), batch[:min(len(batch), b.N-sent)]...)
		if sent += k; err != nil {
			b.Fatal(err)
		}
	}
	<-done
}

// One shout of 64 bytes to 50 members in the same process, until all have it.
func BenchmarkShout50(b *testing.B) {
	const members = 50
	cfg := loopbackConfig(b)
	alice := startReal(b, cfg)
	cfg.Groups = []string{"G"}
	nodes := []*Node{alice}
	for range members {
		nodes = append(nodes, startReal(b, cfg))
	}
	awaitConnected(b, nodes...)
	check.Eventually(b, "all JOINs", func() bool { return len(alice.PeersByGroup("G")) == members })
	frame := make([]byte, 64)
	b.ReportAllocs()
	b.ResetTimer()
	done := make(chan struct{}, members)
	for _, n := range nodes[1:] {
		go func() { count(b, n, b.N); done <- struct{}{} }()
	}
	for range b.N {
		if err := alice.Shout(context.Background(), "G", frame); err != nil {
			b.Fatal(err)
		}
	}
	for range members {
		<-done
	}
	b.ReportMetric(float64(members*b.N)/b.Elapsed().Seconds(), "deliveries/s")
}

// The round-trip latency of a whisper.
func BenchmarkRoundTrip(b *testing.B) {
	alice, bob := pair(b, loopbackConfig(b))
	go func() {
		for ev := range bob.Events(context.Background()) {
			if ev.Kind == Whisper {
				_ = bob.Whisper(context.Background(), ev.Peer, ev.Frames...)
			}
		}
	}()
	frame := make([]byte, 64)
	b.ReportAllocs()
	b.ResetTimer()
	for range b.N {
		if err := alice.Whisper(context.Background(), bob.ID(), frame); err != nil {
			b.Fatal(err)
		}
		count(b, alice, 1)
	}
}

// An idle node costs memory for itself and its connections, and handles a known beacon of
// each peer once an interval.
func BenchmarkIdleNode(b *testing.B) {
	const nodes = 20
	cfg := loopbackConfig(b)
	before := live()
	var all []*Node
	for range nodes {
		all = append(all, startReal(b, cfg))
	}
	awaitConnected(b, all...)
	grown := live() - before
	air, addr := beaconHandler{all[0]}, netip.MustParseAddr("127.0.0.1")
	packet := beacon.Packet{
		Data: zre.Beacon{ID: all[1].ID(), Port: all[1].inbox.Addr().Port()}.Append(nil),
		From: netip.AddrPortFrom(addr, 1),
	}
	b.ReportAllocs()
	b.ResetTimer()
	for range b.N {
		air.Heard(packet)
	}
	b.ReportMetric(float64(grown)/nodes, "B/node")
}

// live returns the memory in use, in bytes.
func live() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc + m.StackInuse)
}
