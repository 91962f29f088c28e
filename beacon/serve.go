package beacon

import (
	"net/netip"
	"strconv"
)

// Serves reports whether the Selector allows connections to local, an address of this host. The
// address does not have to send beacons. A link-local IPv6 address must include its zone.
func (b *Beacon) Serves(local netip.Addr) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return serves(b.addrs, local.Unmap())
}

// serves checks the row of the address or, if the address is newer than the last scan,
// any row of its subnet.
func serves(rows []*addrState, local netip.Addr) bool {
	near := false
	for _, r := range rows {
		if !r.onLink(local) || !r.Path.Prefix.Contains(local.WithZone("")) {
			continue
		}
		if r.Path.Prefix.Addr() == local.WithZone("") {
			return r.Served
		}
		near = near || r.Served
	}
	return near
}

// onLink reports whether an address has no zone, or that of r's interface.
func (r *addrState) onLink(a netip.Addr) bool {
	return a.Zone() == "" || a.Zone() == r.Path.Name || a.Zone() == strconv.Itoa(r.Path.Index)
}
