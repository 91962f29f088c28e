package filestore

import (
	"context"
	"io"
	"runtime"
	"sync"
	"time"
)

const (
	// minSharedRead is the minimum size, in bytes, of a file that uses a sharedRead. A smaller file is
	// hashed before sharing could help.
	minSharedRead = 128 << 20
	// sharedPeriod is how long a sharedRead waits for sharedBytes to be sent. A slower network
	// leaves enough CPU time to read the file twice, and other receivers are waiting for the
	// digest.
	sharedPeriod = 50 * time.Millisecond
	sharedBytes  = 8 << 20
)

// fewCPUs is true if a sender and a receiver on this host would compete for the CPU while
// both hash a file. Processing the same data sequentially is then faster than splitting the work
// between goroutines.
var fewCPUs = runtime.GOMAXPROCS(0) <= 2

// sharedRead lets one pass over a file serve both the hashing and an upload. As long as the file is
// sent quickly and in order, the sending goroutine also hashes it.
type sharedRead struct {
	size int64
	full chan struct{} // closed when everything is hashed

	mu  sync.Mutex
	sum *digester // guarded by mu; nil before and after read
}

func newSharedRead(size int64) *sharedRead {
	return &sharedRead{size: size, full: make(chan struct{})}
}

// sent hashes b if it directly follows the hashed bytes.
func (s *sharedRead) sent(b []byte, off int64) {
	if !s.mu.TryLock() {
		return // read or another receiver is hashing
	}
	defer s.mu.Unlock()
	if s.sum == nil || off != s.sum.size || len(b) == 0 {
		return
	}
	if s.sum.write(b); s.sum.size == s.size {
		close(s.full)
	}
}

// read adds the whole file to sum, except what sent adds meanwhile.
func (s *sharedRead) read(ctx context.Context, sum *digester, file io.ReaderAt) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sum = sum
	defer func() { s.sum = nil }()
	for last := int64(-sharedBytes); sum.size-last >= sharedBytes; {
		last = sum.size
		s.mu.Unlock()
		select {
		case <-time.After(sharedPeriod):
		case <-s.full:
		case <-ctx.Done():
		}
		s.mu.Lock()
	}
	return sum.read(ctx, file, s.size)
}
