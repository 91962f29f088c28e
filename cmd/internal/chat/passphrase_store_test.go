package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// blockWrites makes replacing a file fail, as on a full disk.
func blockWrites(t *testing.T, path string) {
	t.Helper()
	check.NoError(t, os.MkdirAll(filepath.Join(path+".new", "in the way"), 0o700))
}

func TestNoPassphraseIsEverLost(t *testing.T) {
	store := passphraseStore(t.TempDir())
	check.NoError(t, os.WriteFile(store.path(), []byte("by hand\r\n"), 0o600))
	for _, passphrase := range []string{"first", "second", "first"} {
		check.NoError(t, store.set(passphrase))
	}
	check.Equal(t, "list", strings.Join(check.Must(store.list()), ","), "first,second,by hand")
	for _, path := range []string{store.path(), store.listPath()} {
		if mode := check.Must(os.Stat(path)).Mode().Perm(); disk.HasModes && mode != 0o600 {
			t.Errorf("%s has mode %#o", path, mode)
		}
	}

	check.NoError(t, os.WriteFile(store.listPath(), []byte("second\nby\x00\x00"), 0o600))
	check.NoError(t, store.set("third"))
	check.Equal(t, "list after damage", strings.Join(check.Must(store.list()), ","), "third,first,second")
	check.Equal(t, "has a copy", disk.Exists(store.listPath()+disk.AsideSuffix), true)
}

func TestAFailedSaveChangesNothing(t *testing.T) {
	unused := passphraseStore(t.TempDir())
	for _, invalid := range []string{"a\x1bb", "a\nb", strings.Repeat("a", cli.MaxSecret)} {
		check.Equal(t, "an invalid passphrase is refused", unused.set(invalid) != nil, true)
	}
	blockWrites(t, unused.path())
	check.Equal(t, "the first save fails", unused.set("first") != nil, true)
	check.Equal(t, "is used", unused.isUsed(), false)

	used := passphraseStore(t.TempDir())
	longest := strings.Repeat("a", cli.MaxSecret-1)
	check.NoError(t, used.set(longest))
	blockWrites(t, used.path())
	check.Equal(t, "the second save fails", used.set("second") != nil, true)
	check.Equal(t, "current", check.Must(used.current()), longest)
}
