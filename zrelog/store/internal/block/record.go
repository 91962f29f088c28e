package block

import (
	"bytes"

	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// A Kind is a set of events that share blocks, because they are similar and are read together.
type Kind int64

// The kinds. Their numbers are stored.
const (
	Lines Kind = iota
	Statuses
	Messages
	Changes // all other events
	Kinds   = iota
)

// KindOf returns the kind of the blocks that contain an event.
func KindOf(e zrelog.Event) Kind {
	switch e {
	case zrelog.Text:
		return Lines
	case zrelog.Status:
		return Statuses
	case zrelog.Send, zrelog.Recv:
		return Messages
	}
	return Changes
}

// A Record is a log record whose node, run, peer and group are replaced with row IDs.
type Record struct {
	Shape

	// Place orders the records of a log. At is the filing time in µs, and Seq counts arrivals. A record from a log of
	// version 3 keeps its place, so At may be a little later.
	Place          store.Cursor
	Time, Received int64
	Seq            int64
	Flags          uint8 // those of package tables
	IsFiledLate    bool  // under Received instead of Time
	// Content is the text as a JSON string, followed by a comma and the attributes if there are any.
	Content []byte
}

// MaxMicros is the latest filing time, in the year 2255.
const MaxMicros = 1<<53 - 1

// Micros converts a filing time to µs. The result is at least 1, because the zero Cursor refers to no record.
func Micros(filed int64) int64 { return min(max(filed/1000, 1), MaxMicros) }

// Filed returns the filing time in Unix nanoseconds.
func (r *Record) Filed() int64 {
	if r.IsFiledLate {
		return r.Received
	}
	return r.Time
}

// AppendContent appends the Content of r.
func AppendContent(dst []byte, r *zrelog.Record) []byte {
	dst = jsonstring.Append(dst, r.Text)
	if len(r.Attrs) > 0 {
		dst = store.AppendAttrs(append(dst, ','), r.Attrs)
	}
	return dst
}

// Text returns the record's text.
func (r *Record) Text() string {
	quoted, _ := jsonstring.Cut(r.Content)
	if bytes.IndexByte(quoted, '\\') < 0 {
		return string(quoted)
	}
	return string(jsonstring.AppendUnquoted(nil, quoted))
}

// Attrs returns the record's attributes. The error matches store.ErrCorrupt.
func (r *Record) Attrs() (map[string]any, error) {
	_, rest := jsonstring.Cut(r.Content)
	return store.ParseAttrs(bytes.TrimPrefix(rest, []byte{','}))
}

// Size returns about the number of bytes that r takes in the JSON of a block.
func (r *Record) Size() int {
	const numbers = 56
	return numbers + len(r.Content)
}

// SizeOf returns the sum of the records' sizes.
func SizeOf(records []*Record) (size int) {
	for _, r := range records {
		size += r.Size()
	}
	return size
}
