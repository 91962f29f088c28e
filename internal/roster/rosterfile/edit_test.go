package rosterfile

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNamesAndRolesShareANamespace(t *testing.T) {
	r := sample(t)
	for name, want := range map[string]string{
		"OFFICE": "belongs to the member", "ku\u0308che": "belongs to the member", "Sensor": "both a name and a role",
		"": "is empty", "a b": "contains a space", "a\u200b": "invisible", "a/b": "reserved for rules", "a*": "reserved for rules", "a,b": "reserved for rules", "#a": "reserved for rules",
		"{name}": "reserved for rules", "..": "only of dots", "\xff": "UTF-8", strings.Repeat("x", 65): "the limit is 64",
	} {
		wantError(t, r.Draft().Add(curve.Key{9}, name, nil), want)
	}
	wantError(t, r.Draft().Add(curve.Key{2}, "second", nil), "the key of")
	wantError(t, r.Draft().SetRoles("office", []string{"K\u00dcCHE"}), "both a name and a role")
	wantError(t, r.Draft().SetRoles("nobody", nil), "no member is named")
	wantError(t, r.Draft().Remove("office"), "is the owner")
	if roles := r.Members[1].Roles; !slices.Equal(roles, []string{"sensor", "lamp"}) {
		t.Errorf("after all drafts, the roles are %q", roles)
	}
}

func TestOnlyTheOwnerCanReuseARemovedName(t *testing.T) {
	r := sample(t)
	if shown := r.Policy.ShownName(curve.Key{1}, "old"); shown != "office" {
		t.Errorf("a node that claims the name is shown as %q", shown)
	}
	c := r.Draft()
	check.NoError(t, c.Add(curve.Key{9}, "old", nil))
	r, err := c.Sign(signing)
	check.NoError(t, err)
	if !r.Policy.HasName(curve.Key{9}, "old") {
		t.Error("the new member does not have the name")
	}
}

func TestAKeyThatIsAddedAgainIsNoLongerAFormerMember(t *testing.T) {
	c := sample(t).Draft()
	check.NoError(t, c.Remove("k\u00fcche"))
	check.NoError(t, c.Add(curve.Key{3}, "old", nil))
	r, err := c.Sign(signing)
	check.NoError(t, err)
	if len(r.Former) != 1 || r.Former[0].Key != (curve.Key{2}) {
		t.Errorf("former members: got %v, want only k\u00fcche", r.Former)
	}
	next, err := r.Draft().Sign(signing)
	check.NoError(t, err)
	if back, _ := next.Undoes(r); len(back) != 0 {
		t.Errorf("the next roster is reported to undo the removal of %q", back)
	}
}

func TestRulesAsEditorsSaveThem(t *testing.T) {
	const rules = "# for k\u00fcche\nk\u00fcche call x\n\nretired call y\n"
	for how, data := range asSaved(rules) {
		c := sample(t).Draft()
		if err := c.SetRules(string(data)); err != nil || c.Rules != rules {
			t.Errorf("%s: %q, %v", how, c.Rules, err)
		}
	}
	wantError(t, sample(t).Draft().SetRules("\r\nsensro call x\r\n"), `line 2: no member has the name or role "sensro"`)
}

func TestRoles(t *testing.T) {
	c := new(Content)
	check.NoError(t, c.Add(curve.Key{1}, "owner", nil))
	roles := make([]string, 33)
	for i := range roles {
		roles[i] = fmt.Sprint("r", i)
	}
	check.NoError(t, c.Add(curve.Key{2}, "lamp", roles[:32]))
	wantError(t, c.SetRoles("lamp", roles), "at most 32 roles")
	wantError(t, c.SetRoles("lamp", []string{"two words"}), "the role")

	// Adding a member again only sets its roles.
	check.NoError(t, c.Add(curve.Key{2}, "lamp", []string{"light", "Light"}))
	if len(c.Members) != 2 || !slices.Equal(c.Members[1].Roles, []string{"light"}) {
		t.Errorf("the members are %v", c.Members)
	}
	wantError(t, c.Remove("door"), "no member is named")
}

func TestBadRulesChangeNothing(t *testing.T) {
	c := &Content{Rules: "* publish *\n"}
	wantError(t, c.SetRules(strings.Repeat("\n", 2*MaxSize+1)), "exceed the maximum size of a roster")
	if err := c.SetRules("* juggle *"); err == nil || c.Rules != "* publish *\n" {
		t.Errorf("got %v, and the rules %q", err, c.Rules)
	}
	check.NoError(t, c.SetRules(strings.Repeat("\n", 2*MaxSize)))
}

func TestTheHigherHashWinsBetweenEqualSerials(t *testing.T) {
	low := &Roster{Serial: 2, Hash: [32]byte{1}}
	high := &Roster{Serial: 2, Hash: [32]byte{2}}
	older := &Roster{Serial: 1, Hash: [32]byte{3}}
	if !high.Supersedes(low) || low.Supersedes(high) || low.Supersedes(low) || older.Supersedes(low) {
		t.Error("want an order by serial, then by hash")
	}
}
