package filestore

import (
	"context"
	"crypto/sha256"
	"hash"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
)

// These benchmarks show the minimum time that BenchmarkDistributeLargeFile can take: they copy a
// file over a bare connection, without a protocol. They also show the share of SHA-256.

func BenchmarkLeastWritten(b *testing.B) { least(b, nil) }

func BenchmarkLeastWrittenAndVerified(b *testing.B) { least(b, sha256.New()) }

const (
	leastFile  = 1 << 30
	leastChunk = 128 << 10
)

func least(b *testing.B, sum hash.Hash) {
	from := filepath.Join(b.TempDir(), "from")
	if err := fill(from, leastFile); err != nil {
		b.Fatal(err)
	}
	l, err := (&net.ListenConfig{}).Listen(b.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	b.SetBytes(leastFile)
	for b.Loop() {
		sent := make(chan error, 1)
		go func() { sent <- send(b.Context(), l.Addr().String(), from) }()
		conn, err := l.Accept()
		if err != nil {
			b.Fatal(err)
		}
		to := filepath.Join(b.TempDir(), "to")
		if n, err := receive(conn, to, sum); err != nil || n != leastFile {
			b.Fatal(n, err)
		}
		if err := <-sent; err != nil {
			b.Fatal(err)
		}
		if err := os.Remove(to); err != nil {
			b.Fatal(err)
		}
	}
}

func send(ctx context.Context, addr, name string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.CopyBuffer(struct{ io.Writer }{conn}, struct{ io.Reader }{file}, make([]byte, 2*leastChunk))
	return err
}

// receive writes the bytes of a connection to a file. If sum is not nil, it computes the
// digest at the same time.
func receive(conn net.Conn, name string, sum hash.Hash) (n int64, err error) {
	defer conn.Close()
	file, err := os.Create(name)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	free, full, done := make(chan []byte, 8), make(chan []byte, 8), make(chan struct{})
	for range cap(free) {
		free <- make([]byte, leastChunk)
	}
	go func() {
		defer close(done)
		for chunk := range full {
			if sum != nil {
				sum.Write(chunk)
			}
			free <- chunk[:leastChunk]
		}
	}()
	for err == nil {
		chunk := <-free
		k, readErr := io.ReadFull(conn, chunk)
		if _, err = file.Write(chunk[:k]); err == nil {
			err = readErr
		}
		n += int64(k)
		full <- chunk[:k]
	}
	close(full)
	<-done
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		err = file.Sync()
	}
	return n, err
}
