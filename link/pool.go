package link

import (
	"math/bits"
	"sync"

	"github.com/zyremesh/go-zyre/internal/node/backlog"
)

// readBuf is the memory that a reader borrows while there is something to read.
type readBuf struct {
	buf   *[maxRead]byte // nil while it is not needed
	batch Batch
}

var (
	readBufs   = sync.Pool{New: func() any { return new(readBuf) }}
	readMemory = sync.Pool{New: func() any { return new([maxRead]byte) }}
)

func getReadBuf() *readBuf   { return readBufs.Get().(*readBuf) }
func putReadBuf(in *readBuf) { readBufs.Put(in) }

// isPooled reports whether the memory for a frame of n bytes is recycled.
func isPooled(n int) bool { return minBody/2 < n && n <= maxPooledBody }

// newBody returns an empty buffer for a frame of n bytes, or for its first n bytes.
func newBody(n int) []byte {
	if !isPooled(n) {
		return make([]byte, 0, n)
	}
	return backlog.GetBuffer(1 << bits.Len(uint(n-1))) // With few sizes, a free buffer fits more often.
}

// freeBody recycles a buffer of newBody.
func freeBody(b []byte) {
	if isPooled(cap(b)) {
		backlog.PutBuffer(b)
	}
}

// memory returns the buffer for one read.
func (in *readBuf) memory() []byte {
	if in.buf == nil {
		in.buf = readMemory.Get().(*[maxRead]byte)
	}
	return in.buf[:]
}

// detach copies data, which may lie in memory, and returns memory to its pool. If data is
// small, room is space for a list of frames in the same allocation.
func (in *readBuf) detach(data []byte) (copied []byte, room [][]byte) {
	switch n := len(data); {
	case n <= len(small{}.data):
		s := new(small)
		copied = s.data[:copy(s.data[:], data):n]
		room = s.list[:0]
	case n <= len(medium{}.data):
		m := new(medium)
		copied = m.data[:copy(m.data[:], data):n]
		room = m.list[:0]
	default:
		copied = append([]byte(nil), data...)
	}
	in.release()
	return copied, room
}

// release returns memory to its pool. Nothing may use it anymore.
func (in *readBuf) release() {
	if in.buf != nil {
		readMemory.Put(in.buf)
		in.buf = nil
	}
}

// small and medium hold a single short message: 128 or 256 bytes in all.
type (
	small struct {
		list [2][]byte
		data [128 - 2*sliceSize]byte
	}
	medium struct {
		list [2][]byte
		data [256 - 2*sliceSize]byte
	}
)

const sliceSize = 3 * bits.UintSize / 8

// begin prepares the batch for the frames of one read.
func (in *readBuf) begin() *Batch {
	in.batch.reset()
	in.batch.buf = in
	return &in.batch
}

// end empties the batch. If kept is true, a handler keeps the buffer.
func (in *readBuf) end(kept bool) {
	if kept && len(in.batch.data) > 0 {
		in.buf = nil
	}
	in.batch.reset()
}

var (
	smallChunks = sync.Pool{New: func() any { return new([smallChunk]byte) }}
	largeChunks = sync.Pool{New: func() any { return new([largeChunk]byte) }}
)

// newChunk returns an empty buffer with room for n bytes, or the largest chunk.
func newChunk(n int) []byte {
	if n <= smallChunk {
		return smallChunks.Get().(*[smallChunk]byte)[:0]
	}
	return largeChunks.Get().(*[largeChunk]byte)[:0]
}

// freeChunk returns a buffer of newChunk to its pool.
func freeChunk(b []byte) {
	if cap(b) == smallChunk {
		smallChunks.Put((*[smallChunk]byte)(b[:smallChunk]))
	} else {
		largeChunks.Put((*[largeChunk]byte)(b[:largeChunk]))
	}
}
