package leasename

import (
	"slices"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	for name, valid := range map[string]bool{
		"a": true, "Db-1_x": true, strings.Repeat("x", 64): true,
		"": false, "a.take": false, "a b": false, strings.Repeat("x", 65): false,
	} {
		if err := Check(name); (err == nil) != valid {
			t.Errorf("%q: got %v", name, err)
		}
	}
}

func TestNamesOnTheWire(t *testing.T) {
	if got := Endpoint("db", "take") + " " + Group("db"); got != "lease/db.take @lease/db" {
		t.Errorf("got %q", got)
	}
	if got := InGroups([]string{"@lease/a", "chat", "@map/b", "@lease/c.d", "@lease/e"}); !slices.Equal(got, []string{"a", "e"}) {
		t.Errorf("InGroups returns %q", got)
	}
}
