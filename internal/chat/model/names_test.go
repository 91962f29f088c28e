package model

import (
	"cmp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestChosenNamesAreValidated(t *testing.T) {
	for typed, want := range map[string]string{
		" Ann\t Lee\r\n": "Ann Lee", "Zoe\u0308": "Zoë", "نگار\u200cها": "نگار\u200cها", "<b>x</b>": "<b>x</b>",
		"": "", "...": "", "a\x1b[2J": "", "a\u202eb": "", "a\u200b": "", "✔ann": "", "x (guest of ann)": "", "ann: hi": "",
		"caf\xe9": "", strings.Repeat("é", MaxName+1): "",
	} {
		if got, err := CleanName(typed); got != want || (err == nil) != (want != "") {
			t.Errorf("%q is %q, %v; want %q", typed, got, err, want)
		}
	}
}

func TestOrdinaryNamesAreAcceptedAndShownUnchanged(t *testing.T) {
	for _, name := range []string{
		"Ana Cabello", "O'Brien", "O’Brien", "Zoë", "Иван", "Σοφία", "田中 太郎", "김민수", "דנה", "نگار\u200cها", "दुःख", "ශ්\u200dරී", "สมชาย",
		"葛\U000e0100城", "Mia 👩\u200d💻", "Mia ❤\ufe0f\u200d🔥", "Tom 1\ufe0f\u20e3", "3F2A1B", "to", "ann 3F2A1", "a * b", `a\b`,
	} {
		cleaned, err := CleanName(name)
		if cleaned != name || err != nil || QuoteName(name) != name {
			t.Errorf("%q is cleaned to %q, %v, and shown as %s", name, cleaned, err, QuoteName(name))
		}
	}
}

func TestNamesThatAreRejectedButNeedNoQuotes(t *testing.T) {
	for name, want := range map[string]string{
		"Mia\u200d": `Mia\u200d`, "M\u200cia": `M\u200cia`, "Mia\ufe0f": `Mia\ufe0f`, "Mia\u034f": `Mia\u034f`, "\u200d田": `\u200d田`,
		"Mia\u3164": `Mia\u3164`, "Mia\u2800": `Mia\u2800`, "Ян\u200d": `Ян\u200d`, "Mia\ue000": `Mia\ue000`,
		"a[1]": "a[1]",
	} {
		_, err := CleanName(name)
		check.Equal(t, want+" is rejected", err != nil, true)
		check.Equal(t, "shown", QuoteName(name), want)
	}
}

func TestNamesThatImitateTheTranscriptAreQuoted(t *testing.T) {
	for name, want := range map[string]string{
		"laptop (✓ann): ship it": "", "ann：hi": "", "ann꞉ hi": "", "annः hi": "", "Mia （guest of ann）": "", "∼ann": "",
		"ann whispers": "", "ann whisрers": "", "ann in HR": "", "ann to bob": "", "ann offers x": "", "ann 3F0A1B": "",
		"* bob": "", "» ann": "", " ann": "", "ann ": "", "a  b": "", "": "",
		`a" (✓ann): \`: `a\" (✓ann): \\`, "a” (b": `a\u201d (b`,
	} {
		check.Equal(t, "shown", QuoteName(name), `"`+cmp.Or(want, name)+`"`)
	}
	guest := Who{Guest: miaID, Name: "a:", Host: "b): hi"}
	check.Equal(t, "guest", guest.String(), `"a:" (guest of "b): hi")`)
	guest.Doubtful = true
	check.Equal(t, "doubtful guest", guest.String(), `~"a:" (guest of ~"b): hi")`)
}
