package console

import (
	"strings"
	"testing"
)

func TestAGlobForAnotherToolIsRefusedWithItsSpelling(t *testing.T) {
	for glob, want := range map[string]string{
		"*,v":          `write '*\,v'`,
		"!keep":        `'\!keep'`,
		"+ keep":       "cannot be negated",
		"- *.log":      "write '*.log'",
		`\.log$`:       "regular expression",
		`^build`:       "regular expression",
		`.*\.log`:      "regular expression",
		"*.(log|tmp)":  "regular expression",
		"*.log, build": "write --exclude '*.log' --exclude 'build'",
		"*.log;*.tmp":  "write --exclude '*.log' --exclude '*.tmp'",
		"*.log|*.tmp":  "write --exclude '*.log' --exclude '*.tmp'",
		"*.log *.tmp":  "write --exclude '*.log' --exclude '*.tmp'",
		"a\r\nb":       "write --exclude 'a' --exclude 'b'",
		`src\*.log`:    "write 'src/*.log'",
		`.\.env`:       "write './.env'",
		`f\d.txt`:      "regular expression",
		`"a","b"`:      "write --exclude 'a' --exclude 'b'",
		`build\cache`:  "write 'build/cache'",
		`"*.log"`:      "write '*.log'",
		"build\r":      "write 'build'",
	} {
		if err := CheckGlobSyntax("exclude", glob); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", glob, err, want)
		}
	}
	for _, glob := range []string{
		"*.{log,tmp}", "[!a]*", "[^a]*", `\!keep`, `a\,b`, `\^a\$`, ".*", ".*.swp", `\.git`, "~$*", "$RECYCLE.BIN", "My Documents",
		"Screenshot *.png", "-x", "copy (1)", "it's", "a!", "junit-{slot}.xml", "c++/**",
	} {
		if err := CheckGlobSyntax("exclude", glob); err != nil {
			t.Errorf("%q: %v", glob, err)
		}
	}
}
