package logparse

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

// plainStream is the stream of all lines of plain text.
const plainStream = "plain"

// An entry is the content of one line.
type entry struct {
	level  zrelog.Level
	text   string
	fields fields
	stream string // the output that the line is from, if it may continue a record of that output

	isEnvelope bool // text is a line of a program's output, which has a format of its own

	header    header
	isLogLine bool // it certainly states a level, so its indentation is only padding
}

// parseLine recognizes the format of a line.
func parseLine(line string) entry {
	shown := usertext.WithoutEscapes(line)
	h := headerOf(shown)
	message := strings.TrimSpace(h.message)
	decode := logfmtFields
	if strings.HasPrefix(message, "{") {
		decode = jsonFields
	}
	all, ok := decode(message)
	e, isDocker := all.dockerEntry()
	switch {
	case isDocker:
	case all.isJournal():
		e = all.journalEntry(line)
	default:
		e = all.entry(line)
	}
	e.header = h
	prefix := strings.TrimSpace(strings.TrimSuffix(shown, h.message))
	if !ok {
		level, isCertain := plainLevel(message)
		if prefix != "" {
			outer, _ := plainLevel(shown)
			level = cmp.Or(outer, level)
		}
		return entry{level: cmp.Or(e.level, level), text: line, stream: plainStream, header: h, isLogLine: isCertain}
	}
	e.text = storable(e.text)
	e.isLogLine = e.level != noLevel
	if prefix != "" {
		priority, _ := cutPriority(prefix)
		e.level = cmp.Or(e.level, syslogLevel(priority))
		e.fields = slices.Insert(e.fields, 0, field{"prefix", prefix})
	}
	return e
}

// attrs returns the fields together with common, or reports false if they exceed the limits of a record.
func (all fields) attrs(common map[string]any) (map[string]any, bool) {
	if len(all) == 0 {
		return common, true
	}
	// Collectors discard these keys, so they count as being in use.
	attrs := make(map[string]any, len(common)+len(all)+2)
	attrs[zrelog.AttrMember] = nil
	attrs[zrelog.AttrPeerMember] = nil
	maps.Copy(attrs, common)
	all.addTo(attrs)
	delete(attrs, zrelog.AttrMember)
	delete(attrs, zrelog.AttrPeerMember)
	if isSmall(attrs) {
		return attrs, true
	}

	// The encoder applies the limits, so a round trip shows whether anything would be lost.
	var decoded zrelog.Record
	frame := new(zrelog.Encoder).Append(nil, &zrelog.Record{Level: zrelog.Info, Attrs: attrs})
	err := new(zrelog.Decoder).Parse(frame, &decoded)
	return attrs, err == nil && !decoded.Cut
}

// isSmall reports whether attrs are flat, and so far below the limits of a record that no encoding reaches them.
func isSmall(attrs map[string]any) bool {
	const margin = 4 // An invalid byte becomes three.
	bytes := 0
	for key, value := range attrs {
		switch value := value.(type) {
		case string:
			bytes += len(value)
		case []any, map[string]any:
			return false
		}
		if bytes += len(key); len(key) > zrelog.MaxKey/margin {
			return false
		}
	}
	return len(attrs) <= zrelog.MaxValues/margin && bytes <= zrelog.MaxText/margin
}

// storable replaces the bytes that a record cannot contain. A reporter would do the same, but that could make the text
// exceed its limit.
func storable(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
}
