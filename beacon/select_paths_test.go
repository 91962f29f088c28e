package beacon

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

const (
	ethernet = net.FlagUp | net.FlagBroadcast | net.FlagMulticast | net.FlagRunning
	loFlags  = net.FlagUp | net.FlagLoopback | net.FlagRunning
	p2pFlags = net.FlagUp | net.FlagPointToPoint | net.FlagMulticast | net.FlagRunning
)

// ifc makes an interface whose index is its place in a test's list.
func ifc(name string, flags net.Flags, addrs ...string) netif.Interface {
	info := netif.Interface{Name: name, Flags: flags}
	for _, a := range addrs {
		info.Addrs = append(info.Addrs, netip.MustParsePrefix(a))
	}
	return info
}

func numbered(ifaces ...netif.Interface) []netif.Interface {
	for i := range ifaces {
		ifaces[i].Index = i + 1
	}
	return ifaces
}

// outcome prints decisions as the tests below spell them: "+name prefix > to" for
// a path, "-name prefix: why" for others.
func outcome(ds []decision) string {
	var lines []string
	for _, d := range ds {
		prefix := "none"
		if d.Path.Prefix.IsValid() {
			prefix = d.Path.Prefix.String()
		}
		if d.Chosen {
			lines = append(lines, fmt.Sprintf("+%s %s > %s", d.Path.Name, prefix, d.Path.Broadcast))
		} else {
			lines = append(lines, fmt.Sprintf("-%s %s: %s", d.Path.Name, prefix, d.Why))
		}
	}
	return strings.Join(lines, "\n")
}

type chooseCase struct {
	name     string
	selector string
	ifaces   []netif.Interface
	want     []string
}

func TestChoose(t *testing.T) {
	for _, tt := range slices.Concat(chooseCases(), choose6Cases(), carrierCases()) {
		t.Run(tt.name, func(t *testing.T) {
			sel, err := ParseSelector(tt.selector)
			if err != nil {
				t.Fatal(err)
			}
			got, want := outcome(choose(numbered(tt.ifaces...), sel, allNodes)), strings.Join(tt.want, "\n")
			if got != want {
				t.Errorf("selector %q\ngot\n%s\nwant\n%s", tt.selector, got, want)
			}
		})
	}
}

