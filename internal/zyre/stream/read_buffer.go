package stream

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

// A stream waits for data with a small buffer, and borrows a larger one while records need it. So
// idle streams need little memory.
const (
	smallBuffer = 2 << 10
	// mediumBuffer holds a record of this implementation, and the beginning of the next.
	mediumBuffer = recordPayload + smallBuffer
	largeBuffer  = 2 * (record.MaxPayload + record.MaxOverhead)

	// maxReadAhead is how many streams of a host may use a large buffer only to save system calls.
	// These buffers are not counted in Config.Unfinished, so that speed never causes an eviction.
	maxReadAhead = 32
)

var (
	mediumBuffers = sync.Pool{New: func() any { return new([mediumBuffer]byte) }}
	largeBuffers  = sync.Pool{New: func() any { return new([largeBuffer]byte) }}
)

// borrowBuffer returns a medium or large buffer of at least size bytes.
func borrowBuffer(size int) []byte {
	if size <= mediumBuffer {
		return mediumBuffers.Get().(*[mediumBuffer]byte)[:]
	}
	return largeBuffers.Get().(*[largeBuffer]byte)[:]
}

// returnBuffer undoes borrowBuffer. It ignores other buffers.
func returnBuffer(buf []byte) {
	switch len(buf) {
	case mediumBuffer:
		mediumBuffers.Put((*[mediumBuffer]byte)(buf))
	case largeBuffer:
		largeBuffers.Put((*[largeBuffer]byte)(buf))
	}
}

// bufferAccount counts the borrowed buffer of one stream against the limits of its host. Only
// close may be called concurrently with other methods.
type bufferAccount struct {
	owner     fairshare.Owner
	share     *budget.Share
	charged   int // the size of share
	readAhead *budget.Quota

	mu         sync.Mutex
	readsAhead bool // it holds a unit of readAhead
	isClosed   bool
}

// charge sets the size of the share. That may abort this or any other connection.
func (a *bufferAccount) charge(bytes int) {
	if bytes != a.charged {
		a.charged = bytes
		a.share.Set(int64(bytes))
	}
}

// startReadAhead reports whether the stream may use a large buffer until it calls endReadAhead.
func (a *bufferAccount) startReadAhead() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.readsAhead && !a.isClosed {
		a.readsAhead = a.readAhead.Take(a.owner, 0, maxReadAhead)
	}
	return a.readsAhead
}

func (a *bufferAccount) endReadAhead() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.readsAhead {
		a.readsAhead = false
		a.readAhead.Release(a.owner)
	}
}

// close releases everything that a holds, permanently.
func (a *bufferAccount) close() {
	a.mu.Lock()
	a.isClosed = true
	a.mu.Unlock()
	a.endReadAhead()
	a.share.Close()
}
