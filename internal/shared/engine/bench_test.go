package engine

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// BenchmarkReceive merges updates of another member.
func BenchmarkReceive(b *testing.B) {
	const now = 1_800_000_000_000
	m := NewMap(zre.ID{1}, Limits{})
	writer := NewMap(zre.ID{2}, Limits{})
	updates := make([][]byte, 100_000)
	for i := range updates {
		if err := writer.Set(now+int64(i), fmt.Sprint("sensor/", i%1000), []byte("21.5 degrees"), 0, false); err != nil {
			b.Fatal(err)
		}
		updates[i] = writer.Shouts()[0].Message()
		writer.Changes()
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if i%len(updates) == 0 {
			b.StopTimer()
			m = NewMap(zre.ID{1}, Limits{})
			b.StartTimer()
		}
		if err := m.Receive(now, writer.id, updates[i%len(updates)]); err != nil {
			b.Fatal(err)
		}
		m.Changes()
	}
}

// BenchmarkKey measures the memory of a key with a short value.
func BenchmarkKey(b *testing.B) {
	const keys = 100_000
	heap := func() uint64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return stats.HeapAlloc
	}
	for b.Loop() {
		before := heap()
		m := NewMap(zre.ID{1}, Limits{})
		for i := range keys {
			if err := m.Set(1_800_000_000_000, fmt.Sprint("sensor/", i), []byte("21.5 degrees"), 0, false); err != nil {
				b.Fatal(err)
			}
			m.Shouts()
			m.Changes()
		}
		b.ReportMetric(float64(heap()-before)/keys, "B/key")
		runtime.KeepAlive(m)
	}
}

// BenchmarkScan measures the passes over a full map, for which its member's node may have to wait.
func BenchmarkScan(b *testing.B) {
	m := NewMap(zre.ID{1}, Limits{})
	for i := range 1_000_000 {
		if err := m.Set(1_800_000_000_000, fmt.Sprint("sensor/", i), nil, 0, false); err != nil {
			b.Fatal(err)
		}
		m.Shouts()
		m.Changes()
	}
	for name, scan := range map[string]func(){
		"keys":    func() { m.Keys("") },
		"entries": func() { m.Shared() },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				scan()
			}
		})
	}
}
