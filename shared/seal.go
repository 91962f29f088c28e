package shared

import (
	"bytes"
	"hash/crc32"
	"io"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/crcframe"
)

// markSize is how many bytes of a write identify it: the length and checksum of its first record.
const markSize = crcframe.HeadSize

// A seal shows whether another program has written to an open file.
type seal struct {
	size     int64
	modified time.Time
	summed   int64  // bytes at the beginning of the file that sum covers
	sum      uint32 // CRC-32C
	mark     []byte // the beginning of the last write
	markAt   int64
}

// Write notes bytes that this program has added to the file. It never fails.
func (s *seal) Write(data []byte) (int, error) {
	s.mark = append(s.mark[:0], data[:min(len(data), markSize)]...)
	s.markAt = s.summed
	s.summed += int64(len(data))
	s.sum = crc32.Update(s.sum, crcframe.Table, data)
	return len(data), nil
}

// renew accepts the present size and time of the file.
func (s *seal) renew(info fs.FileInfo) {
	s.size = info.Size()
	s.modified = info.ModTime()
}

// isBroken reports whether f has another content. It reads f only if nothing but its time has
// changed. A file that cannot be examined is left to the next write, which reports the error.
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
	sum := crc32.New(crcframe.Table)
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, s.summed)); err != nil {
		return false
	}
	if sum.Sum32() != s.sum {
		return true
	}
	s.renew(info)
	return false
}

// hasMark reports whether the last write is still in f. A file that is cut just before the
// next write has the right size after it, and a hole here.
func (s *seal) hasMark(f handle) bool {
	found := make([]byte, len(s.mark))
	n, _ := f.ReadAt(found, s.markAt) // After an error, bytes are missing.
	return bytes.Equal(found[:n], s.mark)
}
