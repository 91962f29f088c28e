package zre

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
)

func TestParseEndpoint(t *testing.T) {
	for _, c := range []struct {
		text  string
		want  Endpoint
		shown string // if not text
	}{
		{"tcp://127.0.0.1:49152", Endpoint{"127.0.0.1", 49152}, ""},
		{"tcp://10.0.0.1:1", Endpoint{"10.0.0.1", 1}, ""},
		{"tcp://example.org:65535", Endpoint{"example.org", 65535}, ""},
		{"tcp://my_Host-2.LOCAL:49152", Endpoint{"my_host-2.local", 49152}, "tcp://my_host-2.local:49152"},
		{"tcp://*:49152", Endpoint{"*", 49152}, ""},
		{"tcp://[::1]:49152", Endpoint{"::1", 49152}, ""},
		{"tcp://[2001:DB8:0:0::1]:49152", Endpoint{"2001:db8::1", 49152}, "tcp://[2001:db8::1]:49152"},
		{"tcp://[::ffff:10.0.0.1]:49152", Endpoint{"10.0.0.1", 49152}, "tcp://10.0.0.1:49152"},
		{"tcp://[fe80::1%eth0]:49152", Endpoint{"fe80::1%eth0", 49152}, "tcp://[fe80::1]:49152"},
		{"tcp://[::%0]:1", Endpoint{"::", 1}, "tcp://[::]:1"},
		{"tcp://[2001:db8::1%eth0]:1", Endpoint{"2001:db8::1", 1}, "tcp://[2001:db8::1]:1"},
	} {
		got, err := ParseEndpoint(c.text)
		if err != nil || got != c.want {
			t.Errorf("%s: %+v, %v; want %+v", c.text, got, err, c.want)
		}
		if c.shown == "" {
			c.shown = c.text
		}
		if got.String() != c.shown {
			t.Errorf("%s prints as %s, want %s", c.text, got, c.shown)
		}
	}
}

func TestParseEndpointRefuses(t *testing.T) {
	for _, c := range []struct{ text, says string }{
		{"", "expected tcp://host:port"},
		{"127.0.0.1:49152", "expected tcp://host:port"},
		{"TCP://127.0.0.1:49152", `transport "TCP"`},
		{"ipc:///var/run/node", `transport "ipc"`},
		{"inproc://node", `transport "inproc"`},
		{"udp://127.0.0.1:49152", `transport "udp"`},
		{"tcp://", "no port"},
		{"tcp://127.0.0.1", "no port"},
		{"tcp://[::1]", "no port"},
		{"tcp://127.0.0.1:", "port"},
		{"tcp://127.0.0.1:0", "1 to 65535"},
		{"tcp://127.0.0.1:65536", "1 to 65535"},
		{"tcp://127.0.0.1:-1", "1 to 65535"},
		{"tcp://127.0.0.1:+1", "1 to 65535"},
		{"tcp://127.0.0.1:http", "1 to 65535"},
		{"tcp://127.0.0.1:49152/", "1 to 65535"},
		{"tcp://" + strings.Repeat("a", 255) + ":1", "limit 255"},
	} {
		got, err := ParseEndpoint(c.text)
		if !errors.Is(err, ErrEndpoint) || got != (Endpoint{}) {
			t.Errorf("%q: %+v, %v; want only ErrEndpoint", c.text, got, err)
		} else if !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q: the error does not say %q: %v", c.text, c.says, err)
		}
	}
}

func TestAnUnusableHostStillHasAPort(t *testing.T) {
	for _, host := range []string{
		"", "(null)", "[<nil>]", "<nil>", "[]", "[10.0.0.1]", "[::1", "::1]", "::1", "fe80::1%eth0",
		"10.0.0.1;10.0.0.2", "a b", "a\x00b", "[fe80::1%]", "[fe80::1%a b]", "*.local", "übung",
	} {
		got, err := ParseEndpoint("tcp://" + host + ":49152")
		if !errors.Is(err, ErrEndpoint) || got != (Endpoint{Port: 49152}) {
			t.Errorf("%q: %+v, %v; want ErrEndpoint and the port", host, got, err)
		}
	}
}

func TestAddr(t *testing.T) {
	for _, c := range []struct{ host, want string }{
		{"10.0.0.1", "10.0.0.1"},
		{"::1", "::1"},
		{"fe80::1%eth0", "fe80::1%eth0"},
		{"0.0.0.0", "0.0.0.0"},
	} {
		if got, ok := (Endpoint{c.host, 1}).Addr(); !ok || got != netip.MustParseAddr(c.want) {
			t.Errorf("%s: %v, %v; want %s", c.host, got, ok, c.want)
		}
	}
	for _, host := range []string{"", "*", "example.org", "10.0.0"} {
		if got, ok := (Endpoint{host, 1}).Addr(); ok {
			t.Errorf("%q: %v, want no address", host, got)
		}
	}
}
