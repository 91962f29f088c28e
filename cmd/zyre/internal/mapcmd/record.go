package mapcmd

import (
	"bytes"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// A record is a message in the answer of a member.
type record struct {
	key     string
	value   []byte
	stamp   string // the greater one wins, compared as text
	deleted bool
	bound   bool
	ready   bool // all existing keys were told; such a record has no key
}

// parseRecord returns false for a message of another kind.
func parseRecord(message []byte) (record, bool) {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return record{}, false
	}
	verb := string(m.Verb)
	if verb == "READY" {
		return record{ready: true}, true
	}
	rec := record{key: m.Word(0), value: bytes.Clone(m.Body), deleted: verb == "DEL"}
	rec.stamp, _ = m.Line("stamp")
	bound, _ := m.Line("bound")
	rec.bound = bound == "yes"
	return rec, verb == "SET" || rec.deleted
}

// entry is an entry or a change as --json prints it.
type entry struct {
	Type    string     `json:"type"`
	Key     string     `json:"key,omitempty"`
	Value   *string    `json:"value,omitempty"`
	Value64 []byte     `json:"value64,omitempty"`
	By      string     `json:"by,omitempty"`
	Time    *time.Time `json:"time,omitempty"`
}

func (rec record) entry(kind string) entry {
	j := entry{Type: kind, Key: rec.key}
	if text := string(rec.value); utf8.ValidString(text) {
		j.Value = &text
	} else {
		j.Value64 = rec.value
	}
	when, who, _ := strings.Cut(rec.stamp, "-")
	if id, err := zre.ParseID(who); err == nil {
		j.By = id.String()
	}
	if n, err := strconv.ParseUint(when, 16, 64); err == nil {
		written := console.JSONTime(time.UnixMilli(engine.Stamp{Time: n}.Millis()))
		j.Time = &written
	}
	return j
}
