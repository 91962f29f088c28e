package wire

import (
	"encoding/binary"

	"github.com/zyremesh/go-zyre/internal/base/framing"
)

// cursor reads the fields of FILEMQ. After an error, all fields are zero.
type cursor struct{ framing.Cursor }

// bytes returns the next n bytes, without a copy.
func (c *cursor) bytes(n uint64) []byte {
	b, ok := c.Take(n)
	if !ok {
		c.Fail(errTruncated)
	}
	return b
}

func (c *cursor) u8() byte {
	if b := c.bytes(1); b != nil {
		return b[0]
	}
	return 0
}

func (c *cursor) u16() uint16 {
	if b := c.bytes(2); b != nil {
		return binary.BigEndian.Uint16(b)
	}
	return 0
}

func (c *cursor) u32() uint32 {
	if b := c.bytes(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

func (c *cursor) u64() uint64 {
	if b := c.bytes(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// short reads a string.
func (c *cursor) short() []byte { return c.bytes(uint64(c.u8())) }

// long reads a longstr or a chunk of up to limit bytes.
func (c *cursor) long(limit int) []byte {
	n := c.u32()
	if uint64(n) > uint64(limit) {
		c.Fail(errLong)
		return nil
	}
	return c.bytes(uint64(n))
}

// hash reads and checks a hash, without a copy.
func (c *cursor) hash() Hash {
	count := c.u32()
	rest := c.Rest
	for range count {
		c.short()
		c.long(len(rest))
		if c.Err != nil {
			return Hash{}
		}
	}
	n := len(rest) - len(c.Rest)
	return Hash{count: count, pairs: rest[:n:n]}
}
