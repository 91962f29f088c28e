//go:build unix

package publish

import (
	"io/fs"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/disk"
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
	check.Equal(t, "both more and fewer", before.opensIn(listing("d", 0o711)), false)
	check.Equal(t, "a new directory", before.opensIn(listing("e", 0o755)), false)
}

func TestADirectoryOfAnotherGroupOpensOnlyIfTheOldGroupLosesNothing(t *testing.T) {
	changeGroup := func(was, is fs.FileMode) bool {
		return opens(disk.Access{Mode: was, Group: 1}, disk.Access{Mode: is, Group: 2})
	}
	check.Equal(t, "700 to 750", changeGroup(0o700, 0o750), true)
	check.Equal(t, "750 to 770", changeGroup(0o750, 0o770), false)
	check.Equal(t, "755 to 700", changeGroup(0o755, 0o700), false)
}
