package letters_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// posters is the number of goroutines that post at the same time.
const posters = 64

// parallel runs f in about posters goroutines.
func parallel(b *testing.B, f func(*testing.PB)) {
	b.SetParallelism(max(1, posters/runtime.GOMAXPROCS(0)))
	b.RunParallel(f)
}

// BenchmarkPost posts letters from 64 goroutines and reports the memory of the program when all
// letters are in the box. For comparison, it appends the same content to a file, where
// concurrent appends share a flush.
func BenchmarkPost(b *testing.B) {
	body := make([]byte, 100)
	b.Run("letters", func(b *testing.B) {
		box := benchBox(b, filepath.Join(b.TempDir(), "letters.db"))
		parallel(b, func(pb *testing.PB) {
			for pb.Next() {
				if _, err := box.Post(context.Background(), letters.Letter{To: zyre.ID{1}, Body: body}); err != nil {
					b.Error(err)
				}
			}
		})
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		b.ReportMetric(float64(stats.HeapAlloc)/(1<<20), "MiB")
	})
	b.Run("file", func(b *testing.B) {
		f, err := os.Create(filepath.Join(b.TempDir(), "file"))
		if err != nil {
			b.Fatal(err)
		}
		appends := make(chan chan error, posters)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			for first := range appends {
				all := []chan error{first}
				for len(appends) > 0 {
					all = append(all, <-appends)
				}
				var err error
				for range all {
					if _, failed := f.Write(body); failed != nil {
						err = failed
					}
				}
				if err == nil {
					err = f.Sync()
				}
				for _, done := range all {
					done <- err
				}
			}
		}()
		parallel(b, func(pb *testing.PB) {
			done := make(chan error, 1)
			for pb.Next() {
				appends <- done
				if err := <-done; err != nil {
					b.Error(err)
				}
			}
		})
		close(appends)
		<-ended
		if err := f.Close(); err != nil {
			b.Error(err)
		}
	})
}

func benchBox(b *testing.B, path string) *letters.Box {
	b.Helper()
	box, err := letters.Open(meshtest.Attach(b, zyretest.Start(b, zyre.Config{})), path, letters.Options{Letters: 1 << 30, Bytes: 1 << 50})
	if err != nil {
		b.Fatal(err)
	}
	meshtest.Close(b, box)
	return box
}

// BenchmarkDiskWrites reports what a small letter that is delivered immediately costs its sender, as
// write_bytes of /proc/self/io. The receiver has no box, so it writes nothing. TMPDIR must be on a disk.
func BenchmarkDiskWrites(b *testing.B) {
	sender := zyretest.Start(b, zyre.Config{})
	receiver := meshtest.Attach(b, zyretest.Start(b, zyre.Config{}, sender))
	check.Must(receiver.Serve("history", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
	box := check.Must(letters.Open(meshtest.Attach(b, sender), filepath.Join(b.TempDir(), "box.db"), letters.Options{}))
	meshtest.Close(b, box)
	before := bytesWritten(b)
	for b.Loop() {
		key := check.Must(box.Post(b.Context(), letters.Letter{Service: "history", Body: make([]byte, 17)}))
		check.Must(box.Answer(b.Context(), key))
	}
	b.ReportMetric((bytesWritten(b)-before)/1000/float64(b.N), "KB/letter")
}

func bytesWritten(b *testing.B) (n float64) {
	counters, _ := os.ReadFile("/proc/self/io")
	_, value, _ := strings.Cut(string(counters), "write_bytes:")
	if _, err := fmt.Sscan(value, &n); err != nil {
		b.Skip("needs /proc/self/io")
	}
	return n
}
