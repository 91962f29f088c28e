package pathmtu

import (
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	// hasTimestamps is TCPI_OPT_TIMESTAMPS, and timestampsSize the size of that option in a segment.
	hasTimestamps  = 1
	timestampsSize = 12
	// smallSegment is the data that fits into the smallest packet that a probe tries.
	smallSegment = 536
)

// optionsSize returns the size of the TCP options in the segments of conn.
func optionsSize(conn net.Conn) (size int) {
	tcp, ok := conn.(syscall.Conn)
	if !ok {
		return 0
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return 0
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil && info.Options&hasTimestamps != 0 {
			size = timestampsSize
		}
	})
	return size
}

// backloggedSockets lists the sockets of this process. Asking the kernel covers the connections of
// all protocols without any bookkeeping on their hot paths. It only reads, so a descriptor that is
// closed or reused meanwhile does no harm.
func backloggedSockets() (list []socket, ok bool) {
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return nil, false
	}
	for _, entry := range entries {
		fd, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			continue // not a TCP socket
		}
		if backlog, err := unix.IoctlGetUint32(fd, unix.SIOCOUTQ); err != nil || backlog <= smallSegment {
			continue
		}
		local, _ := unix.Getsockname(fd) // after an error, the address is invalid and matches no peer
		remote, _ := unix.Getpeername(fd)
		list = append(list, socket{
			local: addrPort(local), remote: addrPort(remote),
			acked: info.Bytes_acked, isRetransmitting: info.Retransmits > 0 && info.Unacked > 0,
		})
	}
	return list, true
}

func addrPort(addr unix.Sockaddr) netip.AddrPort {
	switch addr := addr.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(addr.Addr), uint16(addr.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(addr.Addr), uint16(addr.Port))
	}
	return netip.AddrPort{}
}
