package netif

import (
	"path"
	"slices"
	"testing"
)

func TestKindsOfInterfaces(t *testing.T) {
	internal := []string{"docker0", "br-1a2b3c4d5e6f", "veth12ab", "bridge100", "vEthernet (WSL (Hyper-V firewall))", "vEthernet (Default Switch)"}
	vpn := []string{
		"utun3", "tailscale0", "wg0", "zt7nnig", "feth1234", "ham0", "nebula1", "wt0", "CloudflareWARP", "cscotun0", "gpd0",
		"nordlynx", "nordtun", "proton0", "vpn_vpn",
		"ZeroTier One [8056c2e21c000001]", "Tailscale", "Hamachi", "NordLynx", "Radmin VPN", "OpenVPN TAP-Windows6",
	}
	ordinary := []string{"eth0", "br0", "br-lan", "br-lan.10", "br-ex", "br-cafe", "bridge0", "en0", "wlan0", "bond0", "Wi-Fi", "Ethernet 2", "hamnet", "vEthernet (External)", "lo"}
	for _, name := range slices.Concat(internal, vpn, ordinary) {
		if got := Virtual(name); (got == "") != slices.Contains(ordinary, name) {
			t.Errorf("Virtual(%q) = %q", name, got)
		}
		if got := IsInternal(name); got != slices.Contains(internal, name) {
			t.Errorf("IsInternal(%q) = %t", name, got)
		}
	}
	for _, k := range slices.Concat(internalKinds, vpnKinds) {
		if _, err := path.Match(k.glob, ""); err != nil || k.text == "" {
			t.Errorf("entry %q: text %q, error %v", k.glob, k.text, err)
		}
	}
}
