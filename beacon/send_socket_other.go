//go:build !unix

package beacon

import (
	"net"
	"net/netip"
	"syscall"
	"time"
)

// sendTimeout is the timeout of a send on systems without non-blocking sends. It includes the time
// in which a busy system does not run the sender.
const sendTimeout = 100 * time.Millisecond

// sendSocket is a sending socket that waits for at most sendTimeout.
type sendSocket struct{ conn *net.UDPConn }

func newSendSocket(conn *net.UDPConn, _ syscall.RawConn, _ int) *sendSocket {
	return &sendSocket{conn: conn}
}

// send passes data to the system, or fails within sendTimeout.
func (o *sendSocket) send(data []byte, to netip.AddrPort) error {
	if err := o.conn.SetWriteDeadline(time.Now().Add(sendTimeout)); err != nil {
		return err
	}
	_, err := o.conn.WriteToUDPAddrPort(data, to)
	return err
}
