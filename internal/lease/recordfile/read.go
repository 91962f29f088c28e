// Package recordfile stores a voter's copy of a lease's record.
//
// The first line is "zyre record 1", and the second has the offset up to which the file is known to be flushed. Frames of
// package appendfile follow, each with one record.Change. The first creates the copy. The rest of the file is zeros, so
// that the next frame is written in place, and its flush involves no metadata.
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
	// headSize is the length of both lines.
	headSize = len(firstLine) + len("0000000000\n")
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
	flushed, end := 0, headSize
	_, err = fmt.Sscanf(string(data[:min(len(data), headSize)]), firstLine+"%d\n", &flushed)
	c = new(record.Copy)
	for err == nil && end < len(data) {
		body, isIntact := appendfile.ParseFrame(data[end:])
		change, err := record.Parse(body)
		if !isIntact || err != nil {
			break
		}
		c.Apply(&change)
		last = tail{data[end:], int64(end), int64(end + appendfile.FrameHeadSize + len(body))}
		end = int(last.end)
	}
	// A torn frame was never confirmed. After any other damage, an older state must not pass for the latest.
	if end == headSize || end < flushed {
		return nil, last, fmt.Errorf("%s is %w", path, disk.ErrDamaged)
	}
	clear(data[end:])
	return c, last, nil
}

// head returns the lines for a file that is flushed up to end.
func head(end int64) []byte { return fmt.Appendf(nil, "%s%010d\n", firstLine, end) }
