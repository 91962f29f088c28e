package backlog

import (
	"math/bits"
	"sync"
	"unsafe"
)

// Buffers come in eight sizes for each power of two, so that at most an eighth of one is wasted.
const (
	minBufferBits = 10
	maxBufferBits = 22
	classBits     = 3
)

// The pools are global, so that an idle session holds no memory. Which buffer they return has no
// visible effect.
var (
	buffers [(maxBufferBits-minBufferBits)<<classBits + 1]sync.Pool // pointers to the first byte
	logs    = sync.Pool{New: func() any { return new(Log) }}
	bodies  = sync.Pool{New: func() any { return new(Body) }}
)

// poolFor returns the pool of the smallest buffers that hold n bytes, and their size. The pool is nil
// if n is too large.
func poolFor(n int) (pool *sync.Pool, size int) {
	switch {
	case n <= 1<<minBufferBits:
		return &buffers[0], 1 << minBufferBits
	case n > 1<<maxBufferBits:
		return nil, n
	}
	power := bits.Len(uint(n-1)) - 1 // 1<<power < n ≤ 2<<power
	step := 1 << (power - classBits)
	steps := (n - 1<<power + step - 1) / step
	return &buffers[(power-minBufferBits)<<classBits+steps], 1<<power + steps*step
}

// newBuffer returns an empty buffer with room for at least n bytes.
func newBuffer(n int) []byte {
	pool, size := poolFor(n)
	if pool != nil {
		if first, ok := pool.Get().(*byte); ok {
			return unsafe.Slice(first, size)[:0]
		}
	}
	return make([]byte, 0, size)
}

// freeBuffer recycles a result of newBuffer.
func freeBuffer(b []byte) {
	if pool, _ := poolFor(cap(b)); pool != nil {
		pool.Put(unsafe.SliceData(b))
	}
}
