package cli

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMeshIDDistinguishesMeshes(t *testing.T) {
	idOf := func(roster string, s *zyre.Security) string {
		t.Helper()
		f := MeshFlags{security: SecurityFlags{usedRoster: roster}}
		id, err := f.MeshID(s)
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	office := meshtest.NewRoster(t, "", "ann", "bob")
	club := meshtest.NewRoster(t, "", "ann")
	seen := map[string]bool{"": true} // that of an open mesh
	for i, id := range []string{
		idOf(office.Dir("ann"), &zyre.Security{}), idOf(club.Dir("ann"), &zyre.Security{}),
		idOf("", &zyre.Security{Secret: "one"}), idOf("", &zyre.Security{Secret: "two"}),
		idOf("", &zyre.Security{Allow: zyre.AllowAny}), idOf("", &zyre.Security{Known: "known"}),
		idOf("", &zyre.Security{Allow: "friends"}), idOf("", &zyre.Security{Allow: "friends", Cert: cert}),
	} {
		if seen[id] {
			t.Errorf("mesh %d has the ID of another", i)
		}
		seen[id] = true
	}
	if idOf("", nil) != "" || !seen[idOf(office.Dir("bob"), &zyre.Security{})] || !seen[idOf("", &zyre.Security{Secret: "one "})] {
		t.Error("one mesh has several IDs")
	}
}
