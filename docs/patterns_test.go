//go:build long

package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestPatternsHaveExamples checks that each pattern of the page names a test of
// examples/patterns, and that the page names all of them.
func TestPatternsHaveExamples(t *testing.T) {
	files, err := filepath.Glob("../examples/patterns/*_test.go")
	if err != nil || len(files) == 0 {
		t.Fatal("no examples", err)
	}
	missing := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range regexp.MustCompile(`(?m)^func (Test\w+)\(t `).FindAllStringSubmatch(string(text), -1) {
			missing[f[1]] = true
		}
	}
	example := regexp.MustCompile("^\\| .* \\| .* \\| `(Test\\w+)` \\|$")
	all := len(missing)
	for line := range strings.Lines(readPage(t, "docs/reference/patterns.md")) {
		if !strings.HasPrefix(line, "| ") || strings.HasPrefix(line, "| pattern ") {
			continue
		}
		name := example.FindStringSubmatch(strings.TrimSpace(line))
		if name == nil {
			t.Errorf("no example: %s", line)
			continue
		}
		if _, known := missing[name[1]]; !known {
			t.Errorf("examples/patterns has no %s", name[1])
		}
		missing[name[1]] = false
	}
	for name, unnamed := range missing {
		if unnamed {
			t.Errorf("the page does not name %s", name)
		}
	}
	if all < 25 {
		t.Errorf("only %d examples", all)
	}
}
