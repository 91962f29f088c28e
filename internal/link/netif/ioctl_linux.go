package netif

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

// maxIoctlAddrs is how many IPv4 addresses one call can list.
const maxIoctlAddrs = 1024

// ioctlScan lists the interfaces that have an address. Unlike package net, it does not use AF_NETLINK, which
// Android and hardened services forbid.
func ioctlScan() ([]Interface, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	defer func() { _ = unix.Close(fd) }()
	addrs, err := ioctlAddrs(fd)
	if err != nil {
		return nil, err
	}
	table, _ := os.ReadFile("/proc/net/if_inet6") // Android hides this file, which leaves only IPv4
	var infos []Interface
	for _, a := range append(addrs, parseInet6(string(table))...) {
		i := slices.IndexFunc(infos, func(known Interface) bool { return known.Name == a.iface })
		if i < 0 {
			info, err := ioctlInterface(fd, a.iface)
			if err != nil {
				continue // it has vanished since it was listed
			}
			i = len(infos)
			infos = append(infos, info)
		}
		infos[i].Addrs = append(infos[i].Addrs, a.prefix)
	}
	order.Sort(infos, func(a, b Interface) int { return a.Index - b.Index })
	return infos, nil
}

// ifaceAddr is an address of the interface with that name.
type ifaceAddr struct {
	iface  string
	prefix netip.Prefix
}

// ioctlAddrs lists the IPv4 addresses.
func ioctlAddrs(fd int) ([]ifaceAddr, error) {
	reqs := make([]unix.Ifreq, maxIoctlAddrs)
	conf := struct { // struct ifconf
		size int32
		reqs *unix.Ifreq
	}{int32(len(reqs) * int(unsafe.Sizeof(reqs[0]))), &reqs[0]}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), unix.SIOCGIFCONF, uintptr(unsafe.Pointer(&conf))); errno != 0 {
		return nil, fmt.Errorf("SIOCGIFCONF: %w", errno)
	}
	var addrs []ifaceAddr
	for i := range int(conf.size) / int(unsafe.Sizeof(reqs[0])) {
		req := &reqs[i]
		name, _, _ := strings.Cut(req.Name(), ":") // a further address may have a label, as eth0:1
		ip, err := req.Inet4Addr()
		if err != nil {
			continue
		}
		addr := netip.AddrFrom4([4]byte(ip))
		if err := unix.IoctlIfreq(fd, unix.SIOCGIFNETMASK, req); err != nil { // of that address, which req names
			continue
		}
		if mask, err := req.Inet4Addr(); err == nil {
			ones, _ := net.IPMask(mask).Size()
			addrs = append(addrs, ifaceAddr{name, netip.PrefixFrom(addr, ones)})
		}
	}
	return addrs, nil
}

// ioctlInterface reads all properties of an interface except its addresses.
func ioctlInterface(fd int, name string) (Interface, error) {
	info := Interface{Name: name, BondMember: isBondMember(name)}
	req, err := unix.NewIfreq(name)
	if err != nil {
		return info, err
	}
	if err := unix.IoctlIfreq(fd, unix.SIOCGIFINDEX, req); err != nil {
		return info, err
	}
	info.Index = int(req.Uint32())
	if err := unix.IoctlIfreq(fd, unix.SIOCGIFFLAGS, req); err != nil {
		return info, err
	}
	for _, f := range []struct {
		system uint16
		flag   net.Flags
	}{
		{unix.IFF_UP, net.FlagUp}, {unix.IFF_RUNNING, net.FlagRunning}, {unix.IFF_BROADCAST, net.FlagBroadcast},
		{unix.IFF_LOOPBACK, net.FlagLoopback}, {unix.IFF_POINTOPOINT, net.FlagPointToPoint}, {unix.IFF_MULTICAST, net.FlagMulticast},
	} {
		if req.Uint16()&f.system != 0 {
			info.Flags |= f.flag
		}
	}
	return info, nil
}

// parseInet6 reads /proc/net/if_inet6. A line has the address, the index of the interface,
// the length of the prefix, the scope and flags, all in hex, and the name.
func parseInet6(table string) []ifaceAddr {
	var addrs []ifaceAddr
	for line := range strings.Lines(table) {
		f := strings.Fields(line)
		if len(f) != 6 || len(f[0]) != 32 {
			continue
		}
		var groups []string
		for part := range slices.Chunk([]byte(f[0]), 4) {
			groups = append(groups, string(part))
		}
		addr, err := netip.ParseAddr(strings.Join(groups, ":"))
		ones, failed := strconv.ParseUint(f[2], 16, 8)
		if p := netip.PrefixFrom(addr, int(ones)); err == nil && failed == nil && p.IsValid() {
			addrs = append(addrs, ifaceAddr{f[5], p})
		}
	}
	return addrs
}
