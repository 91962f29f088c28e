package budget

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func member(n byte) Owner { return OwnerOf(curve.Key{n}, netip.Addr{}) }

func TestOwnersAreKeysOrNetworks(t *testing.T) {
	at := func(key curve.Key, addr string) Owner { return OwnerOf(key, netip.MustParseAddr(addr)) }
	var none curve.Key
	for name, c := range map[string]struct {
		a, b   Owner
		isSame bool
	}{
		"one key at two addresses": {at(curve.Key{1}, "10.0.0.1"), at(curve.Key{1}, "10.0.0.2"), true},
		"two keys at one address":  {at(curve.Key{1}, "10.0.0.1"), at(curve.Key{2}, "10.0.0.1"), false},
		"two IPv4 addresses":       {at(none, "10.0.0.1"), at(none, "10.0.0.2"), false},
		"one IPv6 network":         {at(none, "2001:db8::1"), at(none, "2001:db8::2"), true},
	} {
		if got := c.a == c.b; got != c.isSame {
			t.Errorf("%s: the same owner: %t", name, got)
		}
	}
	if at(none, "10.0.0.1").HasKey(none) {
		t.Error("an address has the zero key")
	}
}

func TestQuotaLeavesRoomForOthers(t *testing.T) {
	var q Quota
	takeAll := func(owner Owner) (taken int) {
		for q.Take(owner, 20, 100) {
			taken++
		}
		return taken
	}
	for i, want := range []int{50, 25, 20, 5, 0} {
		if got := takeAll(member(byte(i + 1))); got != want {
			t.Errorf("owner %d took %d, want %d", i+1, got, want)
		}
	}
	q.Release(member(1))
	if got := takeAll(member(5)); got != 1 {
		t.Errorf("took %d after one was released", got)
	}
}

func TestPoolChoosesWhomToEvict(t *testing.T) {
	type share struct {
		owner byte
		bytes int64
	}
	for name, c := range map[string]struct {
		shares []share // the stalest first
		want   []int
	}{
		"one owner loses its stalest":         {[]share{{1, 400}, {1, 400}, {1, 400}}, []int{0}},
		"a hoarder pays before a slow sender": {[]share{{1, 600}, {3, 10}, {2, 150}, {2, 150}, {2, 150}}, []int{2}},
		"stalled keys pay before a large one": {[]share{{1, 300}, {2, 300}, {3, 300}, {4, 500}}, []int{0, 1}},
	} {
		p := NewPool(1000)
		var evicted []int
		for i, s := range c.shares {
			p.NewShare(member(s.owner), func() { evicted = append(evicted, i) }).Set(s.bytes)
		}
		if !slices.Equal(evicted, c.want) || p.Used() > p.Limit() {
			t.Errorf("%s: evicted %v, want %v; %d bytes are used", name, evicted, c.want, p.Used())
		}
	}
}

func TestAClosedShareHoldsNothing(t *testing.T) {
	p := NewPool(1000)
	s := p.NewShare(member(1), func() { t.Error("evicted") })
	s.Set(500)
	s.Close()
	s.Set(2000)
	if p.Used() != 0 {
		t.Errorf("%d bytes are used", p.Used())
	}
}
