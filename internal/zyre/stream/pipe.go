package stream

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// pipeWindow is how many bytes one direction of a pipe buffers.
const pipeWindow = 256 << 10

// pipe is one end of a connection in memory, by which a node dials itself. Unlike net.Pipe, it
// buffers data and can be half-closed or reset, like a TCP socket.
type pipe struct {
	*pipeLock
	peer *pipe

	input         bytes.Buffer
	inputErr      error // follows the input
	closed        bool
	resets        bool // Close resets the connection
	readDeadline  time.Time
	writeDeadline time.Time
}

// pipeLock guards both ends of a pipe.
type pipeLock struct {
	mu      sync.Mutex
	changed signal
}

func newPipe() (a, b *pipe) {
	a = &pipe{pipeLock: new(pipeLock)}
	b = &pipe{pipeLock: a.pipeLock, peer: a}
	a.peer = b
	return a, b
}

func (p *pipe) Read(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; ; p.changed.wait(&p.mu, p.readDeadline) {
		switch {
		case p.closed:
			return 0, net.ErrClosed
		case hasPassed(p.readDeadline):
			return 0, os.ErrDeadlineExceeded
		case p.input.Len() > 0 || len(b) == 0:
			p.changed.Broadcast()
			return p.input.Read(b)
		case p.inputErr != nil:
			return 0, p.inputErr
		}
	}
}

func (p *pipe) Write(b []byte) (n int, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; ; p.changed.wait(&p.mu, p.writeDeadline) {
		switch {
		case p.closed:
			return n, net.ErrClosed
		case hasPassed(p.writeDeadline):
			return n, os.ErrDeadlineExceeded
		case p.peer.closed || p.peer.inputErr != nil:
			return n, syscall.EPIPE
		}
		if part := min(len(b)-n, pipeWindow-p.peer.input.Len()); part > 0 {
			p.peer.input.Write(b[n : n+part])
			n += part
			p.changed.Broadcast()
		}
		if n == len(b) {
			return n, nil
		}
	}
}

// update changes the state of the pipe, and wakes its reads and writes.
func (p *pipe) update(change func()) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	p.changed.Broadcast()
	return nil
}

// endInput requires mu.
func (p *pipe) endInput(err error) {
	if p.inputErr == nil {
		p.inputErr = err
	}
}

func (p *pipe) CloseWrite() error { return p.update(func() { p.peer.endInput(io.EOF) }) }

func (p *pipe) Close() error {
	return p.update(func() {
		p.closed = true
		if p.resets {
			p.peer.endInput(syscall.ECONNRESET)
		}
		p.peer.endInput(io.EOF)
	})
}

func (p *pipe) SetLinger(seconds int) error { return p.update(func() { p.resets = seconds == 0 }) }

func (p *pipe) SetReadDeadline(t time.Time) error  { return p.update(func() { p.readDeadline = t }) }
func (p *pipe) SetWriteDeadline(t time.Time) error { return p.update(func() { p.writeDeadline = t }) }

func (p *pipe) SetDeadline(t time.Time) error {
	return p.update(func() {
		p.readDeadline = t
		p.writeDeadline = t
	})
}

// A pipe is a simulatedSocket on every system. A write to it has arrived when it returns.

func (*pipe) isPipe()          {}
func (*pipe) Unconfirmed() int { return 0 }
func (*pipe) HasFailed() bool  { return false }

func (p *pipe) InputEnded() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inputErr == io.EOF
}

func (*pipe) LocalAddr() net.Addr  { return namedAddr("pipe") }
func (*pipe) RemoteAddr() net.Addr { return namedAddr("pipe") }
