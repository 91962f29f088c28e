package zrelog

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/zre"
)

// maxFields is the maximum number of entries in the map of a RECORD, with room for later
// versions.
const maxFields = 32

// Decoder parses LOG and RECORD messages. The zero value is ready to use. It is not safe for concurrent
// use.
type Decoder struct {
	names [32]string // for framing.Intern
}

// Parse decodes frame into r. It sets r.Received to 0, and r shares no memory with frame. For a LOG
// message, r.Attrs contains the hash of the node's ID. It also contains the hash of the peer's ID,
// unless that hash is 0. On error, r is zero, and the error matches [ErrForeign] or [ErrMalformed].
func (d *Decoder) Parse(frame []byte, r *Record) (err error) {
	*r = Record{}
	switch {
	case len(frame) < 3 || string(frame[:2]) != signature:
		return ErrForeign
	case frame[2] == idLog:
		err = parseLog(frame, r)
	case frame[2] == idRecord:
		err = d.record(frame, r)
	default:
		return ErrForeign
	}
	if err != nil {
		*r = Record{}
	}
	return err
}

// record parses a RECORD.
func (d *Decoder) record(frame []byte, r *Record) error {
	if len(frame) <= recordBytes || len(frame) > MaxFrame {
		return fmt.Errorf("%w: RECORD of %d bytes, expected %d to %d", ErrMalformed, len(frame), recordBytes+1, MaxFrame)
	}
	r.Seq = binary.BigEndian.Uint64(frame[seqAt:])
	r.Replayed = frame[flagsAt]&flagReplayed != 0
	r.Filing = Filing(frame[flagsAt] & flagsFiling >> filingShift)
	c := cursor{Rest: frame[recordBytes:], values: 2*MaxValues + 2*maxFields, names: d.names[:]}
	c.record(r)
	switch {
	case c.Err != nil:
		return c.Err
	case len(c.Rest) > 0:
		return fmt.Errorf("%w: trailing bytes after the map", ErrMalformed)
	case byte(r.Level) != frame[3] || byte(r.Event) != frame[4]:
		return fmt.Errorf("%w: level or event differs from the header", ErrMalformed)
	case len(r.Name) > MaxName || len(r.Group) > MaxGroup || len(r.Text) > MaxText:
		return fmt.Errorf("%w: string exceeds its limit", ErrMalformed)
	case !clean(r.Name) || !clean(r.Group) || !clean(r.Text):
		return fmt.Errorf("%w: string is invalid UTF-8 or contains NUL", ErrMalformed)
	case !fits(r.Attrs):
		return fmt.Errorf("%w: attributes exceed a limit or have an unsupported type", ErrMalformed)
	}
	return nil
}

// cursor reads MessagePack values. After an error, all reads return zero. Its allocations are limited by
// the size of the input and by the field values.
type cursor struct {
	framing.Cursor
	values int // number of further values allowed
	names  []string
}

func (c *cursor) fail(what string) {
	if c.Err == nil {
		c.Fail(fmt.Errorf("%w: %s", ErrMalformed, what))
	}
}

// bytes reads n bytes. They share the memory of the frame.
func (c *cursor) bytes(n int) []byte {
	b, ok := c.Take(uint64(n))
	if !ok {
		c.fail("truncated")
	}
	return b
}

// head reads the first byte of a value. After an error, it returns msgNil.
func (c *cursor) head() byte {
	if c.values--; c.values < 0 {
		c.fail("too many values")
	}
	b := c.bytes(1)
	if b == nil {
		return msgNil
	}
	return b[0]
}

// uint reads an unsigned number of width bytes.
func (c *cursor) uint(width int) uint64 {
	var long [8]byte
	copy(long[8-width:], c.bytes(width))
	return binary.BigEndian.Uint64(long[:])
}

// record reads the map of a RECORD. It skips unknown fields.
func (c *cursor) record(r *Record) {
	n := c.count(c.head(), msgFixMap, msgMap16, "expected a map")
	for ; n > 0 && c.Err == nil; n-- {
		switch string(c.textBytes()) {
		case "attrs":
			r.Attrs = c.group(c.head(), MaxDepth)
			if len(r.Attrs) == 0 {
				r.Attrs = nil
			}
		case "cut":
			r.Cut = c.head() == msgTrue
		case "event":
			r.Event = Event(c.small())
		case "group":
			r.Group = framing.Intern(c.names, c.textBytes())
		case "level":
			r.Level = Level(c.small())
		case "name":
			r.Name = framing.Intern(c.names, c.textBytes())
		case "node":
			r.Node = c.id()
		case "peer":
			r.Peer = c.id()
		case "run":
			r.Run = c.number()
		case "text":
			r.Text = string(c.textBytes())
		case "time":
			r.Time = c.number()
		default:
			c.value(MaxDepth)
		}
	}
}

