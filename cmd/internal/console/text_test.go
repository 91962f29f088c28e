package console

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestTextFromPeersIsEscaped(t *testing.T) {
	tests := map[string]string{
		"plain":               "plain",
		"héllo 日本 👩‍🚀":        "héllo 日本 👩‍🚀",
		"no\u00a0break":       "no\u00a0break",
		"\x1b[31mred":         `\x1b[31mred`,
		"bell\a tab\t nl\n":   `bell\a tab\t nl\n`,
		"c1 \u009b2J":         `c1 \u009b2J`,
		"bad \xff\xfe":        `bad \xff\xfe`,
		"flip \u202egpj.exe":  `flip \u202egpj.exe`,
		"iso \u2066x\u2069":   `iso \u2066x\u2069`,
		"line\u2028separator": `line\u2028separator`,
		"real \ufffd":         "real \ufffd",
		"del \x7f":            `del \x7f`,
		"":                    "",
	}
	for in, want := range tests {
		if got := Escape(in); got != want {
			t.Errorf("harmless(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestNameWithID(t *testing.T) {
	for name, want := range map[string]string{
		"bob": "bob 3F2A1B", "": "3F2A1B", "3F2A1B": "3F2A1B", "a\x1bb": `a\x1bb 3F2A1B`,
	} {
		if got := NameWithID(name, bobID); got != want {
			t.Errorf("NameWithID(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestLongFramesAreTruncatedBetweenRunes(t *testing.T) {
	got := abbreviated([]byte(strings.Repeat("é", 300)))
	if want := `"` + strings.Repeat("é", 200) + `"… (600 bytes)`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = abbreviated([]byte("x" + strings.Repeat("é", 300)))
	if want := `"x` + strings.Repeat("é", 199) + `"… (601 bytes)`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFormatDuration(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0:                         "0 µs",
		231 * time.Microsecond:    "231 µs",
		4249 * time.Microsecond:   "4.2 ms",
		12 * time.Millisecond:     "12 ms",
		1999 * time.Millisecond:   "1999 ms",
		5300 * time.Millisecond:   "5.3 s",
		61_000 * time.Millisecond: "61.0 s",
	} {
		if got := FormatDuration(d); got != want {
			t.Errorf("span(%v) = %q, want %q", d, got, want)
		}
	}
}

func FuzzHarmless(f *testing.F) {
	f.Add("plain")
	f.Add("\x1b]0;title\a\xff\u202e")
	f.Fuzz(func(t *testing.T, s string) {
		safe := Escape(s)
		if Escape(safe) != safe {
			t.Fatalf("harmless(%q) = %q, which is not", s, safe)
		}
		if again := Escape(safe); again != safe {
			t.Fatalf("harmless(%q) = %q, changed once more to %q", s, safe, again)
		}
		for _, r := range NameWithID(s, zyre.ID{}) {
			if r < ' ' || (r >= 0x7f && r < 0xa0) {
				t.Fatalf("called(%q) has the control character %U", s, r)
			}
		}
	})
}

func TestGroupsOfPackagesAreNotShown(t *testing.T) {
	got := TalkGroups([]string{"@map/lobby", "@reverse", "CHAT", "X-FILEMQ", "mail@home"})
	if want := []string{"CHAT", "mail@home"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
