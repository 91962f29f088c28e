//go:build !linux

package link

import (
	"net"
	"time"
)

// setRetransmit does nothing: only Linux can.
func setRetransmit(net.Conn, time.Duration) {}

// Stranded does nothing: only Linux can.
func (c *Conn) Stranded(bool) {}

func followRoundTrip(int) {}
