package tunnel

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
)

// A relay reads an idle connection into a small buffer, and borrows a large one only while reads
// fill it. Most relayed connections are idle, so thousands of them need little memory.
const (
	idleBuffer = 1 << 10
	busyBuffer = 64 << 10
)

var busyBuffers = sync.Pool{New: func() any { return new([busyBuffer]byte) }}

// Forward copies bytes between a and b until both directions have ended, one fails, or ctx ends.
// Then it closes both. It buffers one read per direction, so TCP applies backpressure.
func Forward(ctx context.Context, a, b net.Conn) {
	closeBoth := func() {
		a.Close()
		b.Close()
	}
	defer closeBoth()
	defer context.AfterFunc(ctx, closeBoth)()
	forward := func(dst, src net.Conn) {
		err := copyBytes(dst, src)
		if errors.Is(err, io.EOF) {
			err = closeWrite(dst)
		}
		if err != nil {
			closeBoth()
		}
	}
	var back sync.WaitGroup
	back.Go(func() { forward(a, b) })
	forward(b, a)
	back.Wait()
}

// copyBytes copies until a read or write fails, and returns that error.
func copyBytes(dst io.Writer, src io.Reader) error {
	idle := make([]byte, idleBuffer)
	for {
		n, err := copyOnce(dst, src, idle)
		if err == nil && n == idleBuffer {
			err = copyBurst(dst, src)
		}
		if err != nil {
			return err
		}
	}
}

// copyBurst copies with a large buffer until a read would have fitted into the small one.
func copyBurst(dst io.Writer, src io.Reader) error {
	busy := busyBuffers.Get().(*[busyBuffer]byte)
	defer busyBuffers.Put(busy)
	for {
		if n, err := copyOnce(dst, src, busy[:]); err != nil || n < idleBuffer {
			return err
		}
	}
}

func copyOnce(dst io.Writer, src io.Reader, buf []byte) (int, error) {
	n, err := src.Read(buf)
	if n > 0 {
		if _, err := dst.Write(buf[:n]); err != nil {
			return n, err
		}
	}
	return n, err
}
