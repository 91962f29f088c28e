//go:build unix

package boxfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheErrorFileIsNotFollowedIfItIsALink(t *testing.T) {
	dir := t.TempDir()
	f, err := OpenWhole(t.Context(), filepath.Join(dir, "box.db"), nil)
	expect(t, err, nil)
	defer f.Close()
	target := filepath.Join(dir, "secret")
	expect(t, os.WriteFile(target, []byte("secret"), 0o600), nil)
	expect(t, os.Symlink(target, f.path+troubleSuffix), nil)
	expect(t, f.trouble(), "")

	f.report(errFull)
	content, err := os.ReadFile(target)
	expect(t, []any{string(content), err, f.trouble()}, []any{"secret", nil, errFull.Error()})
}
