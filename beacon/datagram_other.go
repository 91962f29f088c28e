//go:build !linux || 386 || s390x

package beacon

import (
	"net"
	"net/netip"
)

// datagramSource reads datagrams.
type datagramSource struct{}

// read waits for a datagram, and returns the lengths of its data and its control messages.
func (datagramSource) read(conn *net.UDPConn, data, oob []byte) (n, oobn int, from netip.AddrPort, err error) {
	n, oobn, _, from, err = conn.ReadMsgUDPAddrPort(data, oob)
	return n, oobn, from, err
}
