package beacon

import (
	"net"
	"net/netip"
	"sync"
	"time"
)

// loopbackGroup is the multicast group of beacons on a loopback interface that carries no
// broadcast. Unicast would not do: it reaches only one of the processes that share the port.
// The group is of local scope (RFC 2365).
var loopbackGroup = netip.AddrFrom4([4]byte{239, 255, 56, 70})

// probeTimeout is how long probeLoopback waits for its datagram. A false negative only duplicates
// the beacons on loopback, because they are still broadcast too.
const probeTimeout = 100 * time.Millisecond

// loopbackBroadcasts reports whether loopback carries broadcasts. The interface flags are
// unreliable: Linux delivers them without IFF_BROADCAST.
var loopbackBroadcasts = sync.OnceValue(probeLoopback)

// probeLoopback broadcasts a byte to a port of its own, and reports whether it arrives.
func probeLoopback() bool {
	in, err := net.ListenUDP("udp4", nil)
	if err != nil {
		return false
	}
	defer in.Close()
	// A source address on loopback keeps the datagram inside the host.
	out, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return false
	}
	defer out.Close()
	port := in.LocalAddr().(*net.UDPAddr).AddrPort().Port()
	probe := []byte{0}
	if _, err := out.WriteToUDPAddrPort(probe, netip.AddrPortFrom(broadcastOf(loopbackNet), port)); err != nil {
		return false
	}
	if err := in.SetReadDeadline(time.Now().Add(probeTimeout)); err != nil {
		return false
	}
	_, err = in.Read(probe)
	return err == nil
}

// multicastOf returns the group, without a zone, that a path sends to. It is invalid if the
// path only broadcasts.
func multicastOf(p Path) netip.Addr {
	switch {
	case p.Broadcast.Is6():
		return p.Broadcast.WithZone("")
	case p.Loopback && !loopbackBroadcasts():
		return loopbackGroup
	}
	return netip.Addr{}
}
