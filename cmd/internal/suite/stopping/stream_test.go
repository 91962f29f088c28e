//go:build long

package stopping

import (
	"bytes"
	"io"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const (
	// A slow reader takes slowChunk bytes every slowInterval.
	slowChunk    = 4096
	slowInterval = 200 * time.Millisecond

	// limitFileSize makes writes fail beyond 64 or 128 MiB, depending on the shell's unit. Unlike a small
	// file system, it needs no root.
	limitFileSize = "ulimit -f 131072\n"
	fullSize      = 128 << 20
	// maxText is more than any command prints in a cell.
	maxText = 4 << 20
)

// A stream is the standard output or error of a command: a pipe whose reader can fall behind or go away, or
// a file that can fill up.
type stream struct {
	t       *testing.T
	w       *os.File
	r       *os.File // nil for a file, and after hangUp
	isFile  bool
	reading sync.WaitGroup
	filling sync.WaitGroup

	mu   sync.Mutex
	read bytes.Buffer // guarded by mu
}

func newPipe(t *testing.T) *stream {
	r, w, err := os.Pipe()
	check.NoError(t, err)
	w.Fd() // makes it blocking, as a shell's pipe is
	s := &stream{t: t, r: r, w: w}
	s.resume(0)
	t.Cleanup(func() {
		s.hangUp()
		s.filling.Wait()
		w.Close()
	})
	return s
}

func newFile(t *testing.T, path string) *stream {
	w, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	check.NoError(t, err)
	t.Cleanup(func() { w.Close() })
	return &stream{t: t, w: w, isFile: true}
}

// resume starts reading, with this interval between reads.
func (s *stream) resume(interval time.Duration) {
	check.NoError(s.t, s.r.SetReadDeadline(time.Time{}))
	s.reading.Go(func() {
		chunk := make([]byte, slowChunk)
		for {
			n, err := s.r.Read(chunk)
			s.mu.Lock()
			s.read.Write(chunk[:n])
			s.mu.Unlock()
			if err != nil {
				return
			}
			<-time.After(interval)
		}
	})
}

// pause stops reading.
func (s *stream) pause() {
	check.NoError(s.t, s.r.SetReadDeadline(time.Unix(1, 0)))
	s.reading.Wait()
}

// block stops reading and fills the pipe with zeros, so that the next write blocks.
func (s *stream) block() {
	s.pause()
	s.filling.Go(func() {
		// The last write blocks if the command takes the remaining space first.
		for hasRoom(s.w) {
			if _, err := s.w.Write(make([]byte, slowChunk)); err != nil {
				return
			}
		}
	})
	if !holdsWithin(workLimit, func() bool { return !hasRoom(s.w) }) {
		s.t.Fatal("the pipe did not fill up")
	}
}

// slowDown fills the pipe, and then reads it slowly.
func (s *stream) slowDown() {
	s.block()
	s.resume(slowInterval)
}

// hangUp closes the reading end, so that the next write fails.
func (s *stream) hangUp() {
	if s.r != nil {
		s.pause()
		s.r.Close()
		s.r = nil
	}
}

// fillUp extends the file with zeros, so that the next write fails.
func (s *stream) fillUp() { check.NoError(s.t, s.w.Truncate(fullSize)) }

// drain reads what is left after all writers have exited.
func (s *stream) drain() {
	if s.r == nil {
		return
	}
	s.pause()
	s.resume(0)
	s.filling.Wait()
	s.w.Close()
	s.reading.Wait()
}

// text returns what has been read, without the zeros.
func (s *stream) text() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.read.Bytes()
	if s.isFile {
		all, _ = io.ReadAll(io.NewSectionReader(s.w, 0, maxText))
		all, _, _ = bytes.Cut(all, []byte{0})
	}
	return string(bytes.ReplaceAll(all, []byte{0}, nil))
}
