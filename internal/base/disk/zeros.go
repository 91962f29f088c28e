package disk

import (
	"bytes"
	"os"
)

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
