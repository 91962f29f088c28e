package lease

import (
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

func TestCheck(t *testing.T) {
	for name, valid := range map[string]bool{
		"a": true, "Db-1_x": true, strings.Repeat("x", 64): true,
		"": false, "a.take": false, "a b": false, strings.Repeat("x", 65): false,
	} {
		if err := naming.CheckLease(name); (err == nil) != valid {
			t.Errorf("%q: got %v", name, err)
		}
	}
}

func TestNamesOnTheWire(t *testing.T) {
	if got := voterEndpoint("db", "take") + " " + voterGroup("db"); got != "lease/db.take @lease/db" {
		t.Errorf("got %q", got)
	}
	if got := leasesOfGroups([]string{"@lease/a", "chat", "@map/b", "@lease/c.d", "@lease/e"}); !slices.Equal(got, []string{"a", "e"}) {
		t.Errorf("InGroups returns %q", got)
	}
}
