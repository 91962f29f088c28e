package access

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func rightsBy(t *testing.T, text, name string) MapRights {
	t.Helper()
	rules, err := ParseRules(text)
	if err != nil {
		t.Fatal(err)
	}
	return OfRoster([]Member{{Key: curve.Key{1}, Name: "s1"}}, nil, rules).OnMap(curve.Key{1}, name)
}

func TestRightsApplyToOneMap(t *testing.T) {
	const rules = "s1 write readings/{name}/*\ns1 keep set\n"
	for _, name := range []string{"read", "readings2", "settings"} {
		if r := rightsBy(t, rules, name); r.Keeps() || r.WritesBelow("") || r.Writes("s1/temp") {
			t.Errorf("s1 has rights on %s", name)
		}
	}
	r := rightsBy(t, rules, "readings")
	if !r.Writes("s1/temp") || r.Writes("s10/temp") || r.Writes("s2/../s1/temp") || !rightsBy(t, rules, "set").Writes("any") {
		t.Error("s1 has other keys than its rules say")
	}
}

func TestASummaryChangesOnlyWithTheRightsOnItsMap(t *testing.T) {
	const rules = "s1 write m/a, m/{name}/*\n"
	same := map[string]bool{
		"s1 write m/s1/*\n* write m/a, other\n": true,
		rules + "s1 write m/b\n":                false,
		rules + "s1 keep m\n":                   false,
		"s1 write other\n":                      false,
	}
	for other, want := range same {
		if got := rightsBy(t, rules, "m").Summary() == rightsBy(t, other, "m").Summary(); got != want {
			t.Errorf("%q has the same summary: %v", other, got)
		}
	}
}
