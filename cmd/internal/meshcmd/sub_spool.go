package meshcmd

import (
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// spoolSize is the number of waiting bytes at which a spool applies backpressure.
const spoolSize = 64 << 10

// A spool prints lines on another goroutine. A single line is written immediately, and those that arrive during
// a write share the next one.
type spool struct {
	out *console.Printer

	mu        sync.Mutex
	changed   sync.Cond // broadcast when pending is taken, and when isWriting becomes false
	pending   []byte
	spare     []byte // the buffer for the next pending
	isWriting bool   // the goroutine of write exists
}

func newSpool(out *console.Printer) *spool {
	s := &spool{out: out}
	s.changed.L = &s.mu
	return s
}

// add queues a copy of line.
func (s *spool) add(line []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.pending) >= spoolSize {
		s.changed.Wait()
	}
	s.pending = append(s.pending, line...)
	if !s.isWriting {
		s.isWriting = true
		go s.write()
	}
}

// write runs until no line is pending.
func (s *spool) write() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.pending) > 0 {
		lines := s.pending
		s.pending = s.spare[:0]
		s.spare = nil
		s.changed.Broadcast()
		s.mu.Unlock()
		_, _ = s.out.W.Write(lines) // After a failure, the stream stops the command, and counts the remaining lines.
		_ = s.out.Flush()
		s.mu.Lock()
		if cap(lines) <= 4*spoolSize { // Otherwise, release the memory of an unusually long line.
			s.spare = lines
		}
	}
	s.isWriting = false
	s.changed.Broadcast()
}

// wait blocks until all lines have been written.
func (s *spool) wait() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.isWriting {
		s.changed.Wait()
	}
}
