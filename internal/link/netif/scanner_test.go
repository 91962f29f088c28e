package netif

import (
	"net"
	"net/netip"
	"slices"
	"testing"
)

func TestScanFindsLoopback(t *testing.T) {
	var s Scanner
	ifaces, err := s.Scan()
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range ifaces {
		if i.Loopback() && len(i.Addrs) > 0 {
			return
		}
	}
	t.Errorf("no loopback interface with an address in %v", ifaces)
}

func TestScanReturnsTheSameListWhileNothingChanges(t *testing.T) {
	var s Scanner
	before, err := s.Scan()
	if err != nil {
		t.Fatal(err)
	}
	for range 2 * fullEvery {
		after, err := s.Scan()
		if err != nil {
			t.Fatal(err)
		}
		if len(before) > 0 && &after[0] != &before[0] {
			t.Fatal("a new list for the same interfaces")
		}
	}
}

func TestFullScanDetectsChangesThatTheCheapScanMisses(t *testing.T) {
	var s Scanner
	truth, err := s.Scan()
	if err != nil {
		t.Fatal(err)
	}
	s.last = []Interface{{Name: "moved away"}}
	for range fullEvery {
		got, err := s.Scan()
		if err != nil {
			t.Fatal(err)
		}
		if slices.EqualFunc(got, truth, Interface.Equal) {
			return
		}
	}
	t.Errorf("not within %d scans", fullEvery)
}

func TestPrefixOf(t *testing.T) {
	v4 := net.IPv4(10, 0, 0, 5)
	for _, tt := range []struct {
		addr net.Addr
		want string
	}{
		{&net.IPNet{IP: v4, Mask: net.CIDRMask(24, 32)}, "10.0.0.5/24"},
		{&net.IPNet{IP: v4.To4(), Mask: net.CIDRMask(24, 32)}, "10.0.0.5/24"},
		{&net.IPNet{IP: v4, Mask: net.CIDRMask(120, 128)}, "10.0.0.5/24"},
		{&net.IPNet{IP: net.ParseIP("fe80::1"), Mask: net.CIDRMask(64, 128)}, "fe80::1/64"},
		{&net.IPNet{IP: v4, Mask: net.IPMask{255, 0, 255, 0}}, "10.0.0.5/0"},
		{&net.IPNet{IP: v4, Mask: net.CIDRMask(90, 128)}, ""},
		{&net.IPNet{}, ""},
		{&net.IPAddr{IP: v4}, ""},
	} {
		p, ok := prefixOf(tt.addr)
		if ok != (tt.want != "") || (ok && p != netip.MustParsePrefix(tt.want)) {
			t.Errorf("prefixOf(%v) = %v, %v; want %q", tt.addr, p, ok, tt.want)
		}
	}
}

// BenchmarkScan scans the interfaces of the host while they don't change.
func BenchmarkScan(b *testing.B) {
	var s Scanner
	b.ReportAllocs()
	for b.Loop() {
		if _, err := s.Scan(); err != nil {
			b.Fatal(err)
		}
	}
}
