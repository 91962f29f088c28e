package diagnosis

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// lacksCarrier reports whether the node would use the interface, but it has no link.
func (i *InterfaceReport) lacksCarrier() bool {
	return slices.ContainsFunc(i.Addresses, func(a AddressReport) bool { return a.Why == netif.NoCarrier })
}

// checkCarriers reports the interfaces without a link that no other finding names.
func (r *Evidence) checkCarriers() {
	severity := Warning
	if r.hasPeers() {
		severity = Remark
	}
	for _, i := range r.Interfaces {
		namesIt := func(f Finding) bool { return f.Code == NoCarrier && f.Interface == i.Name }
		if i.lacksCarrier() && !slices.ContainsFunc(r.findings, namesIt) {
			r.add(severity, Finding{Code: NoCarrier, Interface: i.Name,
				Text:   fmt.Sprintf("%s has an address but no carrier, so traffic that is routed through it is lost.", i.Name),
				Advice: "If nodes are missing, " + carrierFix(i.Name)})
		}
	}
}

// deadRoute detects a route to p through an interface without a link. Linux keeps using such routes.
func (r *Evidence) deadRoute(p *Peer) (obstacle, bool) {
	for _, s := range r.subnets() {
		if s.noCarrier && s.prefix.Addr() == p.source.WithZone("") {
			return obstacle{code: NoCarrier, iface: s.iface, fix: carrierFix(s.iface),
				cause: fmt.Sprintf("this host routes %s through %s, which has no carrier", p.addr(), s.iface)}, true
		}
	}
	return obstacle{}, false
}

func carrierFix(iface string) string {
	return fmt.Sprintf("reconnect %s, or disable it so that the routes of other interfaces apply.", iface)
}
