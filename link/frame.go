package link

import (
	"encoding/binary"
	"fmt"
)

// The flags of a frame. RFC 23, "Framing".
const (
	flagMore    = 0x01
	flagLong    = 0x02
	flagCommand = 0x04
)

const (
	shortHeader = 2
	longHeader  = 9
	maxShort    = 255 // largest body whose size fits a short header
)

// appendHeader appends the header of a frame with a body of n bytes. It
// chooses between the short and the long form.
func appendHeader(dst []byte, flags byte, n int) []byte {
	if n <= maxShort {
		return append(dst, flags, byte(n))
	}
	dst = append(dst, flags|flagLong)
	return binary.BigEndian.AppendUint64(dst, uint64(n))
}

// headerSize is the length of the header that appendHeader appends.
func headerSize(n int) int {
	if n <= maxShort {
		return shortHeader
	}
	return longHeader
}

// parseHeader reads the header at the start of b. A length of zero means that
// b ends before the header does.
func parseHeader(b []byte) (flags byte, size uint64, length int, err error) {
	if len(b) == 0 {
		return 0, 0, 0, nil
	}
	flags = b[0]
	switch {
	case flags&^(flagMore|flagLong|flagCommand) != 0:
		return 0, 0, 0, fmt.Errorf("%w: frame flags %#02x", ErrProtocol, flags)
	case flags&flagCommand != 0 && flags&flagMore != 0:
		return 0, 0, 0, fmt.Errorf("%w: command frame has the MORE flag set", ErrProtocol)
	case flags&flagLong != 0 && len(b) >= longHeader:
		return flags, binary.BigEndian.Uint64(b[1:]), longHeader, nil
	case flags&flagLong == 0 && len(b) >= shortHeader:
		return flags, uint64(b[1]), shortHeader, nil
	}
	return flags, 0, 0, nil
}
