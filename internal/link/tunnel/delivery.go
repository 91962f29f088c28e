package tunnel

import (
	"net"
	"runtime"
)

// ShowsDelivery reports whether link.Conn.Unconfirmed, for a connection on nc, counts the bytes that have
// not reached the peer's host. A relay acknowledges data that it has only buffered.
func ShowsDelivery(nc net.Conn) bool {
	if IsPortable || IsRelayed(nc) {
		return false
	}
	switch Socket(nc).(type) {
	case *net.TCPConn:
		return runtime.GOOS == "linux" || runtime.GOOS == "android" || runtime.GOOS == "darwin"
	case interface{ Unconfirmed() int }: // of a simulated network
		return true
	}
	return false
}
