package netif

import (
	"net/netip"
	"testing"
)

func TestSourceForLoopback(t *testing.T) {
	loopback := netip.MustParseAddr("127.0.0.1")
	if got := SourceFor(loopback); got != loopback {
		t.Errorf("got %v, want %v", got, loopback)
	}
}

func TestUnresolvedNeighbors(t *testing.T) {
	got := parseUnresolved(`IP address       HW type     Flags       HW address            Mask     Device
10.9.0.2         0x1         0x0         00:00:00:00:00:00     *        wlan0
10.9.0.3         0x1         0x2         02:00:00:00:00:03     *        wlan0
10.9.0.4         0x1         0x2         02:00:00:00:00:04     *        eth0
10.9.0.4         0x1         0x0         00:00:00:00:00:00     *        wlan0
10.9.0.5
`)
	for addr, want := range map[string]bool{"10.9.0.2": true, "10.9.0.3": false, "10.9.0.4": false, "10.9.0.5": false} {
		if got[netip.MustParseAddr(addr)] != want {
			t.Errorf("%s: want %t", addr, want)
		}
	}
}
