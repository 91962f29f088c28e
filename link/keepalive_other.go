//go:build !linux || portable

package link

import "net"

// listenConfig returns the options of a listening socket, with keep-alives.
func listenConfig() net.ListenConfig { return net.ListenConfig{KeepAliveConfig: dialedKeepAlive()} }

// dialedKeepAlive returns the keep-alive times of a connection that we dial.
func dialedKeepAlive() net.KeepAliveConfig {
	return net.KeepAliveConfig{
		Enable:   true,
		Idle:     keepAliveIdle,
		Interval: keepAliveInterval,
		Count:    keepAliveCount,
	}
}
