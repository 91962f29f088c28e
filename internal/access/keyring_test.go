package access

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestReloadReturnsOnlyChangedLists(t *testing.T) {
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "friends")
	list := KeyringAt(path)
	if _, err := list.Reload(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing list: %v", err)
	}
	if err := os.WriteFile(path, []byte(cert.String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	policy, err := list.Reload()
	if err != nil {
		t.Fatal(err)
	}
	if _, listed := policy.Member(cert.PublicKey()); !listed {
		t.Error("the key is not listed")
	}
	if policy, err = list.Reload(); policy != nil || err != nil {
		t.Errorf("an unchanged list: %v, %v", policy, err)
	}
}
