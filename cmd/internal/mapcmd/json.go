package mapcmd

import (
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zre"
)

// entry is an entry or a change as --json prints it.
type entry struct {
	Type    string     `json:"type"`
	Key     string     `json:"key,omitempty"`
	Value   *string    `json:"value,omitempty"`
	Value64 []byte     `json:"value64,omitempty"`
	By      string     `json:"by,omitempty"`
	Time    *time.Time `json:"time,omitempty"`
}

func entryOf(rec Record, kind string) entry {
	j := entry{Type: kind, Key: rec.Key}
	if text := string(rec.Value); utf8.ValidString(text) {
		j.Value = &text
	} else {
		j.Value64 = rec.Value
	}
	_, who, _ := strings.Cut(rec.Stamp, "-")
	if id, err := zre.ParseID(who); err == nil {
		j.By = id.String()
	}
	if !rec.Time.IsZero() {
		j.Time = new(console.JSONTime(rec.Time))
	}
	return j
}
