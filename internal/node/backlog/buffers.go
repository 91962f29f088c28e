package backlog

import (
	"math/bits"
	"sync"
	"unsafe"
)

// Buffers of 1 KiB to 4 MiB are recycled, for backlogs and for connections. The pools are global, so that an idle
// connection holds no memory. Buffers come in eight sizes for each power of two, so that at most an eighth of one is wasted.
const (
	minBits   = 10
	maxBits   = 22
	classBits = 3
)

// pools holds pointers to the first byte of each buffer, because storing a slice would allocate.
var pools [(maxBits-minBits)<<classBits + 1]sync.Pool

// poolFor returns the pool of the smallest buffers that hold n bytes, and their size. The pool is nil
// if n is too large.
func poolFor(n int) (pool *sync.Pool, size int) {
	switch {
	case n <= 1<<minBits:
		return &pools[0], 1 << minBits
	case n > 1<<maxBits:
		return nil, n
	}
	power := bits.Len(uint(n-1)) - 1 // 1<<power < n ≤ 2<<power
	step := 1 << (power - classBits)
	steps := (n - 1<<power + step - 1) / step
	return &pools[(power-minBits)<<classBits+steps], 1<<power + steps*step
}

// GetBuffer returns an empty buffer with room for at least n bytes.
func GetBuffer(n int) []byte {
	pool, size := poolFor(n)
	if pool != nil {
		if first, ok := pool.Get().(*byte); ok {
			return unsafe.Slice(first, size)[:0]
		}
	}
	return make([]byte, 0, size)
}

// PutBuffer recycles b, which nothing may use afterwards. It ignores a buffer whose capacity is not one of the sizes.
func PutBuffer(b []byte) {
	if pool, size := poolFor(cap(b)); pool != nil && cap(b) == size {
		pool.Put(unsafe.SliceData(b))
	}
}
