package console

import (
	"strings"
	"testing"
)

func TestValue(t *testing.T) {
	for _, tt := range []struct{ value, pipe, terminal string }{
		{"", "", ""},
		{"text", "text\n", "text\n"},
		{"größe\t😀\r\n", "größe\t😀\r\n", "größe\t😀\n"},
		{"\x1b[2J\u009b\r", "\x1b[2J\u009b\r\n", `\x1b[2J\u009b\r` + "\n"},
		{"\x1f\x8b", "\x1f\x8b", `\x1f\x8b` + "\n"},
		{"tar\x00", "tar\x00", `tar\x00` + "\n"},
		{"cut \xc3", "cut \xc3", `cut \xc3` + "\n"},
	} {
		for at := range len(tt.value) + 1 {
			show := func(terminal, raw bool) string {
				var out strings.Builder
				p := NewPrinter(&out, false)
				p.W.terminal = terminal
				v := p.Value(raw)
				v.Add([]byte(tt.value[:at]))
				v.Add([]byte(tt.value[at:]))
				v.End()
				return out.String()
			}
			got := [...]string{show(false, false), show(true, false), show(false, true), show(true, true)}
			if want := [...]string{tt.pipe, tt.terminal, tt.value, tt.value}; got != want {
				t.Errorf("%q in two pieces at %d: %q, want %q", tt.value, at, got, want)
			}
		}
	}
}
