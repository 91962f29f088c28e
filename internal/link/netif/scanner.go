// Package netif lists the network interfaces of this host, even where package net cannot: on Linux systems
// that forbid AF_NETLINK.
package netif

import (
	"net"
	"net/netip"
	"slices"
)

// Interface is a network interface of this host.
type Interface struct {
	Name       string
	Index      int
	Flags      net.Flags
	BondMember bool           // member of a bond, which has the addresses that count
	Addrs      []netip.Prefix // all families, in the system's order: primary first
}

// Loopback reports whether traffic sent there stays on this host.
func (i Interface) Loopback() bool { return i.Flags&net.FlagLoopback != 0 }

// NoCarrier is the reason that reports give for the addresses of an interface that is up, but has no link.
const NoCarrier = "no carrier"

// Equal reports whether i and other are identical.
func (i Interface) Equal(other Interface) bool {
	return i.Index == other.Index && i.Name == other.Name && i.Flags == other.Flags && i.BondMember == other.BondMember &&
		slices.Equal(i.Addrs, other.Addrs)
}

// List returns the interfaces of this host and their addresses.
func List() ([]Interface, error) { return new(Scanner).Scan() }

// fullEvery is how many cheap scans may pass before a full one: the cheap one
// cannot see an address move from one interface to the next.
const fullEvery = 10

// A Scanner lists the interfaces of this host repeatedly. A full scan costs one system call per interface, so
// it first runs a cheap scan to detect changes. It is not safe for concurrent use.
type Scanner struct {
	links []net.Interface
	addrs []net.Addr
	last  []Interface
	since int // cheap scans since the last full one
}

// Scan returns the interfaces and their addresses. The slice must not be
// changed; it is the same one as before if nothing changed.
func (s *Scanner) Scan() ([]Interface, error) {
	links, err := net.Interfaces()
	if err != nil {
		return s.scanOtherwise(err)
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return s.scanOtherwise(err)
	}
	same := slices.EqualFunc(links, s.links, sameLink) && slices.EqualFunc(addrs, s.addrs, sameAddr)
	if s.since++; same && s.since < fullEvery {
		return s.last, nil
	}
	s.links = links
	s.addrs = addrs
	s.since = 0
	infos := make([]Interface, 0, len(links))
	for i := range links {
		info, err := readLink(&links[i])
		if err != nil {
			s.since = fullEvery // it may have vanished since it was listed; look again
		}
		infos = append(infos, info)
	}
	return s.keep(infos), nil
}

// scanOtherwise lists the interfaces on a host where package net is not permitted to. why is the
// error from package net.
func (s *Scanner) scanOtherwise(why error) ([]Interface, error) {
	infos, err := ioctlScan()
	if err != nil {
		return nil, why
	}
	return s.keep(infos), nil
}

// keep returns infos, or the last ones if they are the same.
func (s *Scanner) keep(infos []Interface) []Interface {
	if !slices.EqualFunc(infos, s.last, Interface.Equal) {
		s.last = infos
	}
	return s.last
}

// readLink reads one interface. With an error it has no addresses.
func readLink(l *net.Interface) (Interface, error) {
	info := Interface{Name: l.Name, Index: l.Index, Flags: l.Flags, BondMember: isBondMember(l.Name)}
	addrs, err := l.Addrs()
	if err != nil {
		return info, err
	}
	for _, a := range addrs {
		if p, ok := prefixOf(a); ok {
			info.Addrs = append(info.Addrs, p)
		}
	}
	return info, nil
}

// prefixOf converts an address from package net to a netip.Prefix.
func prefixOf(a net.Addr) (netip.Prefix, bool) {
	n, ok := a.(*net.IPNet)
	if !ok {
		return netip.Prefix{}, false
	}
	addr, ok := netip.AddrFromSlice(n.IP)
	if !ok {
		return netip.Prefix{}, false
	}
	addr = addr.Unmap()
	ones, bits := n.Mask.Size()
	if bits == 128 && addr.Is4() {
		ones -= 96
	}
	p := netip.PrefixFrom(addr, ones)
	return p, p.IsValid()
}

func sameLink(a, b net.Interface) bool {
	return a.Index == b.Index && a.Name == b.Name && a.Flags == b.Flags
}

func sameAddr(a, b net.Addr) bool {
	p, _ := prefixOf(a)
	q, _ := prefixOf(b)
	return p == q
}
