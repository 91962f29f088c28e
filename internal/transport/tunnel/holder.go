package tunnel

import (
	"net"
	"time"
)

// lateKeepAlive is longer than the time between two PINGs or FILEMQ heartbeats of a low-power node.
const lateKeepAlive = 45 * time.Second

// Holder holds the transport of a link.Conn, which has no public API for it.
type Holder struct{ transport net.Conn }

// Hold returns a Holder of nc.
func Hold(nc net.Conn) Holder { return Holder{nc} }

// Held returns the connection in h.
func Held(h *Holder) net.Conn { return h.transport }

func (h *Holder) socket() net.Conn { return Socket(h.transport) }

// DelayKeepAlives makes a link.Conn send no TCP keep-alives while the heartbeats of its protocol arrive.
func DelayKeepAlives(conn interface{ socket() net.Conn }) {
	const unchanged = -1
	if socket, ok := conn.socket().(keepAliveSetter); ok {
		config := net.KeepAliveConfig{Enable: true, Idle: lateKeepAlive, Interval: unchanged, Count: unchanged}
		_ = socket.SetKeepAliveConfig(config) // the connection works without it
	}
}
