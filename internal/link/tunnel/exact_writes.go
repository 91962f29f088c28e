package tunnel

import (
	"net"
	"runtime"
)

// HasExactWrites reports whether a write to nc that reaches its deadline is known to return the number
// of bytes that were really sent. If not, nc cannot be continued after such a write, so its owner must
// write without a deadline.
//
// Windows cancels the write, and reports 0 bytes even if some were sent (golang/go#24727). Nothing is
// known about the connections of a user's Network: a TLS connection, for example, is broken afterwards.
func HasExactWrites(nc net.Conn) bool {
	if IsPortable {
		return false
	}
	switch Socket(nc).(type) {
	case *net.TCPConn:
		return runtime.GOOS != "windows"
	case interface{ Unconfirmed() int }: // of a simulated network
		return true
	}
	return false
}
