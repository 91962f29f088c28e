//go:build darwin || linux

package disk

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestABatchFlushesEachDriveOnce(t *testing.T) {
	var b Batch
	dir := t.TempDir()
	for range 3 {
		file := check.Must(os.CreateTemp(dir, ""))
		check.NoError(t, b.writeToDrive(file))
		check.NoError(t, file.Close())
		if b.writeToDrive(file) == nil {
			t.Error("a closed file was flushed")
		}
	}
	check.Equal(t, "drives to flush", len(b.drives), 1)
	check.NoError(t, b.Finish())
	check.Equal(t, "drives that are left", len(b.drives), 0)
}
