package logcmd

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// recordLine returns a record as text: the time, the level, the reporter, the message and
// its attributes.
func recordLine(r *zrelog.Record, pal console.Palette) string {
	const nameWidth = len("WARNING")
	level := padded(r.Level.String(), nameWidth)
	switch r.Level {
	case zrelog.Error:
		level = pal.Bad(level)
	case zrelog.Warning:
		level = pal.Alarm(level)
	case zrelog.Info:
		level = pal.Good(level)
	default:
		level = pal.Faint(level)
	}
	clock := pal.Faint(collectedAt(r).Local().Format("15:04:05.000"))
	line := clock + " " + level + " " + pal.Name(reporter(r)) + " " + pal.Strong(padded(r.Event.String(), nameWidth))
	for _, part := range []string{subject(r), console.Escape(r.Group), attributes(r, pal)} {
		if part != "" {
			line += " " + part
		}
	}
	if r.Cut {
		line += pal.Faint(" (cut)")
	}
	return line
}

// reporter returns the name of the reporting node, or its hash if the node is unknown.
func reporter(r *zrelog.Record) string {
	if hash, ok := r.Attrs[zrelog.AttrHash].(int64); ok && r.Node.IsZero() {
		return fmt.Sprintf("#%04X", hash)
	}
	return console.NameWithID(r.Name, r.Node) + console.OfMember(r.Name, textOf(r, zrelog.AttrMember))
}

// textOf returns a string attribute, or "".
func textOf(r *zrelog.Record, attr string) string {
	text, _ := r.Attrs[attr].(string)
	return text
}

// subject returns what a record is about.
func subject(r *zrelog.Record) string {
	switch r.Event {
	case zrelog.Text, zrelog.Gap, zrelog.Send, zrelog.Recv:
		if r.Peer.IsZero() {
			return console.Escape(r.Text)
		}
		return console.Escape(r.Text) + " " + console.ShortID(r.Peer)
	}
	switch {
	case !r.Peer.IsZero():
		return console.NameWithID(r.Text, r.Peer) + console.OfMember(r.Text, textOf(r, zrelog.AttrPeerMember))
	case r.Text == r.Name: // an event about the node itself
		return ""
	}
	return console.Escape(r.Text)
}

// attributes formats the attributes as sorted name=value pairs. Nested attributes are prefixed with
// their group's name.
func attributes(r *zrelog.Record, pal console.Palette) string {
	if len(r.Attrs) == 0 {
		return ""
	}
	var list []string
	var walk func(prefix string, attrs map[string]any)
	walk = func(prefix string, attrs map[string]any) {
		for _, key := range slices.Sorted(maps.Keys(attrs)) {
			if inner, ok := attrs[key].(map[string]any); ok {
				walk(prefix+key+".", inner)
				continue
			}
			isNodeHash := key == zrelog.AttrHash && r.Node.IsZero()
			isIdentity := isNodeHash || key == zrelog.AttrMember || key == zrelog.AttrPeerMember
			if prefix == "" && isIdentity {
				continue // shown with the node
			}
			list = append(list, pal.Faint(console.Escape(prefix+key)+"=")+value(attrs[key]))
		}
	}
	walk("", r.Attrs)
	return strings.Join(list, " ")
}

// value formats an attribute value, quoting it if it would be ambiguous.
func value(v any) string {
	switch v := v.(type) {
	case float64, []any: // Unlike package fmt, JSON has an exponent only for extreme values.
		return console.Escape(jsonText(v))
	case string:
		if v == "" || strings.ContainsAny(v, " \t\n\"=") {
			return strconv.Quote(v)
		}
		return console.Escape(v)
	}
	return console.Escape(fmt.Sprint(v))
}

func jsonText(v any) string {
	var f jsonFormatter
	f.value(v)
	return string(f.line)
}

// jsonRecord is a record as --json prints it.
type jsonRecord struct {
	Type     string         `json:"type"`
	Time     string         `json:"time,omitempty"` // RFC 3339, by the reporter's clock
	Received string         `json:"received,omitempty"`
	Level    zrelog.Level   `json:"level"`
	Event    zrelog.Event   `json:"event"`
	Node     string         `json:"node"`
	Name     string         `json:"name"`
	Member   string         `json:"member,omitempty"`
	Peer     string         `json:"peer,omitempty"`
	Group    string         `json:"group,omitempty"`
	Text     string         `json:"text"`
	Attrs    map[string]any `json:"attrs,omitempty"`
	Run      int64          `json:"run,omitempty"`
	Seq      uint64         `json:"seq,omitempty"`
	Replayed bool           `json:"replayed,omitempty"`
	Cut      bool           `json:"cut,omitempty"`
}

func jsonRecordOf(r *zrelog.Record) jsonRecord {
	return jsonRecord{
		Type: "LOG", Time: jsonTime(r.Time), Received: jsonTime(r.Received), Level: r.Level, Event: r.Event,
		Node: jsonID(r.Node), Name: r.Name, Peer: jsonID(r.Peer), Group: r.Group, Text: r.Text, Attrs: r.Attrs,
		Run: r.Run, Seq: r.Seq, Replayed: r.Replayed, Cut: r.Cut, Member: textOf(r, zrelog.AttrMember),
	}
}

// jsonID returns an ID as text, empty for the zero ID.
func jsonID(id zyre.ID) string {
	if id.IsZero() {
		return ""
	}
	return id.String()
}

// jsonTime returns a time as text, empty for 0. t is in nanoseconds.
func jsonTime(t int64) string {
	if t == 0 {
		return ""
	}
	return time.Unix(0, t).UTC().Format(time.RFC3339Nano)
}
