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

	// maxRetransmitInterval is the longest time between two attempts to deliver what the
	// peer has not confirmed. That is the least that the kernel lets us say.
	maxRetransmitInterval = time.Second
	// retransmitTimeout is how long the kernel retransmits, as without these options. With
	// retryGap alone it would give up after fifteen attempts.
	retransmitTimeout = 15 * time.Minute

	// strandedInterval is retryGap for a connection whose own address is gone. What cannot
	// even be sent is tried sixteen times and no more, whatever retryFor is: with
	// retryGap that is over after 16 s, with this after 33.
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

// retransmitInterval returns maxRetransmitInterval, or more on a link whose confirmations take
// about as long: TCP would send everything twice there.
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

// Stranded tells the connection whether this host has lost the local address that it uses, as
// when a cable is pulled, or has it again. A dialed connection then survives half a minute
// without the address, and continues at once when it is back. It has no effect on other
// systems than Linux.
func (c *Conn) Stranded(yes bool) {
	raw := rawConn(c.nc)
	if raw == nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		gap := retransmitInterval(int(fd))
		if yes {
			gap = max(gap, strandedInterval)
		}
		if syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpRTOMax, int(gap.Milliseconds())) == nil && !yes {
			// Send what waits now, instead of after the interval.
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
		}
	})
}

// AllowStall keeps a dialed connection open while the peer's TCP window is closed, however long that
// takes. Linux otherwise aborts it after 15 minutes. The caller must detect a dead peer itself.
// AllowStall has no effect on other systems.
func (c *Conn) AllowStall() {
	raw := rawConn(c.nc)
	if raw == nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, math.MaxInt32) // 24 days
	})
}
