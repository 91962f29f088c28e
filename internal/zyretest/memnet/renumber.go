package memnet

import (
	"net/netip"
	"slices"
)

// Renumber gives the host of p an address that no host has had, as a new DHCP lease does. Listeners and
// datagram sockets continue at the new address, and the host's name resolves to it. Established
// IPv4 connections and pending dials lose all their packets, without an error.
func (p *Process) Renumber() {
	h := p.host
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	i := h.net.renumbered
	h.net.renumbered++
	h.formerAddrs = append(h.formerAddrs, h.addr)
	h.addr = netip.AddrFrom4([4]byte{10, 0, byte(128 + i/250), byte(i%250 + 1)})
	for _, c := range h.conns {
		c.keepAlive()
		c.peer.keepAlive()
	}
}

// addrIn returns the IP address to which a dial of address, which resolves to h, sends its packets.
func (h *Host) addrIn(address string) netip.Addr {
	literal, _ := netip.ParseAddrPort(address) // zero for a name
	if h.isLinkLocal(literal.Addr()) {
		return h.linkLocal
	}
	if slices.Contains(h.formerAddrs, literal.Addr()) {
		return literal.Addr()
	}
	return h.addr
}
