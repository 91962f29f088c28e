package beacon

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestArrivalFindsTheRowOfADatagram(t *testing.T) {
	sel, err := ParseSelector("10.0.0.5,172.16.0.0/12,fe80::/10,lo")
	if err != nil {
		t.Fatal(err)
	}
	var rows []*addrState
	for _, d := range choose(numbered(
		ifc("lo", loFlags, "127.0.0.1/8"),
		ifc("eth0", ethernet, "192.168.1.5/24", "10.0.0.5/24", "10.0.0.6/24", "fd00::5/64", "fe80::5/64"),
		ifc("eth1", ethernet, "10.7.0.1/16"),
		ifc("eth2", ethernet),
	), sel, allNodes) {
		rows = append(rows, &addrState{decision: d})
	}
	for _, tt := range []struct {
		what  string
		index int
		from  string
		want  string // prefix of the row, "" for none
		heard bool
	}{
		{"the chosen subnet", 2, "10.0.0.77", "10.0.0.5/24", true},
		{"a subnet not chosen on the same interface", 2, "192.168.1.77", "192.168.1.5/24", false},
		{"a host set up wrongly on a chosen interface", 2, "169.254.1.1", "10.0.0.5/24", true},
		{"an interface not chosen", 3, "10.7.0.9", "10.7.0.1/16", false},
		{"the chosen subnet on another interface", 3, "10.0.0.77", "10.7.0.1/16", false},
		{"an interface without an address", 4, "10.0.0.77", "invalid Prefix", false},
		{"an interface unknown", 5, "10.0.0.77", "", false},
		{"this host", 1, "127.0.0.1", "127.0.0.1/8", true},
		{"this host by its other address", 1, "192.168.1.5", "127.0.0.1/8", true},
		{"the link by IPv6", 2, "fe80::77%eth0", "fe80::5/64", true},
		{"the link by IPv6, from another address", 2, "2001:db8::77", "fe80::5/64", true},
		{"an IPv6 subnet not chosen", 2, "fd00::77", "fd00::5/64", false},
		{"IPv6 where there is none of ours", 3, "fe80::77%eth1", "", false},
		{"interface not told", 0, "10.0.0.77", "10.0.0.5/24", true},
		{"interface not told, subnet not chosen", 0, "10.7.0.9", "10.7.0.1/16", false},
		{"interface not told, subnet unknown", 0, "8.8.8.8", "", false},
	} {
		r := findAddr(rows, tt.index, netip.MustParseAddr(tt.from))
		got, heard := "", false
		if r != nil {
			got, heard = r.Path.Prefix.String(), r.Own
		}
		if got != tt.want || heard != tt.heard {
			t.Errorf("%s: row %q, heard %v; want %q, %v", tt.what, got, heard, tt.want, tt.heard)
		}
	}
}

// Every link has the subnet fe80::/64, so only the zone tells them apart.
func TestALinkLocalSenderKeepsItsZone(t *testing.T) {
	sel, err := ParseSelector("!eth2")
	check.NoError(t, err)
	b := &Beacon{}
	for _, d := range choose(numbered(
		ifc("wlan0", ethernet, "fe80::1/64"),
		ifc("Ethernet 2", ethernet, "fe80::2/64"),
		ifc("eth2", ethernet, "fe80::3/64"),
		ifc("eth3", ethernet, "fd00::4/64"),
	), sel, allNodes) {
		b.addrs = append(b.addrs, &addrState{decision: d})
	}
	for _, tt := range []struct {
		index int
		zone  string
		want  string // "" if the datagram is dropped
	}{
		{0, "wlan0", "wlan0"},
		{0, "Ethernet 2", "Ethernet 2"},
		{0, "2", "Ethernet 2"},
		{0, "eth2", ""},
		{0, "eth3", "eth3"},
		{0, "eth9", ""},
		{2, "its old name", "Ethernet 2"}, // package net caches the names
	} {
		from := netip.MustParseAddr("fe80::77").WithZone(tt.zone)
		p := Packet{From: netip.AddrPortFrom(from, DefaultPort), Interface: tt.index}
		got := ""
		if b.acceptDatagram(&p, time.Now()) {
			got = p.From.Addr().Zone()
		}
		if got != tt.want {
			t.Errorf("from %s on interface %d: zone %q, want %q", from, tt.index, got, tt.want)
		}
	}
}

// Datagrams from the subnet of an address without its own path count too: a C node may
// send IPv6 beacons from any of its addresses.
func TestArrivalFromTheSubnetOfASecondaryAddress(t *testing.T) {
	var rows []*addrState
	for _, d := range choose(numbered(ifc("eth0", ethernet, "fd00::5/64", "fe80::5/64")), Selector{}, allNodes) {
		rows = append(rows, &addrState{decision: d})
	}
	for _, from := range []string{"fd00::77", "fe80::77%eth0", "2001:db8::77"} {
		if r := findAddr(rows, 1, netip.MustParseAddr(from)); r == nil || !r.Own {
			t.Errorf("from %s: %+v", from, r)
		}
	}
}
