package fairshare

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestOwnersAreKeysOrAddresses(t *testing.T) {
	var open curve.Key
	for name, c := range map[string]struct {
		a, b   Owner
		isSame bool
	}{
		"one key on two hosts": {OwnerAt(curve.Key{1}, "tcp://10.0.0.1:1"), OwnerAt(curve.Key{1}, "tcp://10.0.0.2:1"), true},
		"two keys on one host": {OwnerAt(curve.Key{1}, "tcp://10.0.0.1:1"), OwnerAt(curve.Key{2}, "tcp://10.0.0.1:1"), false},
		"two ports":            {OwnerAt(open, "tcp://10.0.0.1:1"), OwnerAt(open, "tcp://10.0.0.1:2"), true},
		"two hosts":            {OwnerAt(open, "tcp://10.0.0.1:1"), OwnerAt(open, "tcp://10.0.0.2:1"), false},
		"one IPv6 network":     {OwnerAt(open, "tcp://[2001:db8::1]:1"), OwnerAt(open, "tcp://[2001:db8::2]:1"), true},
		"two IPv6 networks":    {OwnerAt(open, "tcp://[2001:db8::1]:1"), OwnerAt(open, "tcp://[2001:db8:1::1]:1"), false},
		"two host names":       {OwnerAt(open, "tcp://a.example:1"), OwnerAt(open, "tcp://b.example:1"), true},
	} {
		if got := c.a == c.b; got != c.isSame {
			t.Errorf("%s: the same owner: %t", name, got)
		}
	}
}

func TestGreedyOwnersLeaveRoom(t *testing.T) {
	var l Ledger
	for i, want := range []int64{768, 192, 48, 12, 3, 1, 0} {
		owner := Owner(rune('a' + i))
		for l.Allows(owner, 1, 1024) {
			l.Add(owner, 1)
		}
		if l.Held(owner) != want {
			t.Errorf("owner %s holds %d, want %d", owner, l.Held(owner), want)
		}
	}
	if !l.IsHeavy("a") || l.IsHeavy("c") || l.IsHeavy("nobody") {
		t.Errorf("the wrong owners are heavy in %v", l.held)
	}
	l.Add("a", -768)
	if _, isListed := l.held["a"]; isListed || l.Total() != 256 {
		t.Errorf("after a release, the total is %d in %v", l.Total(), l.held)
	}
}

func TestOneItemMayFillTheLimit(t *testing.T) {
	var l Ledger
	if !l.Allows("a", 100, 100) || l.Allows("a", 101, 100) {
		t.Error("the largest item is not exactly the limit")
	}
}

func TestOnlyTheOwnerOfAKeyHasIt(t *testing.T) {
	const endpoint = "tcp://10.0.0.1:1"
	member := OwnerAt(curve.Key{1}, endpoint)
	if !member.HasKey(curve.Key{1}) {
		t.Error("a member does not have its own key")
	}
	if member.HasKey(curve.Key{2}) {
		t.Error("a member has another's key")
	}
	if OwnerAt(curve.Key{}, endpoint).HasKey(curve.Key{}) {
		t.Error("an address has the zero key")
	}
}
