package filestore

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// These benchmarks deliver files from directory to directory over loopback. TMPDIR chooses the
// disk.

func BenchmarkDistributeLargeFile(b *testing.B) { distribute(b, 1, 1<<30) }

func BenchmarkDistributeSmallFiles(b *testing.B) { distribute(b, 10_000, 1<<10) }

func distribute(b *testing.B, files int, size int64) {
	from := b.TempDir()
	for i := range files {
		if err := fill(filepath.Join(from, fmt.Sprint(i)), size); err != nil {
			b.Fatal(err)
		}
	}
	source := folderOf(b, from)
	if err := source.Settle(b.Context()); err != nil {
		b.Fatal(err)
	}
	s, err := filemq.Serve(b.Context(), filemq.ServerConfig{Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: source}}})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close(context.Background())
	b.SetBytes(int64(files) * size)
	for b.Loop() {
		inbox := folderOf(b, b.TempDir())
		done := make(chan filemq.Event, files)
		c, err := filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://" + s.Addr().String(), Notify: func(ev filemq.Event) {
			if ev.Kind == filemq.Delivered || ev.Kind == filemq.Failed {
				done <- ev
			}
		}})
		if err != nil {
			b.Fatal(err)
		}
		if err := c.Subscribe("/", inbox); err != nil {
			b.Fatal(err)
		}
		for range files {
			if ev := <-done; ev.Kind == filemq.Failed {
				b.Fatal(ev.Reason)
			}
		}
		_ = c.Close(context.Background())
	}
}

func folderOf(b *testing.B, dir string) *Store {
	b.Helper()
	s, err := Open(Config{Dir: dir, Quiet: -time.Nanosecond})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = s.Close() })
	return s
}

// fill makes a file of random bytes.
func fill(name string, size int64) error {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	if _, err := io.CopyN(file, rand.Reader, size); err != nil {
		return err
	}
	return file.Close()
}
