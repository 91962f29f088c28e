//go:build !linux

package beacon

import (
	"net"
	"time"
)

// On these systems, the age of a datagram is unknown.

func timestampSpace() int { return 0 }

func requestTimestamps(*net.UDPConn) {}

func cutAge(oob []byte, _ time.Time) (age time.Duration, rest []byte) { return 0, oob }
