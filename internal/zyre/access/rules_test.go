package access

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestRulePermissions(t *testing.T) {
	for _, c := range []struct {
		rules  string
		verb   Verb
		object string
		want   bool
	}{
		{"", Call, "reboot", true},
		{"# only a comment\n", Call, "reboot", true},
		{"gw call reboot\n", Call, "reboot", false},
		{"s1 call reboot\n", Call, "reboot", true},
		{"S1 CALL reboot # why not\n", Call, "reboot", true},
		{"s1 call reboot\n", Call, "Reboot", false},
		{"s1 call reboot\n", Call, "reboot2", false},
		{"s1 call reboot\n", Serve, "reboot", false},
		{"sensor\tcall\thalt ,reboot\n", Call, "reboot", true},
		{"* * *\n", Vote, "backup", true},
		{"sensor write readings/{name}/*\n", Write, "readings/s1/a/b", true},
		{"sensor write readings/{name}/*\n", Write, "readings/s10/a", false},
		{"sensor write readings/{name}/*\n", Write, "readings/{name}/a", false},
		{"sensor write settings\n", Write, "settings/a", true},
		{"sensor write settings\n", Write, "settings2/a", false},
		{"sensor write *\n", Write, "settings/a", true},
		{"sensor publish my files/#1*.bin\n", Publish, "my files/#12.bin", true},
		{"sensor publish a*b*a\n", Publish, "aba", true},
		{"sensor publish a*\n", Publish, "ba", false},
		{"s1 * door\n", Vote, "door", true},
		{"sensor publish ab*ba\n", Publish, "aba", false},
		{"sensor publish *.bin\n", Publish, "x.bin.exe", false},
		{"sensor publish cafe\u0301/*\n", Publish, "caf\u00e9/menu", true},
	} {
		rules, err := ParseRules(c.rules)
		if err != nil {
			t.Fatalf("%q: %v", c.rules, err)
		}
		p := OfRoster([]Member{{curve.Key{1}, "s1", []string{"sensor"}}, {Key: curve.Key{2}, Name: "gw"}}, nil, rules)
		if got := p.Allows(curve.Key{1}, c.verb, c.object); got != c.want {
			t.Errorf("%q: s1 may %s %q: %v", c.rules, c.verb, c.object, got)
		}
		if p.Allows(curve.Key{3}, c.verb, c.object) {
			t.Errorf("%q allows a key that is not listed", c.rules)
		}
	}
}

func TestRuleErrorsIncludeTheLine(t *testing.T) {
	for line, want := range map[string]string{
		"gw run reboot":           `unknown verb "run"`,
		"gw call":                 "expected a member or role, a verb and an object",
		"gw call a b":             "separate names with commas",
		"gw call a,":              "comma",
		"gw write r/{Name}/*":     "only placeholder is {name}",
		"gw call \x1b[2J":         "control character",
		"gw publish caf\xe9":      "not UTF-8",
		"gw call " + longObject(): "longer than",
	} {
		_, err := ParseRules("# rules\n\n" + line + "\n")
		if err == nil || !strings.HasPrefix(err.Error(), "line 3: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v", line, err)
		}
	}
}

func longObject() string { return strings.Repeat("x", maxObject+1) }

func FuzzRules(f *testing.F) {
	f.Add("sensor write readings/{name}/*, a*b # c\n* * *\n", "readings/s1/t")
	f.Fuzz(func(t *testing.T, text, object string) {
		rules, err := ParseRules(text)
		if err != nil {
			return
		}
		p := OfRoster([]Member{{curve.Key{1}, "s1", []string{"sensor"}}}, nil, rules)
		for _, verb := range verbs {
			if p.Allows(curve.Key{1}, verb, object) && !p.AllowsBelow(curve.Key{1}, verb, "") {
				t.Errorf("%s %q is allowed, but nothing below the empty prefix", verb, object)
			}
			if p.Allows(curve.Key{2}, verb, object) {
				t.Error("a key that is not listed is allowed")
			}
		}
	})
}

func TestParsedRules(t *testing.T) {
	object := strings.Repeat("x", 1024)
	rules, err := ParseRules("# comment\n\n  gw CALL a#1, b # c\ns1 write m/a b\n* * c d\ngw hold " + object)
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, "the result", rules, "[{3 gw call [a#1 b]} {4 s1 write [m/a b]} {5 * * [c d]} {6 gw hold ["+object+"]}]")
}
