package wire

import (
	"encoding/binary"
	"strconv"
)

const (
	signature = 0xAAA3
	headBytes = 3
	maxString = 255 // the maximum of a length field with one byte
)

// MaxPath is the maximum length of a path or filename, in bytes. It allows for a subscription path
// followed by the longest file system path.
const MaxPath = 8192

// Append appends the frame of m. It panics if Kind is invalid or a field exceeds the limits of Msg,
// because that is a bug in the caller.
func (m *Msg) Append(dst []byte) []byte {
	dst = m.AppendHead(dst)
	if m.Kind == CHEEZBURGER {
		dst = append(dst, m.Chunk...)
	}
	return dst
}

// AppendHead appends the frame of m without the bytes of Chunk. A sender can then read the file
// data directly after it, which avoids a copy.
func (m *Msg) AppendHead(dst []byte) []byte {
	dst = append(dst, signature>>8, signature&0xff, byte(m.Kind))
	switch m.Kind {
	case OHAI:
		dst = appendShort(dst, m.Protocol)
		return binary.BigEndian.AppendUint16(dst, m.Version)
	case ICANHAZ:
		dst = appendPath(dst, m.Path)
		return m.Cache.append(m.Options.append(dst))
	case NOM:
		dst = binary.BigEndian.AppendUint64(dst, m.Credit)
		return binary.BigEndian.AppendUint64(dst, m.Sequence)
	case CHEEZBURGER:
		dst = binary.BigEndian.AppendUint64(dst, m.Sequence)
		dst = appendPath(append(dst, byte(m.Op)), m.Name)
		dst = binary.BigEndian.AppendUint64(dst, m.Offset)
		dst = m.Headers.append(append(dst, bit(m.EOF)))
		return binary.BigEndian.AppendUint32(dst, uint32(len(m.Chunk)))
	case SRSLY, RTFM:
		return appendShort(dst, m.Reason)
	case OHAIOK, ICANHAZOK, HUGZ, HUGZOK, KTHXBAI:
		return dst
	}
	panic("invariant: wire: " + m.Kind.String() + " reached Append")
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}

func appendShort(dst []byte, s string) []byte {
	if len(s) > maxString {
		panic("invariant: wire: a string of " + strconv.Itoa(len(s)) + " bytes reached Append")
	}
	return append(append(dst, byte(len(s))), s...)
}

func appendPath(dst []byte, s string) []byte {
	if len(s) > MaxPath {
		panic("invariant: wire: a path of " + strconv.Itoa(len(s)) + " bytes reached Append")
	}
	return appendLong(dst, s)
}

func appendLong(dst []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint32(dst, uint32(len(s))), s...)
}

// Size returns the number of bytes that Append adds.
func (m *Msg) Size() int {
	switch m.Kind {
	case OHAI:
		return headBytes + 1 + len(m.Protocol) + 2
	case ICANHAZ:
		return headBytes + 4 + len(m.Path) + m.Options.Size() + m.Cache.Size()
	case NOM:
		return headBytes + 16
	case CHEEZBURGER:
		return headBytes + 8 + 1 + 4 + len(m.Name) + 8 + 1 + m.Headers.Size() + 4 + len(m.Chunk)
	case SRSLY, RTFM:
		return headBytes + 1 + len(m.Reason)
	}
	return headBytes
}

// Parse parses a frame. Options, Cache, Headers and Chunk of the result share the memory
// of frame, so that a frame never needs more memory than its own size. Bytes after the
// last field are ignored. An error matches ErrMalformed, and the message is then zero.
func Parse(frame []byte) (Msg, error) {
	if len(frame) < headBytes || binary.BigEndian.Uint16(frame) != signature {
		return Msg{}, errHead
	}
	m := Msg{Kind: Kind(frame[2])}
	c := cursor{Rest: frame[headBytes:]}
	switch m.Kind {
	case OHAI:
		m.Protocol = string(c.short())
		m.Version = c.u16()
	case ICANHAZ:
		path := c.long(MaxPath)
		m.Options = c.hash()
		m.Cache = c.hash()
		m.Path = string(path)
	case NOM:
		m.Credit = c.u64()
		m.Sequence = c.u64()
	case CHEEZBURGER:
		m.parseCheezburger(&c)
	case SRSLY, RTFM:
		m.Reason = string(c.short())
	case OHAIOK, ICANHAZOK, HUGZ, HUGZOK, KTHXBAI:
	default:
		return Msg{}, errUnknown
	}
	if c.Err != nil {
		return Msg{}, c.Err
	}
	return m, nil
}

func (m *Msg) parseCheezburger(c *cursor) {
	m.Sequence = c.u64()
	m.Op = Op(c.u8())
	name := c.long(MaxPath)
	m.Offset = c.u64()
	m.EOF = c.u8() != 0
	m.Headers = c.hash()
	m.Chunk = c.long(len(c.Rest))
	if m.Op != Create && m.Op != Delete {
		c.Fail(errOp)
	}
	if c.Err == nil {
		m.Name = string(name)
	}
}
