package secrets

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestATreeWithholdsSecretsAndTheFilesBelowThem(t *testing.T) {
	top := t.TempDir()
	t.Chdir(top)
	writeAll(t, "pass", "notes", "mesh/roster", "mesh/key_secret", "mesh/old/notes", "later/key_secret", "later/notes")
	synctest.Test(t, func(t *testing.T) {
		tree := NewTree(InUse("pass"), top)
		withholds := func(name string) bool { return tree.Withholds(filepath.Join(top, filepath.FromSlash(name))) }
		for name, want := range map[string]bool{"pass": true, "mesh/old/notes": true, "notes": false, "later/notes": false, "missing": false} {
			check.Equal(t, name, withholds(name), want)
		}

		check.NoError(t, os.Link("mesh/roster", "later/roster"))
		time.Sleep(dirVerdictTime + time.Millisecond) //nolint:forbidigo // virtual time
		check.Equal(t, "a file in a directory that has become a roster", withholds("later/notes"), true)
	})
}
