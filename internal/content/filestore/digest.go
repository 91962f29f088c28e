package filestore

import (
	"cmp"
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"hash"
	"io"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
)

// sha1Below is the size, in bytes, at which the store stops computing SHA-1. It would take as long
// as SHA-256, and few clients need it. A server computes it on demand for those.
const sha1Below = 4 << 20

// digester computes the digests of sequentially read data.
type digester struct {
	sha256 hash.Hash
	sha1   hash.Hash // nil if it is not needed
	size   int64
}

func newDigester(wantSHA1 bool) *digester {
	d := &digester{sha256: sha256.New()}
	if wantSHA1 {
		d.sha1 = sha1.New()
	}
	return d
}

func (d *digester) write(p []byte) {
	d.sha256.Write(p)
	if d.sha1 != nil {
		d.sha1.Write(p)
	}
	d.size += int64(len(p))
}

// readBuffers is a pool of file read buffers.
var readBuffers = sync.Pool{New: func() any { return new([256 << 10]byte) }}

// read adds the bytes of r from the current position up to end, or up to the end of r.
func (d *digester) read(ctx context.Context, r io.ReaderAt, end int64) error {
	if d.size >= end {
		return nil
	}
	if end-d.size >= minReadAhead {
		return d.readAhead(ctx, r, end)
	}
	buf := readBuffers.Get().(*[256 << 10]byte)
	defer readBuffers.Put(buf)
	for d.size < end {
		if err := ctx.Err(); err != nil {
			return err
		}
		n, err := r.ReadAt(buf[:min(int64(len(buf)), end-d.size)], d.size)
		d.write(buf[:n])
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// minReadAhead is the minimum number of bytes for which a second goroutine reads ahead of the
// hashing.
const minReadAhead = 4 << 20

// largeBuffers is the buffer pool of readAhead. The buffers are large so that the two goroutines
// rarely wait for each other.
var largeBuffers = sync.Pool{New: func() any { return new([1 << 20]byte) }}

// readAhead is like read, with a goroutine that reads the next bytes.
func (d *digester) readAhead(ctx context.Context, r io.ReaderAt, end int64) error {
	type block struct {
		buf *[1 << 20]byte
		n   int
		err error
	}
	blocks, stop := make(chan block, 2), make(chan struct{})
	go func() {
		defer close(blocks)
		for at := d.size; at < end; {
			b := block{buf: largeBuffers.Get().(*[1 << 20]byte)}
			b.n, b.err = r.ReadAt(b.buf[:min(int64(len(b.buf)), end-at)], at)
			select {
			case blocks <- b:
			case <-stop:
				return
			}
			if at += int64(b.n); b.err != nil {
				return
			}
		}
	}()
	defer func() {
		close(stop)
		for range blocks {
			continue // until the goroutine has ended, so that the caller may close r
		}
	}()
	for b := range blocks {
		d.write(b.buf[:b.n])
		largeBuffers.Put(b.buf)
		if b.err == io.EOF {
			return nil
		}
		if err := cmp.Or(b.err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// fill sets the size and the digests of an entry.
func (d *digester) fill(e *filemq.Entry) {
	e.Size = d.size
	d.sha256.Sum(e.SHA256[:0])
	if d.sha1 != nil {
		d.sha1.Sum(e.SHA1[:0])
	}
}
