package beacon

import (
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// Path is one address of one interface that sends beacons. Compare Paths with ==.
type Path struct {
	Name  string // name of the interface
	Index int    // index of the interface; the system may reuse it later
	// Prefix is the local address with the length of its subnet, such as 192.168.1.5/24
	// or fe80::5/64.
	Prefix netip.Prefix
	// Broadcast is the address that beacons are sent to. Over IPv4, it is the last
	// address of the subnet, or 255.255.255.255 for a /31 or /32. Over IPv6, it is the
	// multicast group with the interface as its zone.
	Broadcast netip.Addr
	Loopback  bool
}

// Addr returns the local address. A link-local IPv6 address has the interface as its
// zone.
func (p Path) Addr() netip.Addr { return zoned(p.Prefix.Addr(), p.Name) }

// zoned adds a zone to a link-local address.
func zoned(a netip.Addr, zone string) netip.Addr {
	if a.Is6() && a.IsLinkLocalUnicast() {
		return a.WithZone(zone)
	}
	return a
}

// limitedBroadcast is the broadcast address of the link on which a datagram is sent.
var limitedBroadcast = netip.AddrFrom4([4]byte{255, 255, 255, 255})

// loopbackNet is the network inside the host.
var loopbackNet = netip.MustParsePrefix("127.0.0.0/8")

// decision is one address of one interface, whether it is a path, and why.
// An interface without an address has one decision, with no Prefix.
type decision struct {
	Path   Path
	Served bool // the selector does not exclude it, whether or not it is a path
	Own    bool // peers may dial it: it is a path, in the subnet of a path, or named
	Chosen bool
	Why    string

	NoCarrier bool // it qualifies as a path, but its interface has no link
}

// choose accepts or rejects every address of every interface, in order. group is the IPv6 group of
// beacons. The result depends only on the arguments.
func choose(ifaces []netif.Interface, sel Selector, group netip.Addr) []decision {
	var all []decision
	for _, ifc := range ifaces {
		first := len(all)
		for _, p := range ifc.Addrs {
			d := decide(ifc, p, sel, group)
			if d.Chosen && p.Addr().Is4() {
				d = mergeAlias(d, all[first:])
			}
			all = append(all, d)
		}
		if len(all) == first {
			all = append(all, decide(ifc, netip.Prefix{}, sel, group))
		}
		onePathPerLink(all[first:])
	}
	preferCarrier(all)
	return all
}

// preferCarrier rejects the addresses without carrier if another network is available. Otherwise they
// stay in use: there is nothing to fail over to, and some drivers do not report their carrier.
func preferCarrier(all []decision) {
	isLive := func(d decision) bool { return d.Chosen && !d.Path.Loopback && !d.NoCarrier }
	hasAlternative := slices.ContainsFunc(all, isLive)
	for i := range all {
		d := &all[i]
		if !d.NoCarrier {
			continue
		}
		d.Why = netif.NoCarrier
		if hasAlternative {
			d.Chosen = false
			d.Own = false
		}
	}
}

func decide(ifc netif.Interface, p netip.Prefix, sel Selector, group netip.Addr) decision {
	d := decision{Path: newPath(ifc, p, group)}
	verdict, _ := sel.Match(ifc.Name, ifc.Index, p.Addr(), ifc.Loopback())
	isSelected := verdict == Named || verdict == ByDefault
	d.Served = p.IsValid() && isSelected
	d.Chosen, d.Why = isPath(ifc, p, sel)
	isNamedHost := verdict == Named && isHost(ifc, p)
	d.Own = d.Chosen || isNamedHost
	d.NoCarrier = d.Chosen && !ifc.Loopback() && ifc.Flags&net.FlagRunning == 0
	return d
}

// isHost reports whether p is an address at which others can reach this host.
func isHost(ifc netif.Interface, p netip.Prefix) bool {
	a := p.Addr()
	return ifc.Flags&net.FlagUp != 0 && p.IsValid() && !a.IsUnspecified() && !a.IsMulticast() && a != limitedBroadcast
}

// isPath reports whether an address can be a path, and why.
func isPath(ifc netif.Interface, p netip.Prefix, sel Selector) (bool, string) {
	loopback := ifc.Loopback()
	verdict, term := sel.Match(ifc.Name, ifc.Index, p.Addr(), loopback)
	switch verdict {
	case Excluded:
		return false, fmt.Sprintf("excluded by %q", term)
	case NotNamed:
		return false, "not among the chosen interfaces"
	}
	if problem := unusableReason(ifc, p); problem != "" {
		return false, problem
	}
	if verdict == Named {
		return true, fmt.Sprintf("named by %q", term)
	}
	if why := netif.Virtual(ifc.Name); why != "" {
		return false, fmt.Sprintf("excluded by default: %s; select it by name to use it", why)
	}
	if loopback {
		return true, "loopback, for nodes on this host"
	}
	return true, "suitable"
}

// unusableReason returns why an address can't be a path with any selector, or "".
func unusableReason(ifc netif.Interface, p netip.Prefix) string {
	a := p.Addr()
	switch {
	case ifc.Flags&net.FlagUp == 0:
		return "down"
	case ifc.BondMember:
		return "member of a bond; the bond interface has the address"
	case !p.IsValid():
		return "no address"
	case a.IsUnspecified() || a.IsMulticast() || a == limitedBroadcast || p.Bits() == 0:
		return "not a host address in a subnet"
	case a.Is6():
		if ifc.Flags&net.FlagMulticast == 0 {
			return "does not support multicast, which IPv6 beacons require"
		}
	case ifc.Loopback():
		if !loopbackNet.Contains(a) {
			return "on the loopback interface, but not in 127.0.0.0/8"
		}
	case ifc.Flags&net.FlagPointToPoint != 0:
		return "point-to-point: does not support broadcast; use static peers or gossip instead"
	case ifc.Flags&net.FlagBroadcast == 0:
		return "does not support broadcast; use static peers or gossip instead"
	}
	return ""
}

// mergeAlias rejects d if an earlier address of the interface is in the same subnet. Otherwise,
// hosts there would see one node with two addresses.
func mergeAlias(d decision, earlier []decision) decision {
	for _, e := range earlier {
		if e.Chosen && e.Path.Prefix.Masked() == d.Path.Prefix.Masked() {
			d.Chosen = false
			d.Why = fmt.Sprintf("same subnet as %s, which sends beacons for both", e.Path.Prefix.Addr())
			break
		}
	}
	return d
}

// onePathPerLink keeps one IPv6 path of an interface, because all of its IPv6 addresses
// reach the same hosts. It prefers a link-local address, which does not change with
// routers and privacy settings, and needs no route. Loopback only uses IPv6 without IPv4.
func onePathPerLink(ds []decision) {
	speaker := -1
	for i, d := range ds {
		apart := d.Path.Prefix.Addr().Is4() && !d.Path.Loopback
		isBestSoFar := speaker < 0 || pathRank(d.Path) > pathRank(ds[speaker].Path)
		if d.Chosen && !apart && isBestSoFar {
			speaker = i
		}
	}
	for i := range ds {
		d := &ds[i]
		if d.Chosen && d.Path.Prefix.Addr().Is6() && i != speaker {
			d.Chosen = false
			d.Why = fmt.Sprintf("same link as %s, which sends beacons for both", ds[speaker].Path.Prefix.Addr())
		}
	}
}

// pathRank returns the rank of a path. The one with the highest rank sends the beacons.
func pathRank(p Path) int {
	switch {
	case p.Prefix.Addr().Is4():
		return 2
	case p.Prefix.Addr().IsLinkLocalUnicast():
		return 1
	}
	return 0
}

func newPath(ifc netif.Interface, p netip.Prefix, group netip.Addr) Path {
	path := Path{Name: ifc.Name, Index: ifc.Index, Prefix: p, Loopback: ifc.Loopback()}
	if p.Addr().Is6() {
		path.Broadcast = group.WithZone(ifc.Name)
	} else {
		path.Broadcast = broadcastOf(p)
	}
	return path
}

// broadcastOf returns the last address of p's IPv4 subnet, or the limited broadcast
// address if the subnet is too small (RFC 3021 for /31). It is invalid if p is.
func broadcastOf(p netip.Prefix) netip.Addr {
	if !p.IsValid() {
		return netip.Addr{}
	}
	if p.Bits() > 30 {
		return limitedBroadcast
	}
	b := p.Addr().As4()
	for i := range b {
		host := max(0, min(8, 8*(i+1)-p.Bits())) // bits of this byte that number hosts
		b[i] |= byte(1<<host - 1)
	}
	return netip.AddrFrom4(b)
}
