package beacon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

func choose6Cases() []chooseCase {
	macLo := ifc("lo0", loFlags|net.FlagMulticast, "127.0.0.1/8", "::1/128", "fe80::1/64")
	dual := ifc("eth0", ethernet, "192.168.1.5/24", "2001:db8::5/64", "fd00::5/64", "fe80::5/64")
	return []chooseCase{
		{"IPv6 alone", "", []netif.Interface{ifc("eth0", ethernet, "fd00::2/64")}, []string{"+eth0 fd00::2/64 > ff02::1%eth0"}},
		{"dual stack: one voice over IPv6, that of the link", "", []netif.Interface{dual}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255",
			"-eth0 2001:db8::5/64: same link as fe80::5, which sends beacons for both",
			"-eth0 fd00::5/64: same link as fe80::5, which sends beacons for both",
			"+eth0 fe80::5/64 > ff02::1%eth0"}},
		{"the same link-local address on two links", "", []netif.Interface{
			ifc("eth0", ethernet, "fe80::5/64"), ifc("eth1", ethernet, "fe80::5/64")}, []string{
			"+eth0 fe80::5/64 > ff02::1%eth0", "+eth1 fe80::5/64 > ff02::1%eth1"}},
		{"an address by name", "fd00::5", []netif.Interface{dual}, []string{
			"-eth0 192.168.1.5/24: not among the chosen interfaces",
			"-eth0 2001:db8::5/64: not among the chosen interfaces",
			"+eth0 fd00::5/64 > ff02::1%eth0",
			"-eth0 fe80::5/64: not among the chosen interfaces"}},
		{"IPv6 left out", "!::/0", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "fe80::5/64")}, []string{
			"+eth0 192.168.1.5/24 > 192.168.1.255", `-eth0 fe80::5/64: excluded by "!::/0"`}},
		{"IPv4 left out", "!0.0.0.0/0", []netif.Interface{ifc("eth0", ethernet, "192.168.1.5/24", "fe80::5/64")}, []string{
			`-eth0 192.168.1.5/24: excluded by "!0.0.0.0/0"`, "+eth0 fe80::5/64 > ff02::1%eth0"}},
		{"loopback without multicast", "", []netif.Interface{ifc("lo", loFlags, "127.0.0.1/8", "::1/128")}, []string{
			"+lo 127.0.0.1/8 > 127.255.255.255", "-lo ::1/128: does not support multicast, which IPv6 beacons require"}},
		{"loopback with multicast", "", []netif.Interface{macLo}, []string{
			"+lo0 127.0.0.1/8 > 127.255.255.255",
			"-lo0 ::1/128: same link as 127.0.0.1, which sends beacons for both",
			"-lo0 fe80::1/64: same link as 127.0.0.1, which sends beacons for both"}},
		{"loopback over IPv6 by name", "::1", []netif.Interface{macLo}, []string{
			"-lo0 127.0.0.1/8: not among the chosen interfaces", "+lo0 ::1/128 > ff02::1%lo0",
			"-lo0 fe80::1/64: not among the chosen interfaces"}},
		{"a link of two ends", "wg0", []netif.Interface{ifc("wg0", p2pFlags, "10.9.0.2/24", "fe80::9/64")}, []string{
			"-wg0 10.9.0.2/24: point-to-point: does not support broadcast; use static peers or gossip instead",
			"+wg0 fe80::9/64 > ff02::1%wg0"}},
		{"Docker", "", []netif.Interface{ifc("docker0", ethernet, "fe80::2/64")}, []string{
			"-docker0 fe80::2/64: excluded by default: Docker bridge; select it by name to use it"}},
		{"no host's address", "", []netif.Interface{ifc("eth0", ethernet, "::/64", "ff02::7/64")}, []string{
			"-eth0 ::/64: not a host address in a subnet", "-eth0 ff02::7/64: not a host address in a subnet"}},
	}
}