func chooseCases() []chooseCase {
	lo := ifc("lo", loFlags, "127.0.0.1/8")
	eth0 := ifc("eth0", ethernet, "192.168.1.5/24")
	docker := ifc("docker0", ethernet, "172.17.0.1/16")
	slave := ifc("eth7", ethernet, "192.168.9.9/24")
	slave.BondMember = true
	return []chooseCase{
		{"nothing at all", "", nil, nil},
		{"offline host", "", []netif.Interface{lo}, []string{"+lo 127.0.0.1/8 > 127.255.255.255"}},
		{"one card", "", []netif.Interface{lo, eth0}, []string{
			"+lo 127.0.0.1/8 > 127.255.255.255", "+eth0 192.168.1.5/24 > 192.168.1.255"}},
		{"two cards", "", []netif.Interface{eth0, ifc("wlan0", ethernet, "10.1.2.3/22")}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255", "+wlan0 10.1.2.3/22 > 10.1.3.255"}},
		{"two cards in one subnet", "", []netif.Interface{eth0, ifc("wlan0", ethernet, "192.168.1.6/24")}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255", "+wlan0 192.168.1.6/24 > 192.168.1.255"}},
		{"Docker and VPN", "", []netif.Interface{docker, ifc("wg0", p2pFlags, "10.9.0.2/24"), ifc("zt7nnig", ethernet, "10.147.1.1/24")}, []string{
			"-docker0 172.17.0.1/16: excluded by default: Docker bridge; select it by name to use it",
			"-wg0 10.9.0.2/24: point-to-point: does not support broadcast; use static peers or gossip instead",
			"-zt7nnig 10.147.1.1/24: excluded by default: ZeroTier VPN; select it by name to use it"}},
		{"Docker by name", "docker0", []netif.Interface{lo, docker, eth0}, []string{
			"-lo 127.0.0.1/8: not among the chosen interfaces", "+docker0 172.17.0.1/16 > 172.17.255.255",
			"-eth0 192.168.1.5/24: not among the chosen interfaces"}},
		{"everything", "*", []netif.Interface{lo, docker, ifc("wg0", p2pFlags, "10.9.0.2/24")}, []string{
			"+lo 127.0.0.1/8 > 127.255.255.255", "+docker0 172.17.0.1/16 > 172.17.255.255",
			"-wg0 10.9.0.2/24: point-to-point: does not support broadcast; use static peers or gossip instead"}},
		{"everything but", "*,!docker*,!lo", []netif.Interface{lo, docker, eth0}, []string{
			`-lo 127.0.0.1/8: excluded by "!lo"`, `-docker0 172.17.0.1/16: excluded by "!docker*"`,
			"+eth0 192.168.1.5/24 > 192.168.1.255"}},
		{"loopback alone", "lo", []netif.Interface{lo, eth0}, []string{
			"+lo 127.0.0.1/8 > 127.255.255.255", "-eth0 192.168.1.5/24: not among the chosen interfaces"}},
		{"alias in the same subnet", "", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "192.168.1.201/24")}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255",
			"-eth0 192.168.1.201/24: same subnet as 192.168.1.5, which sends beacons for both"}},
		{"alias by address", "192.168.1.201", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "192.168.1.201/24")}, []string{
			"-eth0 192.168.1.5/24: not among the chosen interfaces", "+eth0 192.168.1.201/24 > 192.168.1.255"}},
		{"alias in another subnet", "", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "10.0.0.5/8")}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255", "+eth0 10.0.0.5/8 > 10.255.255.255"}},
		{"down", "", []netif.Interface{ifc("eth0", net.FlagBroadcast, "192.168.1.5/24")}, []string{"-eth0 192.168.1.5/24: down"}},
		{"no address", "", []netif.Interface{ifc("eth0", ethernet)}, []string{"-eth0 none: no address"}},
		{"no address and left out", "!eth0", []netif.Interface{ifc("eth0", ethernet)}, []string{`-eth0 none: excluded by "!eth0"`}},
		{"bond slave", "", []netif.Interface{slave}, []string{"-eth7 192.168.9.9/24: member of a bond; the bond interface has the address"}},
		{"bond slave by name", "eth7", []netif.Interface{slave}, []string{"-eth7 192.168.9.9/24: member of a bond; the bond interface has the address"}},
		{"no broadcast", "", []netif.Interface{ifc("ib0", net.FlagUp, "10.0.0.1/24")}, []string{
			"-ib0 10.0.0.1/24: does not support broadcast; use static peers or gossip instead"}},
		{"subnets of two and of one", "", []netif.Interface{ifc("eth0", ethernet, "10.0.0.1/30", "10.0.1.0/31", "10.0.2.7/32")}, []string{
			"+eth0 10.0.0.1/30 > 10.0.0.3", "+eth0 10.0.1.0/31 > 255.255.255.255", "+eth0 10.0.2.7/32 > 255.255.255.255"}},
		{"no host's address", "", []netif.Interface{ifc("eth0", ethernet, "0.0.0.0/8", "10.0.0.1/0", "224.0.0.5/24")}, []string{
			"-eth0 0.0.0.0/8: not a host address in a subnet", "-eth0 10.0.0.1/0: not a host address in a subnet",
			"-eth0 224.0.0.5/24: not a host address in a subnet"}},
		{"service address on loopback", "", []netif.Interface{ifc("lo", loFlags, "127.0.0.1/8", "10.96.0.10/32")}, []string{
			"+lo 127.0.0.1/8 > 127.255.255.255", "-lo 10.96.0.10/32: on the loopback interface, but not in 127.0.0.0/8"}},
		{"link-local", "", []netif.Interface{ifc("eth0", ethernet, "169.254.7.7/16")}, []string{"+eth0 169.254.7.7/16 > 169.254.255.255"}},
		{"subnet term", "10.0.0.0/8", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "10.0.0.5/24"), docker}, []string{
			"-eth0 192.168.1.5/24: not among the chosen interfaces", "+eth0 10.0.0.5/24 > 10.0.0.255",
			"-docker0 172.17.0.1/16: not among the chosen interfaces"}},
	}
}

func carrierCases() []chooseCase {
	unplugged := ifc("eth0", ethernet&^net.FlagRunning, "10.0.0.1/24")
	return []chooseCase{
		{"no carrier beside Wi-Fi", "", []netif.Interface{unplugged, ifc("wlan0", ethernet, "10.0.0.2/24")}, []string{
			"-eth0 10.0.0.1/24: no carrier", "+wlan0 10.0.0.2/24 > 10.0.0.255"}},
		{"no carrier and no alternative", "", []netif.Interface{unplugged, ifc("lo", loFlags, "127.0.0.1/8")}, []string{
			"+eth0 10.0.0.1/24 > 10.0.0.255", "+lo 127.0.0.1/8 > 127.255.255.255"}},
	}
}
