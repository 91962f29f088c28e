package zre

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/framing"
)

var errTruncated = errors.New("truncated")

// cursor reads the fields of ZRE. After its first failure it returns zero values. Its error names the
// field, and lacks ErrMalformed, which the caller adds.
type cursor struct{ framing.Cursor }

func (c *cursor) fail(field string, err error) {
	if c.Err == nil {
		c.Fail(fmt.Errorf("%s: %w", field, err))
	}
}

// bytes reads n bytes. They alias the frame.
func (c *cursor) bytes(field string, n uint32) []byte {
	b, ok := c.Take(uint64(n))
	if !ok {
		c.fail(field, errTruncated)
	}
	return b
}

func (c *cursor) byte(field string) byte {
	if b := c.bytes(field, 1); b != nil {
		return b[0]
	}
	return 0
}

func (c *cursor) uint32(field string) uint32 {
	if b := c.bytes(field, 4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// text reads a string with a one-byte length.
func (c *cursor) text(field string) []byte { return c.bytes(field, uint32(c.byte(field))) }

// longText reads a longstr of at most limit bytes.
func (c *cursor) longText(field string, limit int) []byte {
	n := c.uint32(field)
	if int64(n) > int64(limit) {
		c.fail(field, fmt.Errorf("%d bytes, limit %d", n, limit))
		return nil
	}
	return c.bytes(field, n)
}

// count reads the number of elements that follow. Each has at least size bytes, so a count that the
// frame cannot hold is refused before anything is allocated for it.
func (c *cursor) count(field string, size, limit int) int {
	n := c.uint32(field)
	switch {
	case uint64(n)*uint64(size) > uint64(len(c.Rest)):
		c.fail(field, fmt.Errorf("count of %d does not fit in the remaining %d bytes", n, len(c.Rest)))
		return 0
	case int64(n) > int64(limit):
		c.fail(field, fmt.Errorf("%d, limit %d", n, limit))
		return 0
	}
	return int(n)
}
