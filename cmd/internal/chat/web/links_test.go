package web

import (
	"crypto/x509"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestLinksAndWarnings(t *testing.T) {
	const plain = "Plain HTTP can be read"
	for _, c := range []struct {
		ip            string
		cert          *x509.Certificate
		link, warning string
	}{
		{"127.0.0.1", nil, "http://127.0.0.1:8080/?token=T", "For phones, use --web :8080. " + plain},
		{"192.0.2.7", nil, "http://192.0.2.7:8080/?token=T", plain},
		{"2001:db8::7", nil, "http://[2001:db8::7]:8080/?token=T", plain},
		{"192.0.2.7", &x509.Certificate{DNSNames: []string{"*.example", "chat.example"}}, "https://chat.example:8080/?token=T", ""},
		{"192.0.2.7", &x509.Certificate{}, "https://192.0.2.7:8080/?token=T", "not valid for 192.0.2.7"},
	} {
		s := &Server{address: &net.TCPAddr{IP: net.ParseIP(c.ip), Port: 8080}, cert: c.cert, token: "T"}
		warnings := strings.Join(s.Warnings(), " ")
		if s.URLs()[0] != c.link || !strings.Contains(warnings, c.warning) || (warnings == "") != (c.warning == "") {
			t.Errorf("%s: links %q, warnings %q", c.ip, s.URLs(), warnings)
		}
	}
}

func TestHostBehindProxyLearnsItsLink(t *testing.T) {
	s := &Server{address: &net.TCPAddr{IP: net.IPv6loopback, Port: 8080}, opt: Options{Hosts: []string{"chat.test"}}, token: "T"}
	warnings := strings.Join(s.Warnings(), " ")
	if !strings.Contains(warnings, " https://chat.test/?token=T ") || strings.Contains(warnings, "--web") {
		t.Errorf("warnings: %s", warnings)
	}
}

func TestLinkForAllAddressesNamesOne(t *testing.T) {
	chat, _ := startChat(t, "ann", "")
	s := &Server{chat: chat, address: &net.TCPAddr{IP: net.IPv6unspecified, Port: 8080}}
	if ip := net.ParseIP(s.linkHosts()[0]); ip == nil || ip.IsUnspecified() {
		t.Errorf("links: %q", s.URLs())
	}
}

func TestWebHostComesFirst(t *testing.T) {
	s := &Server{address: &net.TCPAddr{IP: net.ParseIP("192.0.2.7"), Port: 8080}, opt: Options{Hosts: []string{"Chat.lan", "b.lan"}}}
	check.Equal(t, "hosts", strings.Join(s.linkHosts(), " "), "chat.lan b.lan 192.0.2.7")
	s.cert = &x509.Certificate{DNSNames: []string{"a.lan", "b.lan"}}
	check.Equal(t, "with a certificate", s.linkHosts()[0], "b.lan")
}

func TestTheNameInTheAddressIsAllowed(t *testing.T) {
	s := &Server{names: check.Must(ownNames(Options{Address: "Chat.lan:80"}))}
	check.Equal(t, "that name", s.isOwnHost("chat.lan:80"), true)
	check.Equal(t, "another", s.isOwnHost("other.lan:80"), false)
}

func TestTheDefaultRouteComesFirst(t *testing.T) {
	up := func(name, prefix string) netif.Interface {
		return netif.Interface{Name: name, Flags: net.FlagUp, Addrs: []netip.Prefix{netip.MustParsePrefix(prefix)}}
	}
	down := up("eth9", "10.0.9.1/24")
	down.Flags = 0
	interfaces := []netif.Interface{
		up("lo", "127.0.0.1/8"), up("wg0", "10.0.1.1/24"), up("eth0", "10.0.2.1/24"), up("wlan0", "10.0.3.1/24"), up("eth1", "fe80::1/64"), down,
	}
	for _, c := range []struct{ endpoints, route, want string }{
		{"tcp://10.0.2.1:5 tcp://10.0.3.1:5", "10.0.3.1", "10.0.3.1 10.0.2.1"},
		{"tcp://10.0.2.1:5", "10.0.3.1", "10.0.2.1"},
		{"tcp://127.0.0.1:5", "10.0.3.1", "10.0.3.1 10.0.2.1 10.0.1.1"},
		{"", "10.0.1.1", "10.0.2.1 10.0.3.1 10.0.1.1"},
	} {
		got := reachableHosts(strings.Fields(c.endpoints), interfaces, []netip.Addr{netip.MustParseAddr(c.route)})
		check.Equal(t, c.endpoints+" via "+c.route, strings.Join(got, " "), c.want)
	}
	check.Equal(t, "no network", reachableHosts(nil, nil, nil)[0], "127.0.0.1")
}
