package photo

import (
	"errors"
	"io"
)

// errMalformed means that a file's structure is invalid, unsupported or over a limit. It is never an I/O error.
var errMalformed = errors.New("malformed or unsupported metadata")

// Limits on the work for one file.
const (
	maxReads    = 200_000  // headers and metadata blocks
	maxMetadata = 32 << 20 // bytes that are read into memory or cleared, in total
	// Metadata can be compressed or refer to itself, so a small file must get less than those limits.
	// It gets minMetadata bytes, and metadataPerByte more for each of its own.
	minMetadata     = 64 << 10
	metadataPerByte = 8
	// A search reads one block at a time. All searches together may read as much as the limit for
	// metadata, and the file searchPasses times.
	searchPasses = 4
)

// A File is a file that can be edited in place, such as an *os.File.
type File interface {
	io.ReaderAt
	io.WriterAt
}

// A budget is the work that one file may still cause.
type budget struct {
	reads    int
	bytes    int64
	searched int64
}

// newBudget returns the budget for a file of the given size.
func newBudget(size int64) *budget {
	bytes := min(minMetadata+metadataPerByte*size, maxMetadata)
	return &budget{reads: int(min(bytes/metadataPerByte, maxReads)), bytes: bytes, searched: bytes + searchPasses*size}
}

func (b *budget) spend(bytes int64) error {
	if b.reads == 0 || bytes > b.bytes {
		return errMalformed
	}
	b.reads--
	b.bytes -= bytes
	return nil
}

// A region is a range of a file. Its methods take offsets from its start, and never reach outside it.
type region struct {
	file        File
	start, size int64
	budget      *budget
}

func (r region) part(offset, size int64) (region, error) {
	if offset < 0 || size < 0 || offset > r.size || size > r.size-offset {
		return region{}, errMalformed
	}
	return region{file: r.file, start: r.start + offset, size: size, budget: r.budget}, nil
}

// from returns the rest of r after offset, which is empty if r is shorter.
func (r region) from(offset int64) region {
	offset = min(offset, r.size)
	r.start += offset
	r.size -= offset
	return r
}

// before returns the part of r before offset, which is all of it if r is shorter.
func (r region) before(offset int64) region {
	r.size = min(offset, r.size)
	return r
}

// over returns a region for data in memory that shares the budget of r.
func (r region) over(data []byte) region {
	return region{file: memory(data), size: int64(len(data)), budget: r.budget}
}

func (r region) read(offset, size int64) ([]byte, error) {
	p, err := r.part(offset, size)
	if err != nil {
		return nil, err
	}
	if err := r.budget.spend(size); err != nil {
		return nil, err
	}
	data := make([]byte, size)
	if n, err := r.file.ReadAt(data, p.start); n < len(data) {
		return nil, err
	}
	return data, nil
}

// head returns the first size bytes of r, or all of it if it is shorter.
func (r region) head(size int64) (string, error) {
	data, err := r.read(0, min(size, r.size))
	return string(data), err
}

func (r region) write(offset int64, data []byte) error {
	p, err := r.part(offset, int64(len(data)))
	if err != nil {
		return err
	}
	_, err = r.file.WriteAt(data, p.start)
	return err
}

// clear overwrites r with zeros.
func (r region) clear() error {
	if err := r.budget.spend(r.size); err != nil {
		return err
	}
	return r.write(0, make([]byte, r.size))
}

// memory is a File of a fixed size. A region checks the offsets.
type memory []byte

func (m memory) ReadAt(b []byte, offset int64) (int, error)  { return copy(b, m[offset:]), nil }
func (m memory) WriteAt(b []byte, offset int64) (int, error) { return copy(m[offset:], b), nil }

// readOnly is a File that rejects writes.
type readOnly struct{ io.ReaderAt }

func (readOnly) WriteAt([]byte, int64) (int, error) { return 0, errors.ErrUnsupported }

// A cursor reads big-endian fields. Reading past the end returns zeros and sets overrun.
type cursor struct {
	data    []byte
	overrun bool
}

func (c *cursor) number(size int) int64 {
	if size > len(c.data) {
		c.overrun = true
		return 0
	}
	var n int64
	for _, b := range c.data[:size] {
		n = n<<8 | int64(b)
	}
	c.data = c.data[size:]
	return n
}
