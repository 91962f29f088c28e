package zyre

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

// releasedFile returns the path of a private copy of a sample. See testdata/README.md.
func releasedFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "v1", name))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestReleasedIdentity(t *testing.T) {
	ann, _ := curve.ParseKey("fR%XwD8:?EO9MO.FkU(hx*NBCFw72>sKM)8x7M7w")
	bob, _ := curve.ParseKey("LjMi@ebQv#F.3Yl]*]8MR$UlROQctiH>(qkMY5)=")
	bobID, _ := zre.ParseID("7FE4642CC59A4F9680B65E9F10404810")
	if id, err := LoadID(releasedFile(t, "ann.id")); err != nil || id.String() != "E902E8F742524514A9E353E318DE17E3" {
		t.Errorf("ID %s: %v", id, err)
	}
	for name, secret := range map[string]bool{"ann": false, "ann_secret": true} {
		cert, err := curve.Load(releasedFile(t, name))
		if err != nil || cert.PublicKey() != ann || cert.HasSecret() != secret || cert.Metadata("name") != "ann" {
			t.Errorf("%s has %v: %v", name, cert, err)
		}
	}
	want := []curve.Listed{{Key: ann, Name: "ann"}, {Key: bob, Name: "bob"}}
	if keys, err := curve.LoadKeys(releasedFile(t, "keyring")); err != nil || !slices.Equal(keys, want) {
		t.Errorf("the keyring has %v: %v", keys, err)
	}
	known, err := access.OpenKnownPeers(releasedFile(t, "known"))
	if err != nil {
		t.Fatal(err)
	}
	if err := known.Check(bobID, bob); err != nil {
		t.Errorf("bob is refused: %v", err)
	}
	if known.Check(bobID, ann) == nil {
		t.Error("ann may use bob's ID")
	}
}
