package beacon

import (
	"encoding/binary"
	"errors"
	"net"
	"unsafe"

	"golang.org/x/sys/windows"
)

// golang.org/x/net does not implement control messages on Windows, but package net receives them.

// The control messages of IP_PKTINFO and IPV6_PKTINFO consist of a header, which needs no padding,
// the destination address, and the index of the interface.
const (
	controlHeaderSize = int(unsafe.Sizeof(windows.WSACMSGHDR{}))
	indexSize         = 4
)

// arrivalSpace returns the size of the control message that requestArrival adds, with its padding.
func arrivalSpace() int { return controlHeaderSize + net.IPv6len + 2*indexSize }

// requestArrival makes the system report the interface on which each datagram has arrived.
func requestArrival(conn *net.UDPConn, is6 bool) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	level, option := windows.IPPROTO_IP, windows.IP_PKTINFO
	if is6 {
		level = windows.IPPROTO_IPV6
		option = windows.IPV6_PKTINFO
	}
	ctlErr := raw.Control(func(fd uintptr) { err = windows.SetsockoptInt(windows.Handle(fd), level, option, 1) })
	return errors.Join(ctlErr, err)
}

// arrivalParser needs no state on Windows.
type arrivalParser struct{}

// index returns the interface in the control message of a datagram, or 0 if there is none. The
// socket has requested no other message.
func (arrivalParser) index(oob []byte, is6 bool) int {
	offset := controlHeaderSize + net.IPv4len
	if is6 {
		offset = controlHeaderSize + net.IPv6len
	}
	if len(oob) < offset+indexSize {
		return 0
	}
	return int(binary.NativeEndian.Uint32(oob[offset:]))
}
