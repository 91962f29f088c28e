// Package packing compresses the messages of file transfers with zstd, where that makes a transfer faster.
// Each FILEMQ chunk and each part of a piece is compressed independently, so repetitions more than 256 KiB apart
// are not found. One compression stream per connection would use megabytes of memory per peer, and small devices
// have no space for compressed copies on disk.
//
// A sender starts with compression on, because an uncompressed start is expensive on a slow link. Even on a fast
// link, the first 2 MiB are therefore compressed, and more if the CPU is busy. The sizes of compressed messages
// leak information: see docs/reference/threat-model.md.
//
// A Codec owns the memory for all connections of a server or a client. A Packer decides which messages of one
// connection to compress.
package packing

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"
)

const (
	// MaxPlain is the maximum decompressed size of a message: 256 KiB, plus room for a header.
	MaxPlain = 257 << 10
	// window is how far back the encoder looks for repetitions, in bytes.
	window = 256 << 10
	// idleTime is how long an unused encoder or decoder is kept.
	idleTime = 2 * time.Second
)

// ErrDamaged is returned for a message that can't be unpacked.
var ErrDamaged = errors.New("invalid compressed data")

// A Codec has at most one encoder of about 2 MB and one smaller decoder, while they are in use.
// The zero value is ready. Its methods are safe for concurrent use. It must not be global,
// because encoders have channels, which can't pass from one simulation to another.
type Codec struct {
	encoder lazy[zstd.Encoder]
	decoder lazy[zstd.Decoder]
}

// lazy is a value that only one goroutine uses at a time, and that is dropped after idleTime.
type lazy[T any] struct {
	mu    sync.Mutex
	value *T          // guarded by mu; nil while idle
	idle  *time.Timer // guarded by mu
}

// use calls do with the value, which create makes if there is none.
func (l *lazy[T]) use(create func() (*T, error), do func(*T)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.value == nil {
		value, err := create()
		if err != nil {
			panic("invariant: packing: zstd rejected the options: " + err.Error())
		}
		l.value = value
	}
	do(l.value)
	if l.idle == nil {
		l.idle = time.AfterFunc(idleTime, l.drop)
	} else {
		l.idle.Reset(idleTime)
	}
}

// drop leaves the value to the garbage collector. Without streams, zstd has no goroutines to end.
func (l *lazy[T]) drop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.value = nil
}

func newEncoder() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil,
		zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(window),
		zstd.WithSingleSegment(true),
		zstd.WithEncoderCRC(false), // SHA-256 verifies the file
	)
}

func newDecoder() (*zstd.Decoder, error) {
	return zstd.NewReader(nil,
		zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxMemory(MaxPlain), zstd.WithDecodeAllCapLimit(true),
	)
}

// pack appends the packed form of plain to dst. It also returns how long it waited for the encoder, and how
// long encoding took.
func (c *Codec) pack(dst, plain []byte) (packed []byte, waited, worked time.Duration) {
	asked := time.Now()
	c.encoder.use(newEncoder, func(e *zstd.Encoder) {
		began := time.Now()
		packed = e.EncodeAll(plain, dst)
		waited = began.Sub(asked)
		worked = time.Since(began)
	})
	return packed, waited, worked
}

// Unpack unpacks a message into room, and returns the part that it has filled. The error matches ErrDamaged,
// including when the message does not fit in room, or exceeds MaxPlain bytes.
func (c *Codec) Unpack(room, packed []byte) (plain []byte, err error) {
	limit := min(len(room), MaxPlain)
	c.decoder.use(newDecoder, func(d *zstd.Decoder) {
		plain, err = d.DecodeAll(packed, room[:0:limit])
	})
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	case len(plain) > limit:
		return nil, fmt.Errorf("%w: more than %d bytes", ErrDamaged, limit)
	}
	return plain, nil
}
