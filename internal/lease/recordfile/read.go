// Package recordfile stores a voter's copy of a lease's record.
//
// After the line "zyre record 1", the file has frames of package appendfile, each with one record.Change. The first
// creates the copy. Zeros follow the last, so that the next is written in place, and its flush involves no metadata.
// A file that does not end with zeros has been truncated.
package recordfile

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/lease/record"
)

const (
	version   = 1
	firstLine = formats.RecordMagic + "1\n"
	// minZeros is more than can occur in a frame.
	minZeros = 16
)

// Read returns the copy in the file at path. The error matches fs.ErrNotExist if there is none, and may match
// disk.ErrDamaged or disk.ErrNewer.
func Read(path string) (*record.Copy, error) {
	c, _, err := read(path)
	return c, err
}

// A tail is the end of a file as it should be: its last frame, and the zeros.
type tail struct {
	data       []byte
	start, end int64 // where that frame is in the file
}

func read(path string) (c *record.Copy, last tail, err error) {
	if _, err := disk.PrepareStore(path); err != nil {
		return nil, last, err // Opening a named pipe would block.
	}
	data, err := disk.ReadFile(path)
	if err != nil {
		return nil, last, err
	}
	line, _, _ := bytes.Cut(data, []byte("\n"))
	if number, isRecord := bytes.CutPrefix(line, []byte(formats.RecordMagic)); isRecord {
		if found, _ := strconv.Atoi(string(number)); found > version { // Any other text is damage.
			return nil, last, disk.Newer(path, found, version)
		}
	}
	rest, isRecord := bytes.CutPrefix(data, []byte(firstLine))
	for isRecord {
		change, size := parseFrame(rest)
		if size == 0 {
			break
		}
		if c == nil {
			c = new(record.Copy)
		}
		c.Apply(&change)
		start := int64(len(data) - len(rest))
		last = tail{rest, start, start + int64(size)}
		rest = rest[size:]
	}
	// Only the last frame can be torn, and it was not confirmed. An older state must not pass for the latest.
	if c == nil || !bytes.HasSuffix(rest, make([]byte, minZeros)) || hasFrame(rest) {
		return nil, last, fmt.Errorf("%s is %w", path, disk.ErrDamaged)
	}
	clear(rest)
	return c, last, nil
}

// parseFrame returns the first change in b with the size of its frame, or a size of 0.
func parseFrame(b []byte) (change record.Change, size int) {
	if len(b) <= appendfile.FrameHeadSize || b[appendfile.FrameHeadSize]-'0' > 9 { // It saves computing a checksum.
		return change, 0
	}
	body, isIntact := appendfile.ParseFrame(b)
	change, err := record.Parse(body)
	if !isIntact || err != nil {
		return change, 0
	}
	return change, appendfile.FrameHeadSize + len(body)
}

func hasFrame(b []byte) bool {
	for i := range b {
		if _, size := parseFrame(b[i:]); size > 0 {
			return true
		}
	}
	return false
}
