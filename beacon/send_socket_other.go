//go:build !unix

package beacon

import (
	"net"
	"net/netip"
	"syscall"
	"time"
)

// sendWithin is the timeout of a send on systems without non-blocking sends. It includes the time
// in which a busy system does not run the sender.
const sendWithin = 100 * time.Millisecond

// sendSocket is a sending socket that waits for at most sendWithin.
type sendSocket struct{ conn *net.UDPConn }

func newSendSocket(conn *net.UDPConn, _ syscall.RawConn, _ int) *sendSocket {
	return &sendSocket{conn: conn}
}

// send passes data to the system, or fails within sendWithin.
func (o *sendSocket) send(data []byte, to netip.AddrPort) error {
	if err := o.conn.SetWriteDeadline(time.Now().Add(sendWithin)); err != nil {
		return err
	}
	_, err := o.conn.WriteToUDPAddrPort(data, to)
	return err
}
