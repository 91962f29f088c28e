package link

import (
	"errors"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// rawWriter writes to a connection.
type rawWriter struct {
	netConn    net.Conn
	descriptor syscall.RawConn // nil if there is no way to write without blocking

	// The write in progress on descriptor.
	ready func(fd uintptr) bool // onReady, stored so that a write allocates nothing
	src   []byte                // the data, unless vec is set
	vec   [][]byte              // the data of a gathering write
	n     int                   // the number of bytes written
	err   error                 // the error of the system call
}

// try writes as much as the kernel accepts without blocking, which may be nothing.
func (s *rawWriter) try(b []byte) (int, error) {
	if s.descriptor == nil {
		return 0, nil
	}
	return s.tryRaw(b)
}

// tryVector is try for several buffers, where canVector allows that.
func (s *rawWriter) tryVector(v [][]byte) (int, error) {
	s.vec = v
	n, err := s.tryRaw(nil)
	s.vec = nil
	return n, err
}

// wait writes v, and blocks for at most timeout. It returns the number of bytes written. A timeout
// is not an error, so the connection must have exact writes: see tunnel.HasExactWrites.
func (s *rawWriter) wait(v *net.Buffers, timeout time.Duration) (int64, error) {
	if err := s.netConn.SetWriteDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	n, err := v.WriteTo(tunnel.Socket(s.netConn))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = nil
	}
	if err != nil {
		return n, err
	}
	// The next try would fail, too, if the deadline stayed.
	return n, s.netConn.SetWriteDeadline(time.Time{})
}
