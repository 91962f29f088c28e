package zre

import (
	"encoding/binary"
	"errors"
	"fmt"
)

var errTruncated = errors.New("truncated")

// cursor reads fields from the front of a frame. After its first failure it returns zero values, so
// that the caller can read a whole body and check err once.
type cursor struct {
	rest []byte
	err  error // without ErrMalformed, which the caller adds
}

func (c *cursor) fail(field string, err error) {
	if c.err == nil {
		c.err = fmt.Errorf("%s: %w", field, err)
	}
	c.rest = nil
}

// bytes reads n bytes. They alias the frame.
func (c *cursor) bytes(field string, n uint32) []byte {
	if c.err != nil || uint64(n) > uint64(len(c.rest)) {
		c.fail(field, errTruncated)
		return nil
	}
	b := c.rest[:n]
	c.rest = c.rest[n:]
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
	case uint64(n)*uint64(size) > uint64(len(c.rest)):
		c.fail(field, fmt.Errorf("count of %d does not fit in the remaining %d bytes", n, len(c.rest)))
		return 0
	case int64(n) > int64(limit):
		c.fail(field, fmt.Errorf("%d, limit %d", n, limit))
		return 0
	}
	return int(n)
}
