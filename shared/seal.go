package shared

import (
	"bytes"
	"hash/crc32"
	"io"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
)

// markSize is the number of bytes that identify a write: the length and checksum of its first record.
const markSize = appendfile.FrameHeadSize

// A seal detects whether another program has written to an open file.
type seal struct {
	size     int64
	modified time.Time
	summed   int64  // bytes at the beginning of the file that sum covers
	sum      uint32 // CRC-32C
	mark     []byte // the beginning of the last write
	markAt   int64
}

// Write records bytes that this program has appended to the file. It never fails.
func (s *seal) Write(data []byte) (int, error) {
	s.mark = append(s.mark[:0], data[:min(len(data), markSize)]...)
	s.markAt = s.summed
	s.summed += int64(len(data))
	s.sum = crc32.Update(s.sum, appendfile.CRCTable, data)
	return len(data), nil
}

// renew records the file's current size and modification time as expected.
func (s *seal) renew(info fs.FileInfo) {
	s.size = info.Size()
	s.modified = info.ModTime()
}

// isBroken reports whether the content of f has changed. It reads f only if the time has changed but the
// size has not. If f cannot be examined, it reports false, and the next write reports the error.
func (s *seal) isBroken(f handle) bool {
	info, err := f.Stat()
	switch {
	case err != nil:
		return false
	case info.Size() != s.size:
		return true
	case info.ModTime().Equal(s.modified):
		return false
	}
	sum := crc32.New(appendfile.CRCTable)
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, s.summed)); err != nil {
		return false
	}
	if sum.Sum32() != s.sum {
		return true
	}
	s.renew(info)
	return false
}

// hasMark reports whether the last write is still in f. If the file is truncated just before a write, it
// has the expected size afterwards, but a hole in place of the mark.
func (s *seal) hasMark(f handle) bool {
	found := make([]byte, len(s.mark))
	n, _ := f.ReadAt(found, s.markAt) // An error causes a short read, so the comparison fails.
	return bytes.Equal(found[:n], s.mark)
}
