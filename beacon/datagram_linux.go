//go:build !386 && !s390x

package beacon

import (
	"encoding/binary"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// datagramSource reads datagrams with a raw system call, which never blocks and bypasses the
// scheduler. A call through package net wakes the runtime's monitor thread, and that thread sleeps
// several more times for each beacon. On 386 and s390x, old kernels lack the call.
type datagramSource struct {
	conn *net.UDPConn
	raw  syscall.RawConn       // gives access to conn's file descriptor
	try  func(fd uintptr) bool // the method value, created once to avoid an allocation for each read

	// Arguments and results of try.
	msg   unix.Msghdr
	iov   unix.Iovec
	from  unix.RawSockaddrInet6 // also has room for an IPv4 address
	room  int                   // for control messages
	n     int
	errno syscall.Errno
}

// read waits for a datagram, and returns the lengths of its data and its control messages. The
// zone of a link-local sender is the index of the interface.
func (s *datagramSource) read(conn *net.UDPConn, data, oob []byte) (n, oobn int, from netip.AddrPort, err error) {
	if s.conn != conn {
		s.raw, err = conn.SyscallConn()
		if err != nil {
			return 0, 0, from, err
		}
		s.conn = conn
		s.try = s.readOnce
	}
	s.iov.Base = &data[0]
	s.iov.SetLen(len(data))
	s.msg = unix.Msghdr{Name: (*byte)(unsafe.Pointer(&s.from)), Iov: &s.iov, Iovlen: 1, Control: &oob[0]}
	s.room = len(oob)
	if err := s.raw.Read(s.try); err != nil {
		return 0, 0, from, err
	}
	if s.errno != 0 {
		return 0, 0, from, os.NewSyscallError("recvmsg", s.errno)
	}
	return s.n, int(s.msg.Controllen), s.sender(), nil
}

// readOnce reports false if there is no datagram yet.
func (s *datagramSource) readOnce(fd uintptr) bool {
	for {
		s.msg.Namelen = unix.SizeofSockaddrInet6
		s.msg.SetControllen(s.room)
		n, _, errno := unix.RawSyscall(unix.SYS_RECVMSG, fd, uintptr(unsafe.Pointer(&s.msg)), unix.MSG_DONTWAIT)
		s.n = int(n)
		s.errno = errno
		if errno != unix.EINTR {
			return errno != unix.EAGAIN
		}
	}
}

// sender returns the source of the last datagram.
func (s *datagramSource) sender() netip.AddrPort {
	var portBytes [2]byte
	binary.NativeEndian.PutUint16(portBytes[:], s.from.Port)
	port := binary.BigEndian.Uint16(portBytes[:])
	if s.from.Family == unix.AF_INET {
		v4 := (*unix.RawSockaddrInet4)(unsafe.Pointer(&s.from))
		return netip.AddrPortFrom(netip.AddrFrom4(v4.Addr), port)
	}
	addr := netip.AddrFrom16(s.from.Addr)
	if s.from.Scope_id != 0 {
		addr = addr.WithZone(strconv.Itoa(int(s.from.Scope_id)))
	}
	return netip.AddrPortFrom(addr, port)
}