// count reads the head of a map or array whose first byte is b, and returns the number of
// entries.
func (c *cursor) count(b, few, many byte, otherwise string) int {
	switch {
	case b&0xf0 == few:
		return int(b & 15)
	case b == many:
		return int(c.uint(2))
	case b == many+1:
		return int(min(c.uint(4), MaxFrame)) // no frame has room for more entries
	}
	c.fail(otherwise)
	return 0
}

// textBytes reads a text, which shares the memory of the frame.
func (c *cursor) textBytes() []byte { return c.textOf(c.head()) }

func (c *cursor) textOf(b byte) []byte {
	switch {
	case b&0xe0 == msgFixText:
		return c.bytes(int(b & 31))
	case b >= msgText8 && b <= msgText8+2:
		return c.bytes(int(min(c.uint(1<<(b-msgText8)), MaxFrame)))
	}
	c.fail("expected a string")
	return nil
}

// id reads an ID. An empty binary is the zero ID.
func (c *cursor) id() (id zre.ID) {
	if c.head() != msgBin8 {
		c.fail("expected an ID")
	}
	b := c.bytes(int(c.uint(1)))
	if len(b) != 0 && len(b) != len(id) {
		c.fail("ID is not 16 bytes long")
	}
	copy(id[:], b)
	return id
}

// number reads a number that fits an int64.
func (c *cursor) number() int64 {
	v, ok := c.value(1).(int64)
	if !ok {
		c.fail("expected an integer")
	}
	return v
}

// small reads a number that fits a byte.
func (c *cursor) small() byte {
	v := c.number()
	if v < 0 || v > math.MaxUint8 {
		c.fail("level or event is out of range")
	}
	return byte(v)
}

// value reads a value of any type of Record. Values may be nested up to depth levels,
// including this one.
func (c *cursor) value(depth int) any {
	switch b := c.head(); {
	case b < 0x80:
		return int64(b)
	case b >= 0xe0:
		return int64(int8(b))
	case b == msgNil:
		return nil
	case b == msgTrue, b == msgFalse:
		return b == msgTrue
	case b == msgFloat64-1:
		return float64(math.Float32frombits(uint32(c.uint(4))))
	case b == msgFloat64:
		return math.Float64frombits(c.uint(8))
	case b >= msgUint8 && b < msgUint8+4:
		if v := c.uint(1 << (b - msgUint8)); v > math.MaxInt64 {
			return v
		} else {
			return int64(v)
		}
	case b >= msgInt8 && b < msgInt8+4:
		width := 1 << (b - msgInt8)
		unused := 64 - 8*width // shift to the left and back to extend the sign
		return int64(c.uint(width)<<unused) >> unused
	case b&0xf0 == msgFixArray, b == msgArray16, b == msgArray16+1:
		return c.list(b, depth-1)
	case b&0xf0 == msgFixMap, b == msgMap16, b == msgMap16+1:
		return c.group(b, depth-1)
	default:
		return string(c.textOf(b))
	}
}

// room reports whether n more values are allowed.
func (c *cursor) room(n, depth int) bool {
	switch {
	case depth == 0:
		c.fail("nested too deeply")
	case n > c.values || n > len(c.Rest):
		c.fail("length exceeds the remaining input or the value limit")
	}
	return c.Err == nil
}

// list reads an array whose first byte is b.
func (c *cursor) list(b byte, depth int) []any {
	n := c.count(b, msgFixArray, msgArray16, "expected an array")
	if !c.room(n, depth) {
		return nil
	}
	list := make([]any, n)
	for i := range list {
		list[i] = c.value(depth)
	}
	return list
}

// group reads a map whose first byte is b.
func (c *cursor) group(b byte, depth int) map[string]any {
	n := c.count(b, msgFixMap, msgMap16, "expected a map")
	if !c.room(2*n, depth) {
		return nil
	}
	attrs := make(map[string]any, n)
	for range n {
		key := framing.Intern(c.names, c.textBytes())
		attrs[key] = c.value(depth)
	}
	return attrs
}
