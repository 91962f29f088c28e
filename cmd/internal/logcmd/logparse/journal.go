package logparse

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// defaultPriority is what journald gives to a service's output, whatever level the lines state.
const defaultPriority = "6"

// containerStreams maps the priorities that Podman and Docker give to a container's lines to their streams.
var containerStreams = map[string]string{defaultPriority: "stdout", "3": "stderr"}

// journalKeys are the keys that distinguish journald's JSON from other JSON.
var journalKeys = []string{"__CURSOR", "__REALTIME_TIMESTAMP", "_SYSTEMD_UNIT", "SYSLOG_IDENTIFIER"}

// syslogKeys are the parts of a syslog header. Like the keys that start with "_", they are not the application's own.
var syslogKeys = []string{"SYSLOG_IDENTIFIER", "SYSLOG_PID", "SYSLOG_FACILITY", "SYSLOG_TIMESTAMP", "SYSLOG_RAW"}

func (all fields) has(keys ...string) bool {
	return slices.ContainsFunc(all, func(f field) bool { return slices.Contains(keys, f.key) })
}

func (all fields) isJournal() bool {
	// PRIORITY may be all that precedes the end of a truncated line.
	hasJournalKey := all.has(journalKeys...) || all.has("PRIORITY")
	return hasJournalKey && !all.has("level", "msg", "message")
}

// journalEntry converts a line of "journalctl -o json". Without a message, the text is line.
func (all fields) journalEntry(line string) entry {
	e := entry{text: line}
	priority := defaultPriority
	var message []string
	meta := make(map[string]string, len(all))
	for _, f := range all {
		value := journalValue(f.value)
		texts := textsOf(value)
		switch {
		case f.key == "MESSAGE" && len(texts) > 0:
			message = append(message, texts...)
		case f.key == "PRIORITY" && len(texts) > 0 && syslogLevel(texts[0]) != noLevel:
			e.level = syslogLevel(texts[0])
			priority = texts[0]
		case strings.HasPrefix(f.key, "_") || slices.Contains(syslogKeys, f.key):
			meta[f.key] = strings.Join(texts, " ")
		default:
			e.fields = append(e.fields, field{f.key, value})
		}
	}
	if message != nil {
		e.text = strings.Join(message, "\n")
	}
	// Each line of a container's or a service's output is an entry. Other entries are complete.
	container := e.fields.index([]string{"CONTAINER_ID_FULL"}, isText) // A program may use the other fields too.
	switch stream := containerStreams[priority]; {
	case container >= 0 && stream != "" && message != nil:
		e.stream = fmt.Sprintln(e.fields[container].value, stream)
		e.isEnvelope = true
		e.level = zrelog.Info
		e.text = strings.TrimRight(e.text, "\r\n")
		e.fields = append(e.fields, field{"stream", stream})
	case meta["_TRANSPORT"] == "stdout":
		e.stream = fmt.Sprintln(meta["_STREAM_ID"], meta["_SYSTEMD_UNIT"], meta["_PID"], e.level)
		e.isEnvelope = priority == defaultPriority && message != nil
	}
	e.fields = append(originOf(meta), e.fields...)
	return e
}

// originOf selects the attributes that identify where and when an entry was written.
func originOf(meta map[string]string) fields {
	stamp := cmp.Or(meta["__REALTIME_TIMESTAMP"], meta["_SOURCE_REALTIME_TIMESTAMP"])
	if micros, err := strconv.ParseInt(stamp, 10, 64); err == nil {
		stamp = time.UnixMicro(micros).UTC().Format(time.RFC3339Nano)
	}
	origin := fields{
		{"unit", cmp.Or(meta["_SYSTEMD_USER_UNIT"], meta["_SYSTEMD_UNIT"])},
		{"identifier", cmp.Or(meta["SYSLOG_IDENTIFIER"], meta["_COMM"])},
		{"host", meta["_HOSTNAME"]},
		{"pid", cmp.Or(meta["_PID"], meta["SYSLOG_PID"])},
		{"time", stamp},
	}
	return slices.DeleteFunc(origin, func(f field) bool { return f.value == "" })
}

// journalValue decodes the arrays of bytes that journalctl prints for text with control characters or invalid UTF-8.
// Any other array lists the values of a repeated field.
func journalValue(value any) any {
	list, ok := value.([]any)
	if !ok {
		return value
	}
	var text []byte
	for i, element := range list {
		if n, ok := element.(int64); ok && n == int64(byte(n)) {
			text = append(text, byte(n))
		}
		list[i] = journalValue(element)
	}
	if len(text) == len(list) {
		return string(text)
	}
	return list
}

// textsOf returns the values of a field, except for the nulls that journalctl prints in place of long ones.
func textsOf(value any) []string {
	if text, ok := value.(string); ok {
		return []string{text}
	}
	list, isRepeated := value.([]any)
	if !isRepeated {
		list = []any{value}
	}
	var texts []string
	for _, element := range list {
		if element != nil {
			texts = append(texts, fmt.Sprint(element))
		}
	}
	return texts
}
