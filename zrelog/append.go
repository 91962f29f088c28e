package zrelog

import (
	"encoding/binary"
	"math"
	"slices"
)

// Encoder encodes RECORD messages. The zero value is ready to use.
type Encoder struct{}

// Append appends r to dst as a RECORD of at most MaxFrame bytes. It truncates fields that exceed their
// limits, and replaces invalid UTF-8 and NUL bytes. It does not modify r.
func (*Encoder) Append(dst []byte, r *Record) []byte {
	fitting := *r
	fitting.limit()
	return appendRecord(dst, &fitting)
}

// appendRecord appends a record that is already within the limits. It writes the same map as
// go-msgpack with sorted keys, which a test verifies. It is hand-written because reflection takes
// ten times as long, and this is a hot path.
func appendRecord(dst []byte, r *Record) []byte {
	dst = append(dst, signature[0], signature[1], idRecord, byte(r.Level), byte(r.Event), byte(r.Filing)<<filingShift&flagsFiling)
	if r.Replayed {
		dst[len(dst)-1] |= flagReplayed
	}
	dst = binary.BigEndian.AppendUint64(dst, r.Seq)
	at, fields := len(dst), 2
	dst = append(dst, 0)
	if len(r.Attrs) > 0 {
		dst = appendMap(appendText(dst, "attrs"), r.Attrs)
		fields++
	}
	if r.Cut {
		dst = append(appendText(dst, "cut"), msgTrue)
		fields++
	}
	dst = appendUint(appendText(dst, "event"), uint64(r.Event))
	if r.Group != "" {
		dst = appendText(appendText(dst, "group"), r.Group)
		fields++
	}
	dst = appendUint(appendText(dst, "level"), uint64(r.Level))
	if r.Name != "" {
		dst = appendText(appendText(dst, "name"), r.Name)
		fields++
	}
	if !r.Node.IsZero() {
		dst = append(append(appendText(dst, "node"), msgBin8, byte(len(r.Node))), r.Node[:]...)
		fields++
	}
	if !r.Peer.IsZero() {
		dst = append(append(appendText(dst, "peer"), msgBin8, byte(len(r.Peer))), r.Peer[:]...)
		fields++
	}
	if r.Run != 0 {
		dst = appendInt(appendText(dst, "run"), r.Run)
		fields++
	}
	if r.Text != "" {
		dst = appendText(appendText(dst, "text"), r.Text)
		fields++
	}
	if r.Time != 0 {
		dst = appendInt(appendText(dst, "time"), r.Time)
		fields++
	}
	dst[at] = msgFixMap | byte(fields)
	return dst
}

// MessagePack type bytes.
const (
	msgFixMap   = 0x80
	msgFixArray = 0x90
	msgFixText  = 0xa0
	msgNil      = 0xc0
	msgFalse    = 0xc2
	msgTrue     = 0xc3
	msgBin8     = 0xc4
	msgFloat64  = 0xcb
	msgUint8    = 0xcc // followed by the 2-, 4- and 8-byte forms
	msgInt8     = 0xd0 // followed by the 2-, 4- and 8-byte forms
	msgText8    = 0xd9 // followed by the forms with 2- and 4-byte lengths
	msgArray16  = 0xdc
	msgMap16    = 0xde
)

// appendValue appends a value of one of the types that Record allows.
func appendValue(dst []byte, v any) []byte {
	switch v := v.(type) {
	case bool:
		if v {
			return append(dst, msgTrue)
		}
		return append(dst, msgFalse)
	case int64:
		return appendInt(dst, v)
	case uint64:
		return appendUint(dst, v)
	case float64:
		return binary.BigEndian.AppendUint64(append(dst, msgFloat64), math.Float64bits(v))
	case string:
		return appendText(dst, v)
	case []any:
		dst = appendCount(dst, msgFixArray, msgArray16, len(v))
		for _, e := range v {
			dst = appendValue(dst, e)
		}
		return dst
	case map[string]any:
		return appendMap(dst, v)
	}
	return append(dst, msgNil)
}

func appendMap(dst []byte, attrs map[string]any) []byte {
	dst = appendCount(dst, msgFixMap, msgMap16, len(attrs))
	var few [16]string // usually enough, so that nothing is allocated
	keys := few[:0]
	for key := range attrs {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	for _, key := range keys {
		dst = appendValue(appendText(dst, key), attrs[key])
	}
	return dst
}

// appendCount appends the header of a map or array with n entries, where n is at most MaxValues.
func appendCount(dst []byte, few, many byte, n int) []byte {
	if n < 16 {
		return append(dst, few|byte(n))
	}
	return binary.BigEndian.AppendUint16(append(dst, many), uint16(n))
}

// appendText appends a text of at most MaxText bytes.
func appendText(dst []byte, s string) []byte {
	switch n := len(s); {
	case n < 32:
		dst = append(dst, msgFixText|byte(n))
	case n < 1<<8:
		dst = append(dst, msgText8, byte(n))
	default:
		dst = binary.BigEndian.AppendUint16(append(dst, msgText8+1), uint16(n))
	}
	return append(dst, s...)
}

func appendInt(dst []byte, v int64) []byte {
	switch {
	case v >= 0:
		return appendUint(dst, uint64(v))
	case v >= -32:
		return append(dst, byte(v))
	case v >= math.MinInt8:
		return append(dst, msgInt8, byte(v))
	case v >= math.MinInt16:
		return binary.BigEndian.AppendUint16(append(dst, msgInt8+1), uint16(v))
	case v >= math.MinInt32:
		return binary.BigEndian.AppendUint32(append(dst, msgInt8+2), uint32(v))
	}
	return binary.BigEndian.AppendUint64(append(dst, msgInt8+3), uint64(v))
}

func appendUint(dst []byte, v uint64) []byte {
	switch {
	case v < 1<<7:
		return append(dst, byte(v))
	case v < 1<<8:
		return append(dst, msgUint8, byte(v))
	case v < 1<<16:
		return binary.BigEndian.AppendUint16(append(dst, msgUint8+1), uint16(v))
	case v < 1<<32:
		return binary.BigEndian.AppendUint32(append(dst, msgUint8+2), uint32(v))
	}
	return binary.BigEndian.AppendUint64(append(dst, msgUint8+3), v)
}
