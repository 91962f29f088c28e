package zyre

import (
	"fmt"
	"net/netip"
	"testing"
)

func TestAddrsOnlyIn(t *testing.T) {
	list := func(texts ...string) (all []netip.Prefix) {
		for _, text := range texts {
			all = append(all, netip.MustParsePrefix(text))
		}
		return all
	}
	for _, tt := range []struct {
		a, b []netip.Prefix
		want string
	}{
		{nil, list("10.0.0.1/8"), "[]"},
		{list("10.0.0.1/8", "fe80::1/64"), nil, "[10.0.0.1 fe80::1]"},
		{list("10.0.0.1/8", "10.0.0.2/8"), list("10.0.0.2/24"), "[10.0.0.1]"},
		{list("::ffff:10.0.0.1/120"), list("10.0.0.1/8"), "[]"},
	} {
		if got := fmt.Sprint(addrsOnlyIn(tt.a, tt.b)); got != tt.want {
			t.Errorf("of %v, %s are not in %v: want %s", tt.a, got, tt.b, tt.want)
		}
	}
}

// If a host loses its address and gets it back, its connections continue.
func TestAddressComesBack(t *testing.T) {
	alice, bob := pair(t, loopbackConfig(t))
	own := alice.beacon.socket.Own()
	for _, now := range [][]netip.Prefix{nil, own} {
		alice.mu.Lock()
		alice.markStranded(now)
		alice.unlock()
		roundTrip(t, alice, bob)
	}
}

// Every dialed mailbox is found, whether or not its dial has ended.
func TestMailboxesAtAnAddress(t *testing.T) {
	cfg := loopbackConfig(t)
	a, b, c := startReal(t, cfg), startReal(t, cfg), startReal(t, cfg)
	awaitConnected(t, a, b, c)
	a.mu.Lock()
	defer a.mu.Unlock()
	if here := a.mailboxesAt([]netip.Addr{netip.MustParseAddr("127.0.0.1")}); len(here) != 2 {
		t.Errorf("%d mailboxes of two peers", len(here))
	}
	if elsewhere := a.mailboxesAt([]netip.Addr{netip.MustParseAddr("10.0.0.1")}); len(elsewhere) != 0 {
		t.Errorf("%d mailboxes where none is", len(elsewhere))
	}
}
