//go:build !linux || portable

package link

import (
	"net"
	"time"
)

// setRetransmit does nothing, because only Linux has the socket option.
func setRetransmit(net.Conn, time.Duration) {}

// Stranded does nothing on systems other than Linux.
func (c *Conn) Stranded(bool) {}

func followRoundTrip(int) {}

// AllowStall keeps a dialed connection open while the peer's TCP window is closed, however long that
// takes. Linux otherwise aborts it after 15 minutes. The caller must detect a dead peer itself.
// AllowStall has no effect on other systems.
func (c *Conn) AllowStall() {}
