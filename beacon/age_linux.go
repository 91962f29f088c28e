package beacon

import (
	"net"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const timevalSize = int(unsafe.Sizeof(unix.Timeval{}))

// timestampSpace returns the size of the control message that requestTimestamps adds.
func timestampSpace() int { return unix.CmsgSpace(timevalSize) }

// requestTimestamps makes the kernel report when each datagram has arrived. If that fails, ages are unknown.
func requestTimestamps(conn *net.UDPConn) {
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_TIMESTAMP, 1) })
	}
}

// cutAge returns how long a datagram has waited in its socket, or 0 if that is unknown, and its other control
// messages. The timestamp comes first. It is from the wall clock, so a jump in either direction makes the waiting
// datagrams old.
func cutAge(oob []byte, now time.Time) (age time.Duration, rest []byte) {
	if len(oob) < unix.CmsgLen(timevalSize) {
		return 0, oob
	}
	header, data, rest, err := unix.ParseOneSocketControlMessage(oob)
	isTimestamp := header.Level == unix.SOL_SOCKET && header.Type == unix.SCM_TIMESTAMP
	if err != nil || !isTimestamp || len(data) != timevalSize {
		return 0, oob
	}
	sec, nsec := (*unix.Timeval)(unsafe.Pointer(&data[0])).Unix()
	seconds := int32(now.Unix() - sec) // a 32-bit timestamp wraps in 2038
	age = time.Duration(seconds)*time.Second + time.Duration(int64(now.Nanosecond())-nsec)
	return max(age.Abs(), 1), rest
}
