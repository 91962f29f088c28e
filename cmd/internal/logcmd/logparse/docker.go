package logparse

import (
	"slices"
	"strings"
)

// dockerEntry converts a line of Docker's json-file driver, or reports false if it is not one.
func (all fields) dockerEntry() (entry, bool) {
	log := all.index([]string{"log"}, isText)
	stream := all.index([]string{"stream"}, func(value any) bool { return value == "stdout" || value == "stderr" })
	if log < 0 || stream < 0 || all.has(messageKeys...) || all.has(levelKeys...) { // An application may use the same keys.
		return entry{}, false
	}
	e := entry{text: strings.TrimRight(all[log].value.(string), "\r\n"), stream: all[stream].value.(string), isEnvelope: true}
	e.fields = slices.Delete(all, log, log+1)
	return e, true
}
