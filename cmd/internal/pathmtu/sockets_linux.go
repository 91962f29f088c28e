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
	// hasSACK is TCPI_OPT_SACK, and stateOpen is TCP_CA_Open.
	hasSACK   = 2
	stateOpen = 0
	// hasSendCounters is true if readSendCounters can succeed.
	hasSendCounters = true
	// smallSegment is the data that fits into the smallest packet that a probe tries.
	smallSegment = 536
)

// tcpInfo returns the kernel's state of conn, or nil if it is closed or not a TCP socket.
func tcpInfo(conn net.Conn) (info *unix.TCPInfo) {
	tcp, ok := conn.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nil
	}
	_ = raw.Control(func(fd uintptr) { // fails only if it was closed
		if result, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			info = result
		}
	})
	return info
}

// optionsSize returns the size of the TCP options in the segments of conn.
func optionsSize(conn net.Conn) int {
	if info := tcpInfo(conn); info != nil && info.Options&hasTimestamps != 0 {
		return timestampsSize
	}
	return 0
}

// readSendCounters returns false if needless retransmissions cannot be told from losses. That takes
// selective acknowledgments, and Linux 4.19, which added Dsack_dups along with Bytes_sent.
func readSendCounters(conn net.Conn) (_ sendCounters, ok bool) {
	info := tcpInfo(conn)
	if info == nil || info.Options&hasSACK == 0 {
		return sendCounters{}, false
	}
	isOldKernel := info.Data_segs_out > 0 && info.Bytes_sent == 0
	return sendCounters{
		sent:          int(info.Data_segs_out),
		retransmitted: int(info.Total_retrans),
		duplicates:    int(info.Dsack_dups),
		inFlight:      int(info.Unacked),
		isRecovering:  info.Ca_state != stateOpen || info.Retrans > 0,
	}, !isOldKernel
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