func TestServesChosenAddressesWithoutBeacons(t *testing.T) {
	ifaces := numbered(
		ifc("lo", loFlags, "127.0.0.1/8", "::1/128"),
		ifc("eth0", ethernet, "192.168.1.5/24", "2001:db8::5/64", "fe80::5/64"),
		ifc("eth1", ethernet, "192.168.1.6/24", "fe80::6/64"),
		ifc("wg0", p2pFlags, "10.9.0.2/32"),
	)
	for _, tt := range []struct{ selector, served, refused string }{
		{"eth0", "192.168.1.5 2001:db8::5 fe80::5%eth0 fe80::5%2 fe80::abc%eth0 192.168.1.201", "192.168.1.6 fe80::6%eth1 fe80::5%eth1 127.0.0.1 ::1 10.9.0.2"},
		{"lo", "127.0.0.1 127.9.9.9 ::1", "192.168.1.5 fe80::5%eth0"},
		{"wg0", "10.9.0.2", "192.168.1.5 127.0.0.1"},
		{"192.168.1.5", "192.168.1.5", "192.168.1.6 fe80::5%eth0 2001:db8::5"},
		{"!eth1", "192.168.1.5 ::ffff:192.168.1.5 fe80::5%eth0 10.9.0.2 127.0.0.1", "192.168.1.6 fe80::6%eth1 203.0.113.9"},
		{"!::/0", "192.168.1.5", "fe80::5%eth0 ::1"},
	} {
		sel, err := ParseSelector(tt.selector)
		if err != nil {
			t.Fatal(err)
		}
		var rows []*addrState
		for _, d := range choose(ifaces, sel, allNodes) {
			rows = append(rows, &addrState{decision: d})
		}
		b := &Beacon{addrs: rows}
		for a := range strings.FieldsSeq(tt.served) {
			if !b.Serves(netip.MustParseAddr(a)) {
				t.Errorf("%q does not serve %s", tt.selector, a)
			}
		}
		for a := range strings.FieldsSeq(tt.refused) {
			if b.Serves(netip.MustParseAddr(a)) {
				t.Errorf("%q serves %s", tt.selector, a)
			}
		}
	}
}

func TestMulticastGroup(t *testing.T) {
	for _, bad := range []string{"10.0.0.1", "224.0.0.1", "fe80::1", "ff02::1%eth0", "::ffff:224.0.0.1"} {
		if _, err := Open(Config{Port: -1, Interface: "lo", Multicast: netip.MustParseAddr(bad)}, newEar()); !errors.Is(err, ErrMulticast) {
			t.Errorf("group %s: %v, want ErrMulticast", bad, err)
		}
		t.Setenv(multicastVariable, bad)
		if _, err := Open(Config{Port: -1, Interface: "lo"}, newEar()); !errors.Is(err, ErrMulticast) || !strings.Contains(err.Error(), multicastVariable) {
			t.Errorf("group %s in the environment: %v", bad, err)
		}
	}
	t.Setenv(multicastVariable, "ff05::5a52")
	b := openWith(t, Config{Port: -1, Interface: "lo"}, newEar())
	if b.group != netip.MustParseAddr("ff05::5a52") {
		t.Errorf("group %s", b.group)
	}
}

func TestOwnAddressesAreThoseOfChosenInterfaces(t *testing.T) {
	ifaces := numbered(
		ifc("lo", loFlags, "127.0.0.1/8", "::1/128"),
		ifc("eth0", ethernet, "192.168.1.5/24", "192.168.1.201/24", "2001:db8::5/64", "fe80::5/64"),
		ifc("docker0", ethernet, "172.17.0.1/16"),
		ifc("wg0", p2pFlags&^net.FlagMulticast, "10.9.0.2/32"),
	)
	for selector, want := range map[string]string{
		"":           "127.0.0.1/8 192.168.1.5/24 192.168.1.201/24 2001:db8::5/64 fe80::5/64",
		"!eth0":      "127.0.0.1/8",
		"lo":         "127.0.0.1/8 ::1/128",
		"wg0":        "10.9.0.2/32",
		"eth0,!::/0": "192.168.1.5/24 192.168.1.201/24",
	} {
		sel, err := ParseSelector(selector)
		if err != nil {
			t.Fatal(err)
		}
		var rows []*addrState
		for _, d := range choose(ifaces, sel, allNodes) {
			rows = append(rows, &addrState{decision: d})
		}
		if got := strings.Trim(fmt.Sprint(ownAddrs(rows)), "[]"); got != want {
			t.Errorf("%q: %s, want %s", selector, got, want)
		}
	}
}

// A new IPv6 address can't be used for a moment. That is not logged.
func TestFailuresOfANewAddressAreNotLogged(t *testing.T) {
	r := &addrState{Path: Path{Prefix: netip.MustParsePrefix("fe80::5/64")}}
	v4 := &addrState{Path: Path{Prefix: netip.MustParsePrefix("10.0.0.5/24")}}
	began := time.Unix(1000, 0)
	for _, tt := range []struct {
		after time.Duration
		err   error
		told  bool
	}{{0, errPayload, false}, {time.Second, errPayload, false}, {dadTimeout, errPayload, true}, {4 * time.Second, nil, false}, {5 * time.Second, errPayload, false}} {
		now := began.Add(tt.after)
		r.countSend(now, tt.err)
		v4.countSend(now, tt.err)
		if tt.err != nil && (r.worthLogging(now) != tt.told || !v4.worthLogging(now)) {
			t.Errorf("after %v: told %v over IPv6, %v over IPv4", tt.after, r.worthLogging(now), v4.worthLogging(now))
		}
	}
}
