package logparse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zrelog"
)

// The keys of the level and the message, in order of preference. L and M are from zap's development configuration,
// @l, @m and @mt are from Serilog, and error_severity is from PostgreSQL.
var (
	levelKeys   = []string{"level", "lvl", "severity", "levelname", "log.level", "@level", "Level", "LEVEL", "L", "@l", "error_severity"}
	messageKeys = []string{"msg", "message", "@message", "Message", "MESSAGE", "M", "@m", "@mt"}
)

type field struct {
	key   string
	value any // one of the types of zrelog.Record.Attrs
}

// fields lists the fields of a structured line in their order. Keys may repeat.
type fields []field

// index returns the index of the first valid field with the most preferred of the keys, or -1.
func (all fields) index(keys []string, isValid func(value any) bool) int {
	for _, key := range keys {
		if i := slices.IndexFunc(all, func(f field) bool { return f.key == key && isValid(f.value) }); i >= 0 {
			return i
		}
	}
	return -1
}

func (all fields) messageIndex() int { return all.index(messageKeys, isText) }

func isText(value any) bool {
	_, ok := value.(string)
	return ok
}

// entry separates the level and the message from the other fields. Without a message, the text is line.
func (all fields) entry(line string) entry {
	e := entry{text: line}
	keys, levelOf := levelKeys, valueLevel
	switch { // Elsewhere, these keys are often settings or data.
	case all.has("Category") && all.has("EventId"): // .NET
		keys = append(slices.Clip(keys), "LogLevel")
	case all.has("s") && all.has("c") && all.has("ctx") && !all.has(levelKeys...):
		keys = []string{"s"}
		levelOf = mongoLevel
	}
	if i := all.index(keys, func(value any) bool { return levelOf(value) != noLevel }); i >= 0 {
		e.level = levelOf(all[i].value)
		all = slices.Delete(all, i, i+1)
	}
	if i := all.messageIndex(); i >= 0 {
		e.text = all[i].value.(string)
		all = slices.Delete(all, i, i+1)
	}
	e.fields = all
	return e
}

func valueLevel(value any) zrelog.Level {
	switch value := value.(type) {
	case string:
		if value == "LOG" { // PostgreSQL's; in plain text, the word is too common
			return zrelog.Info
		}
		return namedLevel(strings.ToUpper(strings.TrimSpace(value)))
	case int64:
		return pinoLevel(value)
	}
	return noLevel
}

// mongoLevel converts MongoDB's F, E, W, I, and D1 to D5.
func mongoLevel(value any) zrelog.Level {
	if text, _ := value.(string); len(strings.TrimRight(text, "12345")) == 1 {
		return initials[text[0]]
	}
	return noLevel
}

// addTo adds the fields to attrs, and returns attrs. A key that is in use or reserved gets a suffix, such as _2.
func (all fields) addTo(attrs map[string]any, reserved ...string) map[string]any {
	repeats := map[string]int{}
	for _, f := range all {
		key := storable(f.key)
		name := key
		for _, isUsed := attrs[name]; isUsed || slices.Contains(reserved, name); _, isUsed = attrs[name] {
			repeats[key]++
			name = key + "_" + strconv.Itoa(repeats[key]+1)
		}
		attrs[name] = f.value
	}
	return attrs
}
