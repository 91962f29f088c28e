package plan

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

func TestPlansAcceptCommonDurationFormats(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"10": 10 * time.Second, "10 s": 10 * time.Second, "5sec": 5 * time.Second, "1m 30s": 90 * time.Second, "1,5s": 1500 * time.Millisecond,
		"1min": time.Minute, `"10 s"`: 10 * time.Second, "'1.5h'": 90 * time.Minute, "10s # not 5sec": 10 * time.Second,
	} {
		if p := parse(t, "duration: "+text+"\nnodes: [{name: a}]"); p.Duration != want {
			t.Errorf("%s: %v, want %v", text, p.Duration, want)
		}
	}
	p := parse(t, "Duration: 1 min\r\nnodes: [{Name: zoë, count: '3', talk: {every: 2 s, size: 10 kB}}]\nfaults: [{nodes: zoë-*, at: 3, do: stop, for: 4 s}, {at: 0, do: kill}]")
	if f := p.Faults[0]; p.Nodes[0].Name != "zoë" || p.Nodes[0].Talk.Every != 2*time.Second || f.At != 3*time.Second || f.For != 4*time.Second {
		t.Errorf("%+v", p)
	}
	if n := p.Nodes[0]; n.Count != 3 || n.Talk.Size != 10<<10 {
		t.Errorf("%+v", n)
	}
}

func TestPlansAcceptCommonEncodings(t *testing.T) {
	const text = "name: küche\nduration: 10s\nnodes:\n  - {name: a, count: 2}\n"
	for form, saved := range map[string]string{
		"Windows Notepad": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"an old Mac":      strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          utf16LE("\ufeff" + text),
		"a web page":      strings.ReplaceAll(text, " ", "\u00a0"),
		"blanks at ends":  strings.ReplaceAll(text, "\n", " \n"),
		"no last newline": strings.TrimSpace(text),
	} {
		if p, err := Parse([]byte(saved)); err != nil || p.Name != "küche" || p.Nodes[0].Count != 2 {
			t.Errorf("%s: %+v, %v", form, p, err)
		}
	}
	if _, err := Parse([]byte("name: k\xfcche\n")); err == nil || !strings.Contains(err.Error(), "line 1 contains an invalid character") {
		t.Errorf("Latin-1: %v", err)
	}
}

func utf16LE(text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = binary.LittleEndian.AppendUint16(b, unit)
	}
	return string(b)
}

func TestUnmatchedPatternsAreReported(t *testing.T) {
	const text = "duration: 2s\nnodes: [{name: cook, count: 2}, {name: guest, on: lab*}]\nfaults: [{at: 1s, do: kill, nodes: 'cook-*'}]\n"
	for _, c := range []struct{ old, new, want string }{
		{"", "", ""},
		{"'cook-*'", "cook", `faults[0].nodes: "cook" matches none of the nodes cook-1@lab1, cook-2@lab1, guest-1@lab1`},
		{"lab*", "Lab*", `nodes[1].on: "Lab*" matches none of the agents lab1`},
	} {
		if got := parse(t, strings.Replace(text, c.old, c.new, 1)).Nothing([]string{"lab1"}); got != c.want {
			t.Errorf("%s: %q, want %q", c.new, got, c.want)
		}
	}
}
