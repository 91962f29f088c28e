package netif

import (
	"net"
	"net/netip"
	"os"
	"strings"
)

// SourceFor returns the local address from which this host would send to addr, or the zero
// address if it has no route. It sends nothing: connecting a UDP socket only selects the route.
func SourceFor(addr netip.Addr) netip.Addr {
	const anyPort = 9
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(addr, anyPort)))
	if err != nil {
		return netip.Addr{}
	}
	defer c.Close()
	return AddrPort(c.LocalAddr()).Addr().Unmap()
}

// Unresolved returns the IPv4 neighbors that have not answered this host's ARP requests. It
// returns none on systems other than Linux.
func Unresolved() map[netip.Addr]bool {
	table, _ := os.ReadFile("/proc/net/arp") // without the table, nothing is known
	return parseUnresolved(string(table))
}

// parseUnresolved reads an ARP table. An address counts only if no interface has resolved it.
func parseUnresolved(table string) map[netip.Addr]bool {
	const addressColumn, flagsColumn = 0, 2
	unresolved := map[netip.Addr]bool{}
	for line := range strings.Lines(table) {
		columns := strings.Fields(line)
		if len(columns) <= flagsColumn {
			continue
		}
		addr, err := netip.ParseAddr(columns[addressColumn])
		if err != nil {
			continue // the heading
		}
		soFar, isListed := unresolved[addr]
		hasNoResolvedEntry := soFar || !isListed
		unresolved[addr] = columns[flagsColumn] == "0x0" && hasNoResolvedEntry
	}
	return unresolved
}
