//go:build unix

package beacon

import (
	"errors"
	"net"
	"net/netip"
	"syscall"

	"golang.org/x/sys/unix"
)

// shareReceive lets several sockets of this and other programs receive the broadcasts to
// one port. It sets both options, like the C implementation: systems differ in which one
// they need, and all sockets on the port must have it.
func shareReceive(_, _ string, c syscall.RawConn) error {
	var err error
	ctlErr := c.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
		if reusePort != 0 && err == nil {
			err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, reusePort, 1)
		}
	})
	return errors.Join(ctlErr, err)
}

// bindInterface makes a socket send on one interface, whatever the routes are, because
// two interfaces may be in the same subnet. It does nothing on systems without such an
// option. The source address is right in any case.
func bindInterface(c syscall.RawConn, index int) {
	_ = c.Control(func(fd uintptr) { pinFD(int(fd), index) })
}

// sendSocket is a sending socket that never waits.
type sendSocket struct {
	conn *net.UDPConn
	raw  syscall.RawConn
	try  func(fd uintptr) bool // the method value, created once to avoid an allocation for each send

	// Arguments and result of try. to is one of the two below it. Only their address
	// changes, which avoids an allocation for each send.
	data []byte
	to   unix.Sockaddr
	to4  unix.SockaddrInet4
	to6  unix.SockaddrInet6
	err  error
}

func newSendSocket(conn *net.UDPConn, raw syscall.RawConn, index int) *sendSocket {
	o := &sendSocket{conn: conn, raw: raw, to6: unix.SockaddrInet6{ZoneId: uint32(index)}}
	o.try = o.sendOnce
	return o
}

// send passes data to the kernel, or fails immediately. It does not block, even if the socket buffer is full.
func (o *sendSocket) send(data []byte, to netip.AddrPort) error {
	o.data = data
	if to.Addr().Is4() {
		o.to4.Port = int(to.Port())
		o.to4.Addr = to.Addr().As4()
		o.to = &o.to4
	} else {
		o.to6.Port = int(to.Port())
		o.to6.Addr = to.Addr().As16()
		o.to = &o.to6
	}
	if err := o.raw.Write(o.try); err != nil {
		return err
	}
	return o.err
}

// sendOnce always returns true. If it returned false, its caller would wait until the
// socket is writable.
func (o *sendSocket) sendOnce(fd uintptr) bool {
	o.err = unix.Sendto(int(fd), o.data, 0, o.to)
	return true
}

// isTransient reports whether the socket still works after an error, because the kernel
// only had no room.
func isTransient(err error) bool {
	return errors.Is(err, unix.EAGAIN) || errors.Is(err, unix.ENOBUFS) ||
		errors.Is(err, unix.ENOMEM) || errors.Is(err, unix.EINTR)
}
