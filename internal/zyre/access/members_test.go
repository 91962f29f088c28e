package access

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func wantText(t *testing.T, what string, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); text != want {
		t.Errorf("%s is %q, want %q", what, text, want)
	}
}

// memberPolicies returns a roster and a keyring in which the keys 1 and 2 are listed, and 9 is not.
func memberPolicies(t *testing.T) (roster, keyring *Policy) {
	rules, err := ParseRules("sensor call door\ngw serve lamp.on, {name}.*, oven*\n")
	if err != nil {
		t.Fatal(err)
	}
	roster = OfRoster([]Member{
		{curve.Key{1}, "s2", []string{"Sensor", "admin"}}, {curve.Key{2}, "gw", nil}, {curve.Key{3}, "S1", []string{"sensor"}},
	}, []string{"Old", "gw"}, rules)
	keyring = OfKeyring([]curve.Listed{
		{Key: curve.Key{1}}, {Key: curve.Key{1}, Name: "ann"}, {Key: curve.Key{1}, Name: "ANN"},
		{Key: curve.Key{2}, Name: "bob"}, {Key: curve.Key{2}, Name: "Ann"}, {Key: curve.Key{3}},
	})
	return roster, keyring
}

func TestKindsOfPolicy(t *testing.T) {
	roster, keyring := memberPolicies(t)
	for want, p := range map[string]*Policy{
		"roster false, rules false, names false, 0 may call": nil,
		"roster false, rules false, names false, 1 may call": OfKeyring([]curve.Listed{{Key: curve.Key{1}}}),
		"roster false, rules false, names true, 3 may call":  keyring,
		"roster true, rules false, names true, 1 may call":   policyWith(t, ""),
		"roster true, rules true, names true, 2 may call":    roster,
	} {
		const format = "roster %v, rules %v, names %v, %d may call"
		wantText(t, "the policy", fmt.Sprintf(format, p.IsRoster(), p.HasRules(), p.HasNames(), p.CountAllowed(Call, "door")), want)
	}
}

func TestNameQueries(t *testing.T) {
	roster, keyring := memberPolicies(t)
	for _, c := range []struct {
		policy            *Policy
		name              string
		reserved, current bool
		owners            string
	}{
		{nil, "gw", false, false, "[]"},
		{roster, "GW", true, true, "[gw]"}, // the name of a former member was given away again
		{roster, "old", true, false, "[]"},
		{roster, "sensor", false, false, "[]"},
		{keyring, "", false, false, "[]"},
		{keyring, "ann", true, true, "[ann]"},
		{keyring, "Ann", true, true, "[bob]"}, // the exact spelling wins, and a key keeps its first name
		{keyring, "aNN", true, true, "[ann bob]"},
	} {
		if reserved, current := c.policy.IsReserved(c.name), c.policy.IsCurrent(c.name); reserved != c.reserved || current != c.current {
			t.Errorf("%q: IsReserved is %v and IsCurrent %v", c.name, reserved, current)
		}
		wantText(t, "Owners of "+c.name, c.policy.Owners(c.name), c.owners)
	}
	if (*Policy)(nil).HasName(curve.Key{1}, "ann") || keyring.HasName(curve.Key{3}, "aNN") {
		t.Error("a key has a name that no list gives it")
	}
}

func TestRoleQueries(t *testing.T) {
	roster, keyring := memberPolicies(t)
	wantText(t, "sensors", roster.WithRole("SENSOR"), "[S1 s2]")
	wantText(t, "admins", roster.WithRole("admin"), "[s2]")
	for _, p := range []*Policy{nil, keyring, roster} {
		for _, word := range []string{"s2", "*", "ann"} {
			if p.IsRole(word) || p.HasRole(curve.Key{1}, word) || p.WithRole(word) != nil {
				t.Errorf("%q counts as a role", word)
			}
		}
		if p.HasRole(curve.Key{9}, "sensor") {
			t.Error("an unlisted key has a role")
		}
	}
}

func TestAllowsEndpoint(t *testing.T) {
	roster, _ := memberPolicies(t)
	for service, want := range map[string]bool{"lamp": true, "gw": true, "lam": false, "oven": false, "door": false} {
		if got := roster.AllowsEndpoint(curve.Key{2}, Serve, service); got != want {
			t.Errorf("%s: got %v", service, got)
		}
	}
}

func TestAllowsBelow(t *testing.T) {
	p := policyWith(t, "s1 publish a/b, {name}/*.bin\n")
	for prefix, want := range map[string]bool{"a/": true, "a/b": true, "a/bc": false, "s": true, "s1/deep/": true, "s2/": false} {
		if got := p.AllowsBelow(curve.Key{1}, Publish, prefix); got != want {
			t.Errorf("%q: got %v", prefix, got)
		}
	}
}

func TestObjectsAreNormalized(t *testing.T) {
	if !policyWith(t, "s1 publish caf\u00e9\n").Allows(curve.Key{1}, Publish, "cafe\u0301") {
		t.Error("a decomposed name does not match its rule")
	}
}

func TestMapRights(t *testing.T) {
	keeper := rightsBy(t, "s1 keep m\n", "m")
	if !keeper.Keeps() || !keeper.WritesBelow("x") {
		t.Error("keep does not allow every key")
	}
	wantText(t, "a keeper's summary", keeper.Summary(), "keep")
	wantText(t, "a reader's summary", rightsBy(t, "s1 keep other\n", "m").Summary(), "none")
	wantText(t, "the refusal", keeper.Refusal("k"), `s1 may not write "m/k": no rule of the roster allows it`)
	// Peers compare summaries, so the order of rules and repetitions must not matter.
	wantText(t, "a writer's summary", rightsBy(t, "s1 write m/b, m/a, m/b\n", "m").Summary(), rightsBy(t, "s1 write m/a, m/b\n", "m").Summary())
}

func TestAnUnlistedKeyIsShownByItsFirstDigits(t *testing.T) {
	m, listed := (*Policy)(nil).Member(curve.Key{0xab})
	wantText(t, "the member", fmt.Sprint(m, listed), "key-ab000000 false")
}
