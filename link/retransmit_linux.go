//go:build !portable

package link

import (
	"math"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// tcpRTOMax is TCP_RTO_MAX_MS, which Linux has since 6.15.
	tcpRTOMax = 44
	// tcpUserTimeout is TCP_USER_TIMEOUT, in milliseconds.
	tcpUserTimeout = 18

	// maxRetransmitInterval is the maximum time between two retransmissions of unacknowledged data.
	// It is the lowest value that the kernel accepts.
	maxRetransmitInterval = time.Second
	// retransmitTimeout is how long the kernel retransmits, as without these options. With
	// maxRetransmitInterval alone it would give up after fifteen attempts.
	retransmitTimeout = 15 * time.Minute

	// strandedInterval is the retransmission interval for a connection whose local address is gone.
	// Data that cannot be sent at all is retried only sixteen times, regardless of the user
	// timeout. That takes 16 s with maxRetransmitInterval, and 33 s with this interval.
	strandedInterval = 2500 * time.Millisecond
)

// setRetransmit makes the kernel deliver data within a second after a network outage. Without
// it, TCP doubles the time between attempts, and may wait half a minute after an outage of
// half a minute. Older kernels ignore the option. connecting is how long the dial took.
func setRetransmit(nc net.Conn, connecting time.Duration) {
	raw := rawConn(nc)
	if raw == nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		if syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, int(retransmitTimeout.Milliseconds())) == nil {
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpRTOMax, int(maxRetransmitInterval.Milliseconds()))
		}
		if 3*connecting > maxRetransmitInterval {
			followRoundTrip(int(fd))
		}
	})
}

// retransmitInterval returns maxRetransmitInterval, or more on a link whose acknowledgments take
// about that long, where TCP would otherwise send everything twice.
func retransmitInterval(fd int) time.Duration {
	info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return maxRetransmitInterval
	}
	return max(maxRetransmitInterval, 3*time.Duration(info.Rtt)*time.Microsecond)
}

// followRoundTrip raises the limit of setRetransmit when a link has become slow.
func followRoundTrip(fd int) {
	want := int(retransmitInterval(fd).Milliseconds())
	if have, err := syscall.GetsockoptInt(fd, syscall.IPPROTO_TCP, tcpRTOMax); err == nil && have < want {
		_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, tcpRTOMax, want) // the connection works without it
	}
}

// Stranded informs the connection that this host has lost or regained the connection's local
// address, for example because a cable was unplugged. A dialed connection then survives for half a
// minute without the address, and resumes as soon as the address returns. Stranded has an effect
// only on Linux.
func (c *Conn) Stranded(yes bool) {
	raw := rawConn(c.netConn)
	if raw == nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		gap := retransmitInterval(int(fd))
		if yes {
			gap = max(gap, strandedInterval)
		}
		if syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpRTOMax, int(gap.Milliseconds())) == nil && !yes {
			// Send pending data now, instead of after the interval.
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
		}
	})
}

// AllowStall keeps a dialed connection open while the peer's TCP window is closed, however long that
// takes. Linux otherwise aborts it after 15 minutes. The caller must detect a dead peer itself.
// AllowStall has no effect on other systems.
func (c *Conn) AllowStall() {
	raw := rawConn(c.netConn)
	if raw == nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, math.MaxInt32) // 24 days
	})
}
