package filestore

import (
	"bytes"
	"errors"
	"io"
	"os"
)

// holeSize is the unit in which zeros become holes, in bytes: the block size of most file systems.
const holeSize = 4096

var zeroBlock [holeSize]byte

// writerOf returns the writer for the content of a received file.
func (s *Store) writerOf(file *os.File) io.WriterAt {
	if s.cfg.Archive {
		return sparseFile{file}
	}
	return file
}

// A sparseFile leaves holes in place of blocks of zeros. It must be open for reading too, and have one writer.
type sparseFile struct{ file *os.File }

// WriteAt implements io.WriterAt.
func (f sparseFile) WriteAt(b []byte, off int64) (done int, err error) {
	for done < len(b) {
		at := off + int64(done)
		run, isZeros := leadingRun(b[done:], at)
		if !isZeros || !f.skip(at, len(run)) {
			if n, err := f.file.WriteAt(run, at); err != nil {
				return done + n, err
			}
		}
		done += len(run)
	}
	return done, nil
}

// leadingRun returns the first blocks of b, which is at the offset off, that either all or none consist of zeros.
func leadingRun(b []byte, off int64) (run []byte, isZeros bool) {
	isZero := func(block []byte) bool { return bytes.Equal(block, zeroBlock[:len(block)]) }
	n := min(len(b), int(holeSize-off%holeSize))
	isZeros = isZero(b[:n])
	for n < len(b) {
		block := b[n:min(n+holeSize, len(b))]
		if isZero(block) != isZeros {
			break
		}
		n += len(block)
	}
	return b[:n], isZeros
}

// skip reports whether the file has n zeros at off, after extending it if necessary. A corrupt piece or an
// earlier attempt may have left other data there.
func (f sparseFile) skip(off int64, n int) bool {
	buf := readBuffers.Get().(*[256 << 10]byte)
	defer readBuffers.Put(buf)
	for end := off + int64(n); off < end; {
		got, err := f.file.ReadAt(buf[:min(int64(len(buf)), end-off)], off)
		if bytes.Count(buf[:got], zeroBlock[:1]) != got {
			return false
		}
		if err != nil {
			return errors.Is(err, io.EOF) && f.file.Truncate(end) == nil
		}
		off += int64(got)
	}
	return true
}
