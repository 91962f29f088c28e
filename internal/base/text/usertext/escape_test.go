package usertext

import (
	"encoding/json"
	"testing"
	"unicode/utf8"
)

func TestForms(t *testing.T) {
	for _, tt := range []struct{ text, line, xml string }{
		{"José 👩‍👩‍👧", "José 👩‍👩‍👧", "José 👩‍👩‍👧"},
		{"a\x1b[2J\nb", `a\x1b[2J\nb`, `a\x1b[2J\nb`},
		{"\xff\u202e\u009b", `\xff\u202e\u009b`, `\xff\u202e\u009b`},
		{"<b>&", "<b>&", "&lt;b&gt;&amp;"},
		{"\ufffd", "\ufffd", "\ufffd"},
	} {
		if got := Line(tt.text); got != tt.line {
			t.Errorf("Line(%q) is %q", tt.text, got)
		}
		if got := XML(tt.text); got != tt.xml {
			t.Errorf("XML(%q) is %q", tt.text, got)
		}
	}
	if got := Lines("a\tb\n\x07c\n"); got != "a\tb\n\\ac\n" {
		t.Errorf("Lines: %q", got)
	}
	if got := UTF8("a\xff\xfeb"); got != "a\ufffdb" {
		t.Errorf("UTF8: %q", got)
	}
	for text, want := range map[string]string{"=1+1": "'=1+1", "-5": "'-5", "plain": "plain", "": ""} {
		if got := Cell(text); got != want {
			t.Errorf("Cell(%q) is %q", text, got)
		}
	}
}

// The result of JSON decodes to the same value and has no control characters.
func FuzzJSON(f *testing.F) {
	f.Add("a\u009b2J\x7f")
	f.Add("plain \u202e 🐟 é")
	f.Fuzz(func(t *testing.T, text string) {
		encoded, err := json.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		safe := JSON(encoded)
		var want, got string
		if err := json.Unmarshal(encoded, &want); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(safe, &got); err != nil || got != want {
			t.Errorf("%q became %q: %v", want, got, err)
		}
		for _, r := range string(safe) {
			if r == 0x7f || r >= 0x80 && r < 0xa0 || !utf8.ValidRune(r) {
				t.Errorf("%q has %U", safe, r)
			}
		}
	})
}
