package disk

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// maxAside limits the damaged copies of one file.
const maxAside = 100

// sectorSize is the smallest unit that a disk loses.
const sectorSize = 512

// StartsWithZeros reports whether the first sector of a file contains only zeros. It returns
// false if the file is empty or cannot be read.
func StartsWithZeros(path string) bool { return isZeroSector(path, 0) }

// EndsWithZeros is like StartsWithZeros for the last sector.
func EndsWithZeros(path string) bool {
	info, err := os.Stat(path)
	return err == nil && isZeroSector(path, max(info.Size()-sectorSize, 0))
}

func isZeroSector(path string, offset int64) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close() // it was only read
	sector := make([]byte, sectorSize)
	n, _ := file.ReadAt(sector, offset) // the file may be shorter
	return n > 0 && len(bytes.TrimLeft(sector[:n], "\x00")) == 0
}

// AsideName returns the first unused name among PATH.damaged, PATH.damaged-2 and so on.
func AsideName(path string) (string, error) {
	aside := path + ".damaged"
	for n := 2; n <= maxAside+1; n++ {
		if _, err := os.Lstat(aside); errors.Is(err, fs.ErrNotExist) {
			return aside, nil
		}
		aside = fmt.Sprintf("%s.damaged-%d", path, n)
	}
	return "", fmt.Errorf("%s already has %d damaged copies next to it: remove them, and check the disk", path, maxAside)
}
