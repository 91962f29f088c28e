package lifecycle

import (
	"fmt"
	"net"
)

// FreePort returns a UDP port that is not in use now.
func FreePort() (int, error) {
	c, err := net.ListenPacket("udp4", ":0")
	if err != nil {
		return 0, fmt.Errorf("finding a free UDP port: %w", err)
	}
	defer func() { _ = c.Close() }()
	return c.LocalAddr().(*net.UDPAddr).Port, nil
}
