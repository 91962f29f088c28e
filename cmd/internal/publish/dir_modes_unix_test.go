//go:build unix

package publish

import (
	"io/fs"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestOnlyADirectoryThatGainsPermissionsOpens(t *testing.T) {
	dir := t.TempDir()
	listing := func(name string, mode fs.FileMode) *dirModes {
		hosttest.Chmod(t, dir, mode)
		d := new(dirModes)
		d.add(dir, name, check.Must(os.Stat(dir)), false)
		return d
	}
	before := listing("d", 0o750)
	check.Equal(t, "more permissions", before.opensIn(listing("d", 0o751)), true)
	check.Equal(t, "the same permissions", before.opensIn(listing("d", 0o750)), false)
	check.Equal(t, "fewer permissions", before.opensIn(listing("d", 0o700)), false)
	check.Equal(t, "a new directory", before.opensIn(listing("e", 0o755)), false)
}
