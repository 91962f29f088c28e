package filestore

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// many is the number of files in a large directory.
const many = 100_000

// large makes a directory with many files of 100 bytes, all in one directory or a hundred in each.
func large(b *testing.B, flat bool) string {
	b.Helper()
	dir := memoryDir(b)
	old := time.Now().Add(-time.Hour)
	for i := range many {
		name := fmt.Sprintf("%06d", i)
		if !flat {
			name = fmt.Sprintf("%03d/%02d", i/100, i%100)
		}
		file := filepath.Join(dir, filepath.FromSlash(name))
		if i%100 == 0 {
			if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
				b.Fatal(err)
			}
		}
		if err := os.WriteFile(file, bytes.Repeat([]byte{byte(i)}, 100), 0o666); err != nil {
			b.Fatal(err)
		}
		if err := os.Chtimes(file, old, old); err != nil {
			b.Fatal(err)
		}
	}
	return dir
}

// await follows a store until it has the wanted number of files.
func await(b *testing.B, s *Store, rev filemq.Revision, want int) {
	b.Helper()
	for s.index.count() != want {
		st, err := s.Changes(b.Context(), rev)
		if err != nil {
			b.Fatal(err)
		}
		rev = st.Revision
	}
}

// BenchmarkLargeFolder opens a directory for the first time and again, scans it, also with
// filepath.WalkDir for comparison, notices one new file, and takes a snapshot.
func BenchmarkLargeFolder(b *testing.B) {
	if !canWatch {
		b.Skip("directories are only scanned on this system")
	}
	for name, flat := range map[string]bool{"flat": true, "deep": false} {
		b.Run(name, func(b *testing.B) {
			cfg := Config{Dir: large(b, flat), Quiet: 10 * time.Millisecond, Scan: time.Hour}
			for b.Loop() {
				if err := os.RemoveAll(filepath.Join(cfg.Dir, ownDir)); err != nil {
					b.Fatal(err)
				}
				largeFolder(b, cfg)
			}
		})
	}
}

func largeFolder(b *testing.B, cfg Config) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	start := time.Now()
	lap := func(what string) {
		b.ReportMetric(float64(time.Since(start).Microseconds())/1000, what+"-ms")
		start = time.Now()
	}
	s, err := Open(cfg)
	if err != nil {
		b.Fatal(err)
	}
	await(b, s, 1, many)
	lap("first")
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	start = time.Now()
	s = open(b, cfg)
	st, err := s.Snapshot(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	lap("again")
	if n := s.index.count(); n != many {
		b.Fatalf("%d files", n)
	}
	start = time.Now()
	if err := filepath.WalkDir(cfg.Dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil {
			_, err = d.Info()
		}
		return err
	}); err != nil {
		b.Fatal(err)
	}
	lap("walkdir")
	l := newScanner(s, s.scanner.mounts.Watch)
	start = time.Now()
	l.scan(b.Context())
	lap("scan")
	if l.watch != nil {
		_ = l.watch.Close()
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	b.ReportMetric(float64(after.HeapInuse-before.HeapInuse)/many, "B/file")
	start = time.Now()
	write(b, cfg.Dir, "000/new", "new")
	await(b, s, st.Revision, many+1)
	lap("notice")
	if err := s.Delete(b.Context(), "000/new", time.Now()); err != nil {
		b.Fatal(err)
	}
	start = time.Now()
	if _, err := s.Snapshot(b.Context()); err != nil {
		b.Fatal(err)
	}
	lap("snapshot")
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkDeliver stores files of 1 KiB, one after the other and eight at a time.
func BenchmarkDeliver(b *testing.B) {
	for _, at := range []int{1, 16} {
		b.Run(fmt.Sprintf("%d at a time", at), func(b *testing.B) {
			s := open(b, scanOnceConfig(b.TempDir()))
			data := make([]byte, 1024)
			var next atomic.Int64
			b.ResetTimer()
			var group sync.WaitGroup
			for range at {
				group.Go(func() {
					for i := next.Add(1); i <= int64(b.N); i = next.Add(1) {
						if err := deliver(b, s, fmt.Sprintf("%d/%d", i/1000, i), data); err != nil {
							b.Error(err)
						}
					}
				})
			}
			group.Wait()
		})
	}
}

// BenchmarkReceive writes one large file in chunks, verifies it and gives it its name.
func BenchmarkReceive(b *testing.B) {
	const size, chunk = 256 << 20, 1_000_000
	data := make([]byte, size)
	want := announced("big", data)
	want.SHA1[0] = 1
	s := open(b, scanOnceConfig(b.TempDir()))
	b.SetBytes(size)
	for b.Loop() {
		p, err := s.Create(context.Background(), want)
		if err != nil {
			b.Fatal(err)
		}
		for off := 0; off < size; off += chunk {
			if _, err := p.WriteAt(data[off:min(off+chunk, size)], int64(off)); err != nil {
				b.Fatal(err)
			}
		}
		if _, err := p.Commit(context.Background(), want); err != nil {
			b.Fatal(err)
		}
	}
}
