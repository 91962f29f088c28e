//go:build !linux

package pathmtu

import "net"

// optionsSize returns 0, because only Linux reports the TCP options.
func optionsSize(net.Conn) int { return 0 }

// hasSendCounters is true if readSendCounters can succeed.
const hasSendCounters = false

// readSendCounters reports false, because the counters are read only on Linux.
func readSendCounters(net.Conn) (_ sendCounters, ok bool) { return sendCounters{}, false }

// backloggedSockets reports false, because only Linux lists the sockets of a process.
func backloggedSockets() (list []socket, ok bool) { return nil, false }
