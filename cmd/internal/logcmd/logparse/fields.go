package logparse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zrelog"
)

// The keys of the level and the message, in order of preference. L and M are from zap's development configuration,
// and @l, @m and @mt are from Serilog.
var (
	levelKeys   = []string{"level", "lvl", "severity", "levelname", "log.level", "@level", "Level", "LEVEL", "L", "@l"}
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
	keys := levelKeys
	if all.has("Category") && all.has("EventId") { // .NET's JSON; elsewhere, LogLevel is often a setting
		keys = append(slices.Clip(keys), "LogLevel")
	}
	if i := all.index(keys, func(value any) bool { return valueLevel(value) != noLevel }); i >= 0 {
		e.level = valueLevel(all[i].value)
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
		return namedLevel(strings.ToUpper(strings.TrimSpace(value)))
	case int64:
		return pinoLevel(value)
	}
	return noLevel
}

// addTo adds the fields to attrs, and returns attrs. A key that is in use gets a suffix: _2, _3 and so on.
func (all fields) addTo(attrs map[string]any) map[string]any {
	repeats := map[string]int{}
	for _, f := range all {
		key := storable(f.key)
		name := key
		for {
			if _, isUsed := attrs[name]; !isUsed {
				break
			}
			repeats[key]++
			name = key + "_" + strconv.Itoa(repeats[key]+1)
		}
		attrs[name] = f.value
	}
	return attrs
}
