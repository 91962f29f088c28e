package web

import (
	"crypto/x509"
	"net"
	"strings"
	"testing"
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
		{"192.0.2.7", &x509.Certificate{}, "https://192.0.2.7:8080/?token=T", "not for 192.0.2.7"},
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
