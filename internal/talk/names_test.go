package talk

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestChosenNamesAreValidated(t *testing.T) {
	for typed, want := range map[string]string{
		" Ann\t Lee\r\n": "Ann Lee", "Zoe\u0308": "Zoë", "نگار\u200cها": "نگار\u200cها", "<b>x</b>": "<b>x</b>",
		"": "", "...": "", "a\x1b[2J": "", "a\u202eb": "", "a\u200b": "", "✔ann": "", "x (guest of ann)": "", "ann: hi": "",
		"caf\xe9": "", strings.Repeat("é", MaxName+1): "",
	} {
		if got, err := cleanName(typed); got != want || (err == nil) != (want != "") {
			t.Errorf("%q is %q, %v; want %q", typed, got, err, want)
		}
	}
}

func TestNameMarks(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	guest := Address{Guest: "1"}
	for _, tt := range []struct {
		who                 Who
		open, authenticated string
	}{
		{Who{Name: "ann"}, "ann", "~ann"},
		{Who{Name: "✓ann"}, "~✓ann", "~✓ann"},
		{Who{Name: "Ann", Member: "ann"}, "✓ann", "✓ann"},
		{Who{Name: "bob", Member: "ann"}, "bob (✓ann)", "~bob (✓ann)"},
		{Who{Address: guest, Name: "Mia", Host: "ann"}, "Mia (guest of ann)", "~Mia (guest of ~ann)"},
		{Who{Address: guest, Name: "Mia", Host: "✓ann"}, "Mia (guest of ~✓ann)", "~Mia (guest of ~✓ann)"},
		{Who{Address: guest, Name: "ann", Host: "bob", Member: "ann"}, "ann (guest of ✓ann)", "~ann (guest of ✓ann)"},
	} {
		open := (&Chat{node: node}).forDisplay(tt.who).String()
		authenticated := (&Chat{node: node, hasAuthenticatedNames: true}).forDisplay(tt.who).String()
		if open != tt.open || authenticated != tt.authenticated {
			t.Errorf("%+v is %q and %q", tt.who, open, authenticated)
		}
	}
}
