package farm

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAJobLogWithZeros(t *testing.T) {
	line := func(input string) string { return "1\tjob\t" + input + "\tw\t\t1\t0\t\t\tok\n" }
	zeros := strings.Repeat("\x00", 600)
	head := logHeader + "\n"
	for name, c := range map[string]struct{ text, done, note string }{
		"intact":              {head + line("a"), "a", ""},
		"only zeros":          {zeros, "", "was renamed"},
		"zero tail":           {head + line("a") + zeros, "a", "contains zeros"},
		"zeros for a newline": {head + strings.TrimSpace(line("a")) + zeros + line("b"), "ab", "contains zeros"},
		// The halves of two lines must not combine into a result for b.
		"spliced": {head + line("b")[:8] + zeros + line("c")[8:] + zeros + line("a"), "a", "contains zeros"},
	} {
		path := filepath.Join(t.TempDir(), "jobs")
		hosttest.WriteFile(t, path, c.text)
		var notes strings.Builder
		l, err := openLog(path, "job", true, &notes)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		done := ""
		for _, input := range []string{"a", "b", "c"} {
			if l.claim(input) != nil {
				done += input
			}
		}
		if done != c.done || !strings.Contains(notes.String(), c.note) || (notes.Len() == 0) != (c.note == "") {
			t.Errorf("%s: the jobs %q are done, with the note %q", name, done, &notes)
		}
		if err := errors.Join(l.begin(""), l.close()); err != nil {
			t.Error(err)
		}
		if aside, _ := os.ReadFile(path + ".damaged"); (string(aside) == c.text) != (c.text == zeros) {
			t.Errorf("%s: %d bytes were set aside", name, len(aside))
		}
	}
}
