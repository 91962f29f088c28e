package logcmd

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
	"github.com/zyremesh/go-zyre/zrelog"
)

// A jsonFormatter converts records to lines of JSON. It writes the same bytes as console.JSONLine does for a
// jsonRecord, but needs reflection only for rare values.
type jsonFormatter struct{ line []byte }

// format returns the line for r, which is valid until the next call.
func (f *jsonFormatter) format(r *zrelog.Record) []byte {
	f.line = append(f.line[:0], `{"type":"LOG"`...)
	f.optionalTime(`,"time":`, r.Time)
	f.optionalTime(`,"received":`, r.Received)
	f.text(`,"level":`, r.Level.String())
	f.text(`,"event":`, r.Event.String())
	f.text(`,"node":`, jsonID(r.Node))
	f.text(`,"name":`, r.Name)
	if member := textOf(r, zrelog.AttrMember); member != "" {
		f.text(`,"member":`, member)
	}
	if !r.Peer.IsZero() {
		f.text(`,"peer":`, r.Peer.String())
	}
	if r.Group != "" {
		f.text(`,"group":`, r.Group)
	}
	f.text(`,"text":`, r.Text)
	if len(r.Attrs) > 0 {
		f.add(`,"attrs":`)
		f.object(r.Attrs)
	}
	if r.Run != 0 {
		f.line = strconv.AppendInt(append(f.line, `,"run":`...), r.Run, 10)
	}
	if r.Seq != 0 {
		f.line = strconv.AppendUint(append(f.line, `,"seq":`...), r.Seq, 10)
	}
	if r.Replayed {
		f.add(`,"replayed":true`)
	}
	if r.Cut {
		f.add(`,"cut":true`)
	}
	f.add("}\n")
	// encoding/json has short escape sequences for \b and \f, and replaces invalid UTF-8.
	if bytes.Contains(f.line, []byte(`\u000`)) || !utf8.Valid(f.line) {
		return console.JSONLine(jsonRecordOf(r))
	}
	return usertext.JSON(f.line)
}

func (f *jsonFormatter) add(s string) { f.line = append(f.line, s...) }

func (f *jsonFormatter) text(prefix, s string) {
	f.line = jsonstring.Append(append(f.line, prefix...), s)
}

func (f *jsonFormatter) optionalTime(prefix string, t int64) {
	if t != 0 {
		f.add(prefix)
		f.add(`"`)
		f.line = time.Unix(0, t).UTC().AppendFormat(f.line, time.RFC3339Nano)
		f.add(`"`)
	}
}

func (f *jsonFormatter) object(attrs map[string]any) {
	keys := make([]string, 0, 16) // stays on the stack
	for key := range attrs {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	f.add("{")
	for i, key := range keys {
		if i > 0 {
			f.add(",")
		}
		f.text("", key)
		f.add(":")
		f.value(attrs[key])
	}
	f.add("}")
}

func (f *jsonFormatter) value(v any) {
	switch v := v.(type) {
	case nil:
		f.add("null")
	case string:
		f.text("", v)
	case bool:
		f.line = strconv.AppendBool(f.line, v)
	case int64:
		f.line = strconv.AppendInt(f.line, v, 10)
	case float64:
		if needsExponent := math.Abs(v) < 1e-6 || math.Abs(v) >= 1e21; needsExponent && v != 0 {
			f.rareValue(v)
		} else {
			f.line = strconv.AppendFloat(f.line, v, 'f', -1, 64)
		}
	case map[string]any:
		if v == nil {
			f.rareValue(v)
		} else {
			f.object(v)
		}
	default:
		f.rareValue(v)
	}
}

func (f *jsonFormatter) rareValue(v any) {
	f.line = append(f.line, bytes.TrimSuffix(console.JSONLine(v), []byte("\n"))...)
}
