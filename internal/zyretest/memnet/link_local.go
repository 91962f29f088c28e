package memnet

import "net/netip"

// zone is the name of the interface of every host.
const zone = "eth0"

// AddLinkLocal gives the host a link-local IPv6 address too, which Renumber does not change. Its listeners
// accept connections at both addresses. Other such hosts receive each of its broadcasts from both
// addresses, as they would receive a beacon by IPv4 broadcast and by IPv6 multicast.
func (h *Host) AddLinkLocal() {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	number := h.index + 1
	h.linkLocal = netip.AddrFrom16([16]byte{0xfe, 0x80, 14: byte(number >> 8), 15: byte(number)}).WithZone(zone)
}

// isLinkLocal reports whether addr, in any zone, is the link-local address of h.
func (h *Host) isLinkLocal(addr netip.Addr) bool {
	return h.linkLocal.IsValid() && addr.WithZone(zone) == h.linkLocal
}

// has reports whether h currently has an address.
func (h *Host) has(addr netip.Addr) bool { return addr == h.addr || h.isLinkLocal(addr) }

// sourceFor returns the address from which h sends to target. It is invalid if h has none of that family.
func (h *Host) sourceFor(target netip.Addr) netip.Addr {
	if target.Is6() {
		return h.linkLocal
	}
	return h.addr
}
