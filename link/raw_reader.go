package link

import (
	"net"
	"syscall"
)

// residentBuffer is the size of the buffer with which a connection waits for data, where it
// cannot wait without one.
const residentBuffer = 1 << 10

// rawReader reads from a connection. Where the operating system reports that there is
// something to read, it borrows a buffer only then. Elsewhere, and on connections in memory,
// it waits with a small buffer that it keeps.
type rawReader struct {
	netConn    net.Conn
	descriptor syscall.RawConn // nil if reads must go through netConn

	// The read in progress on descriptor.
	ready func(fd uintptr) bool // onReady, stored so that a read allocates nothing
	dst   [2][]byte             // destination buffers, filled in order; empty for a borrowed buffer
	carry []byte                // the bytes to put in front of the data, in a borrowed buffer
	room  int                   // how much of the buffer may be used
	in    *readBuf              // the borrowed buffer, once there is data
	n     int                   // the number of bytes read
	err   error                 // the error of the system call

	waited    bool   // the last read had to wait for something to read
	resident  []byte // without a descriptor: the buffer to wait with; nil until the first read
	streaming bool   // without a descriptor: the last read was large, so the next borrows a buffer
}

// readNext waits for data. It returns a borrowed buffer with carry and the data after it: n
// bytes together, and room at most. On error, it returns no buffer.
func (s *rawReader) readNext(carry []byte, room int) (in *readBuf, n int, err error) {
	if s.descriptor != nil {
		s.room = room
		return s.nextRaw(carry)
	}
	if s.streaming {
		in = getReadBuf()
		n, err = s.netConn.Read(in.memory()[len(carry):room])
		s.streaming = n >= residentBuffer
	} else {
		if s.resident == nil {
			s.resident = make([]byte, residentBuffer)
		}
		n, err = s.netConn.Read(s.resident)
		s.streaming = n == residentBuffer
		in = getReadBuf()
		copy(in.memory()[len(carry):], s.resident[:n])
	}
	if n == 0 {
		putReadBuf(in)
		return nil, 0, err
	}
	return in, copy(in.memory(), carry) + n, nil
}

// readInto waits for data, and reads it into dst. Where one system call can do that, it
// continues in more.
func (s *rawReader) readInto(dst, more []byte) (int, error) {
	if s.descriptor != nil {
		return s.intoRaw(dst, more)
	}
	n, err := s.netConn.Read(dst)
	if n > 0 {
		return n, nil
	}
	return 0, err
}
