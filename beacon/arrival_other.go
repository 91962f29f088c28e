//go:build !windows

package beacon

import (
	"net"

	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
)

// arrivalSpace returns the size of the control message that requestArrival adds.
func arrivalSpace() int {
	return max(len(ipv4.NewControlMessage(ipv4.FlagInterface)), len(ipv6.NewControlMessage(ipv6.FlagInterface)))
}

// requestArrival makes the system report the interface on which each datagram has arrived.
func requestArrival(conn *net.UDPConn, is6 bool) error {
	if is6 {
		return ipv6.NewPacketConn(conn).SetControlMessage(ipv6.FlagInterface, true)
	}
	return ipv4.NewPacketConn(conn).SetControlMessage(ipv4.FlagInterface, true)
}

// arrivalParser keeps its results between datagrams, to avoid an allocation for each.
type arrivalParser struct {
	v4 ipv4.ControlMessage
	v6 ipv6.ControlMessage
}

// index returns the interface in the control messages of a datagram, or 0 if they contain none.
func (a *arrivalParser) index(oob []byte, is6 bool) int {
	a.v4.IfIndex = 0
	a.v6.IfIndex = 0
	switch {
	case is6 && a.v6.Parse(oob) == nil:
		return a.v6.IfIndex
	case !is6 && a.v4.Parse(oob) == nil:
		return a.v4.IfIndex
	}
	return 0
}
