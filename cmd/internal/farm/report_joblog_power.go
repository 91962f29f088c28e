package farm

import (
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// setAsideIfZeroed renames a job log whose beginning was lost in a power cut, and reports that.
func setAsideIfZeroed(path string, notes io.Writer) error {
	if !disk.StartsWithZeros(path) {
		return nil
	}
	path, err := disk.PrepareStore(path)
	if err != nil {
		return err
	}
	aside, err := disk.SetAside(disk.OS, path)
	if err != nil {
		return err
	}
	fmt.Fprintf(notes, "zyre: the job log is damaged, as after a power cut, and was renamed to %s: all jobs will run\n", aside)
	return nil
}
