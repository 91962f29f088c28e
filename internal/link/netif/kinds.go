package netif

import (
	"path"
	"strings"
)

// kind describes the interfaces whose name matches glob.
type kind struct{ glob, text string }

// internalKinds lead to containers, virtual machines or nearby devices, and not to a network of
// other hosts. The first match counts.
var internalKinds = []kind{
	{"docker*", "Docker bridge"},
	{"br-" + strings.Repeat("[0-9a-f]", 12), "Docker network bridge"}, // but not br-lan of OpenWrt
	{"podman*", "Podman bridge"},
	{"cni*", "container bridge"},
	{"flannel*", "Kubernetes overlay"},
	{"cali*", "Kubernetes overlay"},
	{"cilium*", "Kubernetes overlay"},
	{"lxcbr*", "LXC bridge"},
	{"lxdbr*", "LXD bridge"},
	{"incusbr*", "Incus bridge"},
	{"veth*", "container link"},
	{"virbr*", "libvirt bridge"},
	{"vnet*", "virtual machine link"},
	{"vboxnet*", "VirtualBox host-only network"},
	{"VirtualBox Host-Only*", "VirtualBox host-only network"},
	{"vmnet*", "VMware host-only network"},
	{"VMware Network Adapter*", "VMware host-only network"},
	{"vEthernet (Default Switch)*", "Hyper-V internal network"},
	{"vEthernet (WSL*", "WSL internal network"},
	{"bridge1[0-9][0-9]", "macOS virtual machine bridge"},
	{"awdl*", "Apple peer-to-peer link"},
	{"llw*", "Apple peer-to-peer link"},
}

// vpnKinds lead to hosts outside the local network. The names are case-sensitive, and those with
// capitals are mostly from Windows.
var vpnKinds = []kind{
	{"tun*", "VPN"},
	{"tap*", "VPN"},
	{"utun*", "VPN"},
	{"wg*", "WireGuard VPN"},
	{"zt*", "ZeroTier VPN"},
	{"feth*", "ZeroTier VPN"}, // macOS
	{"ZeroTier*", "ZeroTier VPN"},
	{"[Tt]ailscale*", "Tailscale VPN"},
	{"ham[0-9]*", "Hamachi VPN"},
	{"Hamachi*", "Hamachi VPN"},
	{"nebula*", "Nebula VPN"},
	{"wt[0-9]*", "NetBird VPN"},
	{"CloudflareWARP*", "Cloudflare WARP VPN"},
	{"cscotun*", "Cisco VPN"},
	{"gpd[0-9]*", "GlobalProtect VPN"},
	{"[Nn]ord[Ll]ynx*", "VPN"},
	{"nordtun*", "VPN"},
	{"proton[0-9]*", "VPN"},
	{"vpn*", "VPN"},  // SoftEther
	{"*VPN*", "VPN"}, // OpenVPN, Radmin VPN and others
	{"ipsec*", "VPN"},
	{"ppp*", "dial-up or VPN"},
}

// IsInternal reports whether an interface with this name usually leads into this host, so that
// other hosts cannot dial its addresses.
func IsInternal(name string) bool { return describe(internalKinds, name) != "" }

// Virtual describes an internal or VPN interface, such as "Docker bridge". It returns "" for the
// name of any other interface.
func Virtual(name string) string {
	if text := describe(internalKinds, name); text != "" {
		return text
	}
	return describe(vpnKinds, name)
}

func describe(kinds []kind, name string) string {
	for _, k := range kinds {
		if ok, _ := path.Match(k.glob, name); ok {
			return k.text
		}
	}
	return ""
}
