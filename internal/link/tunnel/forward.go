package tunnel

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
)

// A relay reads an idle connection into a small buffer, and borrows a large one only while reads
// fill it. Most relayed connections are idle, so thousands of them need little memory.
const (
	idleBuffer = 1 << 10
	busyBuffer = 64 << 10
)

var busyBuffers = sync.Pool{New: func() any { return new([busyBuffer]byte) }}

// Side is one of the two connections of Forward. The zero value is ready for Attach and Orphan, in
// any order.
type Side struct {
	conn    net.Conn
	timeout time.Duration

	isAttached, isOrphan atomic.Bool
}

// Attach sets the connection, and returns s. timeout is how long Forward waits for an orphan, and
// how often it checks a half-closed connection. Call Attach once.
func (s *Side) Attach(nc net.Conn, timeout time.Duration) *Side {
	s.conn = nc
	s.timeout = timeout
	s.isAttached.Store(true)
	return s
}

// Orphan reports that the node on this side has left, and may never close its socket. Forward still
// delivers what that node has sent, however slowly the other side reads, but waits for it only until
// the timeout. Orphan does not block, and is safe for concurrent use.
func (s *Side) Orphan() {
	if !s.isOrphan.Swap(true) && s.isAttached.Load() {
		_ = s.conn.SetDeadline(time.Now().Add(s.timeout)) // fails only if the connection has ended
	}
}

func (s *Side) read(p []byte) (int, error) {
	if s.isOrphan.Load() {
		_ = s.conn.SetReadDeadline(time.Now().Add(s.timeout)) // if that fails, so does Read
	}
	return s.conn.Read(p)
}

func (s *Side) write(p []byte) (int, error) {
	if s.isOrphan.Load() {
		_ = s.conn.SetWriteDeadline(time.Now().Add(s.timeout)) // if that fails, so does Write
	}
	return s.conn.Write(p)
}

// awaitGone returns when ctx ends, or when nobody is left to read from s, whose input has ended.
// Otherwise the other side could keep the connection for as long as it stays silent.
func (s *Side) awaitGone(ctx context.Context) {
	ticker := time.NewTicker(s.timeout)
	defer ticker.Stop()
	for {
		wasOrphan := s.isOrphan.Load()
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if wasOrphan || s.hasFailed() {
			return
		}
	}
}

// hasFailed reports whether the connection was reset, as happens when a keepalive finds that the
// other socket is closed. After the end of the input, only a write shows that.
func (s *Side) hasFailed() bool {
	_, err := s.conn.Write(nil)
	return err != nil && !errors.Is(err, os.ErrDeadlineExceeded)
}

// Forward copies bytes between a and b until both directions have ended, one side fails or is gone,
// or ctx ends. Then it closes both. It buffers one read per direction, so TCP applies backpressure.
func Forward(ctx context.Context, a, b *Side) {
	ctx, end := context.WithCancel(ctx)
	var halfClosed atomic.Int32
	forward := func(dst, src *Side) {
		defer end()
		if err := copyBytes(dst, src); !errors.Is(err, io.EOF) || closeWrite(dst.conn) != nil {
			return
		}
		if halfClosed.Add(1) == 1 {
			src.awaitGone(ctx)
		}
	}
	closeBoth := func() {
		a.conn.Close()
		b.conn.Close()
	}
	defer closeBoth()
	context.AfterFunc(ctx, closeBoth)
	var back sync.WaitGroup
	back.Go(func() { forward(a, b) })
	forward(b, a)
	back.Wait()
}

// copyBytes copies until a read or write fails, and returns that error.
func copyBytes(dst, src *Side) error {
	idle := make([]byte, idleBuffer)
	for isFirst := true; ; isFirst = false {
		n, err := copyOnce(dst, src, idle)
		if isFirst && opensStream(idle[:n]) {
			SetKind(src.conn, preamble.Stream)
			SetKind(dst.conn, preamble.Stream)
		}
		if err == nil && n == idleBuffer {
			err = copyBurst(dst, src)
		}
		if err != nil {
			return err
		}
	}
}

// opensStream reports whether the first bytes of a relayed connection are the preamble of a stream.
func opensStream(first []byte) bool {
	return len(first) >= 2 && first[0] == preamble.Mark && preamble.Kind(first[1]) == preamble.Stream
}

// copyBurst copies with a large buffer until a read would have fitted into the small one.
func copyBurst(dst, src *Side) error {
	busy := busyBuffers.Get().(*[busyBuffer]byte)
	defer busyBuffers.Put(busy)
	for {
		if n, err := copyOnce(dst, src, busy[:]); err != nil || n < idleBuffer {
			return err
		}
	}
}

func copyOnce(dst, src *Side, buf []byte) (int, error) {
	n, err := src.read(buf)
	if n > 0 {
		if _, err := dst.write(buf[:n]); err != nil {
			return n, err
		}
	}
	return n, err
}
