package beacon

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
)

func TestSelectorMatch(t *testing.T) {
	eth0, link := netip.MustParseAddr("192.168.1.5"), netip.MustParseAddr("fe80::5")
	for _, tt := range []struct {
		selector string
		name     string
		index    int
		addr     netip.Addr
		loopback bool
		want     Verdict
		term     string
	}{
		{"", "eth0", 2, eth0, false, ByDefault, ""},
		{"  ", "eth0", 2, eth0, false, ByDefault, ""},
		{"eth0", "eth0", 2, eth0, false, Named, "eth0"},
		{"eth0", "eth00", 3, eth0, false, NotNamed, ""},
		{" wlan0 , eth0 ", "eth0", 2, eth0, false, Named, "eth0"},
		{"eth*", "eth0", 2, eth0, false, Named, "eth*"},
		{"eth[12]", "eth0", 2, eth0, false, NotNamed, ""},
		{"Area Connection* 1", "Area Connection* 1", 7, eth0, false, Named, "Area Connection* 1"},
		{"192.168.1.5", "eth0", 2, eth0, false, Named, "192.168.1.5"},
		{"192.168.1.6", "eth0", 2, eth0, false, NotNamed, ""},
		{"192.168.1.77/24", "eth0", 2, eth0, false, Named, "192.168.1.0/24"},
		{"10.0.0.0/8", "eth0", 2, eth0, false, NotNamed, ""},
		{"192.168.1.5", "eth0", 2, netip.Addr{}, false, NotNamed, ""},
		{"FE80:0::5", "eth0", 2, link, false, Named, "fe80::5"},
		{"fe80::6", "eth0", 2, link, false, NotNamed, ""},
		{"fe80::77/10", "eth0", 2, link, false, Named, "fe80::/10"},
		{"192.168.1.0/24", "eth0", 2, link, false, NotNamed, ""},
		{"::/0", "docker0", 4, link, false, Named, "::/0"},
		{"!::/0", "eth0", 2, link, false, Excluded, "!::/0"},
		{"!::/0", "eth0", 2, eth0, false, ByDefault, ""},
		{"dead::beef::eth", "dead::beef::eth", 2, eth0, false, Named, "dead::beef::eth"},
		{"2", "eth0", 2, eth0, false, Named, "2"},
		{"2", "eth0", 22, eth0, false, NotNamed, ""},
		{"*", "docker0", 4, eth0, false, Named, "*"},
		{"lo", "lo0", 1, netip.MustParseAddr("127.0.0.1"), true, Named, "lo"},
		{"lo", "lo", 1, netip.MustParseAddr("127.0.0.1"), false, NotNamed, ""},
		{"!eth0", "eth0", 2, eth0, false, Excluded, "!eth0"},
		{"!eth0", "wlan0", 3, eth0, false, ByDefault, ""},
		{"*,!192.168.0.0/16", "eth0", 2, eth0, false, Excluded, "!192.168.0.0/16"},
		{"!eth*,eth0", "eth0", 2, eth0, false, Excluded, "!eth*"},
		{"eth0,!lo", "lo", 1, netip.MustParseAddr("127.0.0.1"), true, Excluded, "!lo"},
	} {
		sel, err := ParseSelector(tt.selector)
		if err != nil {
			t.Errorf("ParseSelector(%q): %v", tt.selector, err)
			continue
		}
		got, term := sel.Match(tt.name, tt.index, tt.addr, tt.loopback)
		if got != tt.want || term != tt.term {
			t.Errorf("selector %q on %s %s: verdict %d by %q, want %d by %q",
				tt.selector, tt.name, tt.addr, got, term, tt.want, tt.term)
		}
	}
}

func TestSelectorErrorsExplainTheSyntax(t *testing.T) {
	for _, tt := range []struct{ selector, problem string }{
		{"eth0,,eth1", "empty term"},
		{"eth0,", "empty term"},
		{"!", "empty term"},
		{"!!eth0", "! twice"},
		{"!*", "excludes every interface"},
		{"192.168.1", "not an IPv4 address"},
		{"192.168.1.256", "not an IPv4 address"},
		{"192.168.1.0/33", "not a subnet"},
		{"eth0/24", "not a subnet"},
		{"fe80::1%eth0", "use the interface name instead"},
		{"fe80::%eth0/10", "not a subnet"},
		{"::ffff:10.0.0.1", "must not have the ::ffff: prefix"},
		{"::ffff:10.0.0.0/104", "must not have the ::ffff: prefix"},
		{"0", "index"},
		{"99999999999", "index"},
		{"eth[", "malformed glob"},
		{"eth\x00", "control character"},
		{"eth\xff", "invalid UTF-8"},
		{strings.Repeat("e", maxSelectorBytes+1), "over 4096 bytes"},
		{strings.Repeat("e,", maxSelectorTerms) + "e", "over 128 terms"},
	} {
		_, err := ParseSelector(tt.selector)
		if _, ok := errors.AsType[*SelectorError](err); !ok {
			t.Errorf("ParseSelector(%.20q) = %v, want a *SelectorError", tt.selector, err)
			continue
		}
		if !strings.Contains(err.Error(), tt.problem) || !strings.Contains(err.Error(), "a glob (eth*)") {
			t.Errorf("ParseSelector(%.20q): the error does not say %q and what is accepted: %v", tt.selector, tt.problem, err)
		}
		if len(err.Error()) > 700 {
			t.Errorf("ParseSelector(%.20q): an error of %d bytes", tt.selector, len(err.Error()))
		}
	}
}

func TestDefaultSelectorReadsTheEnvironment(t *testing.T) {
	t.Setenv("ZYRE_INTERFACE", "")
	t.Setenv("ZSYS_INTERFACE", "")
	if got := DefaultSelector(); got != "" {
		t.Errorf("with an empty environment: %q", got)
	}
	t.Setenv("ZSYS_INTERFACE", "eth1")
	if got := DefaultSelector(); got != "eth1" {
		t.Errorf("with ZSYS_INTERFACE alone: %q", got)
	}
	t.Setenv("ZYRE_INTERFACE", "eth2")
	if got := DefaultSelector(); got != "eth2" {
		t.Errorf("with both: %q", got)
	}
	t.Setenv("ZYRE_INTERFACE", "1.2.3/4")
	if _, err := Open(Config{Port: -1}, newEar()); err == nil || !strings.Contains(err.Error(), "ZYRE_INTERFACE") {
		t.Errorf("a mistake in the environment is not told as such: %v", err)
	}
}

func FuzzSelector(f *testing.F) {
	for _, s := range []string{"", "eth0", "eth*,!eth1", "10.0.0.1", "10.0.0.0/8,lo", "*,!docker*", "2", "!lo", "a[b-", "::1", "fe80::/10,!fe80::1", "!!"} {
		f.Add(s, "eth0", 2)
	}
	f.Fuzz(func(t *testing.T, s, name string, index int) {
		sel, err := ParseSelector(s)
		if err != nil {
			return
		}
		again, err := ParseSelector(sel.String())
		if err != nil {
			t.Fatalf("%q parses, its own text %q does not: %v", s, sel.String(), err)
		}
		if again.String() != sel.String() {
			t.Fatalf("%q: text %q became %q", s, sel.String(), again.String())
		}
		for _, addr := range []netip.Addr{{}, netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("::1")} {
			v1, t1 := sel.Match(name, index, addr, false)
			v2, t2 := again.Match(name, index, addr, false)
			if v1 != v2 || t1 != t2 {
				t.Fatalf("%q and %q disagree on %q: %d %q, %d %q", s, sel, name, v1, t1, v2, t2)
			}
		}
	})
}
