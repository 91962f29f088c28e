//go:build !linux

package link

import "net"

// setRetransmit does nothing: only Linux can.
func setRetransmit(net.Conn) {}

// Stranded does nothing: only Linux can.
func (c *Conn) Stranded(bool) {}

func followRoundTrip(int) {}
