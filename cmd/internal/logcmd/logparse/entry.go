package logparse

import (
	"cmp"
	"maps"
	"strings"
	"unicode/utf8"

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
	e.isLogLine = e.level != noLevel
	if prefix != "" && e.level == noLevel {
		e.level, _ = plainLevel(shown)
	}
	if !ok {
		level, isCertain := plainLevel(message)
		return entry{level: cmp.Or(e.level, level), text: line, stream: plainStream, header: h, isLogLine: isCertain}
	}
	e.text = storable(e.text)
	if prefix != "" {
		e.fields = append(e.fields, field{"prefix", prefix}) // It comes last, so that the program's key keeps its name.
	}
	return e
}

// attrs returns the fields together with common, or reports false if they exceed the limits of a record.
func (all fields) attrs(common map[string]any) (map[string]any, bool) {
	if len(all) == 0 {
		return common, true
	}
	attrs := make(map[string]any, len(common)+len(all))
	maps.Copy(attrs, common)
	all.addTo(attrs, zrelog.AttrMember, zrelog.AttrPeerMember) // Collectors discard these keys.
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
	if !utf8.ValidString(text) { // The check is much faster.
		text = strings.ToValidUTF8(text, "\uFFFD")
	}
	return strings.ReplaceAll(text, "\x00", "\uFFFD")
}
