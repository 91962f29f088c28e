package roster

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

func TestEndpointsOfAnInvitation(t *testing.T) {
	ifc := func(name string, flags net.Flags, prefix string) netif.Interface {
		return netif.Interface{Name: name, Flags: flags, Addrs: []netip.Prefix{netip.MustParsePrefix(prefix)}}
	}
	host := []netif.Interface{
		ifc("lo", net.FlagUp, "127.0.0.1/8"), ifc("eth0", net.FlagUp, "10.1.0.1/24"), ifc("eth1", 0, "10.2.0.1/24"),
		ifc("docker0", net.FlagUp, "172.17.0.1/16"), ifc("wg0", net.FlagUp, "100.64.0.1/32"),
	}
	for _, c := range []struct{ name, inbox, excluded, announced, want string }{
		{"default", "[::]:7", "", "tcp://10.1.0.1:7 tcp://127.0.0.1:7", "tcp://10.1.0.1:7 tcp://100.64.0.1:7 tcp://127.0.0.1:7"},
		{"advertise", "[::]:7", "", "tcp://gw.example:9", "tcp://gw.example:9 tcp://10.1.0.1:7 tcp://100.64.0.1:7"},
		{"interface", "[::]:7", "100.64.0.1", "tcp://10.1.0.1:7", "tcp://10.1.0.1:7"},
		{"listen on the VPN", "100.64.0.1:7", "", "", "tcp://100.64.0.1:7"},
		{"listen on loopback", "127.0.0.1:7", "", "tcp://127.0.0.1:7", "tcp://127.0.0.1:7"},
	} {
		serves := func(addr netip.Addr) bool { return addr.String() != c.excluded }
		got := addEndpoints(strings.Fields(c.announced), netip.MustParseAddrPort(c.inbox), host, serves)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
