package history

import (
	"encoding/binary"
	"fmt"
)

// mapSize returns the size of the msgpack map at the beginning of b. It distinguishes a
// record that is still being written from a damaged one.
func mapSize(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, ErrCut
	}
	if c := b[0]; c&0xf0 != 0x80 && c != 0xde && c != 0xdf {
		return 0, fmt.Errorf("%w: a record begins with byte %#x: run the test again for an intact trace", ErrFormat, c)
	}
	size, left := 0, 1
	for ; left > 0; left-- {
		n, more, err := valueSize(b[size:])
		switch {
		case err != nil:
			return 0, err
		case n > maxRecord-size || more > maxRecord:
			return 0, fmt.Errorf("%w: a record exceeds %d bytes", ErrFormat, maxRecord)
		case n > len(b)-size:
			return 0, ErrCut
		}
		size += n
		left += more
	}
	return size, nil
}

// valueSize returns the size of the first value of b without the values in it, and the
// number of those.
func valueSize(b []byte) (size, inside int, err error) {
	if len(b) == 0 {
		return 0, 0, ErrCut
	}
	switch c := b[0]; {
	case c < 0x80 || c >= 0xe0, c == 0xc0, c == 0xc2, c == 0xc3: // small numbers, nil, booleans
		return 1, 0, nil
	case c < 0x90: // small map
		return 1, 2 * int(c&15), nil
	case c < 0xa0: // small array
		return 1, int(c & 15), nil
	case c < 0xc0: // short string
		return 1 + int(c&31), 0, nil
	case c == 0xc1:
		return 0, 0, fmt.Errorf("%w: byte 0xc1", ErrFormat)
	case c >= 0xca && c <= 0xd3: // floats and numbers
		return 1 + [...]int{4, 8, 1, 2, 4, 8, 1, 2, 4, 8}[c-0xca], 0, nil
	case c >= 0xd4 && c <= 0xd8: // extensions of 1 to 16 bytes
		return 2 + 1<<(c-0xd4), 0, nil
	}
	return sizedValue(b)
}

// sizedValue does the same for values with a length: binaries, extensions, strings,
// arrays and maps.
func sizedValue(b []byte) (size, inside int, err error) {
	var width, extra, each int // size of the length, size of an extension's type, values in each element
	switch c := b[0]; c {
	case 0xc4, 0xc5, 0xc6:
		width = 1 << (c - 0xc4)
	case 0xc7, 0xc8, 0xc9:
		width = 1 << (c - 0xc7)
		extra = 1
	case 0xd9, 0xda, 0xdb:
		width = 1 << (c - 0xd9)
	case 0xdc, 0xdd:
		width = 2 << (c - 0xdc)
		each = 1
	default: // 0xde, 0xdf
		width = 2 << (c - 0xde)
		each = 2
	}
	if len(b) < 1+width {
		return 0, 0, ErrCut
	}
	var long [8]byte
	copy(long[8-width:], b[1:1+width])
	n := binary.BigEndian.Uint64(long[:])
	if n > maxRecord {
		return 0, 0, fmt.Errorf("%w: invalid length %d", ErrFormat, n)
	}
	if each > 0 {
		return 1 + width, each * int(n), nil
	}
	return 1 + width + extra + int(n), 0, nil
}
