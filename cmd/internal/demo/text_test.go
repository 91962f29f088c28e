package demo

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func TestNarratorFitsTheTerminal(t *testing.T) {
	story := strings.Repeat("a few words ", 50)
	for _, width := range []int{console.MinPageWidth, 40, console.PageWidth} {
		var shown strings.Builder
		n := &textWriter{out: &shown, width: width}
		n.para(story)
		n.fact("%s", story)
		n.title("The end")
		longest := 0
		for line := range strings.Lines(shown.String()) {
			longest = max(longest, utf8.RuneCountInString(strings.TrimSuffix(line, "\n")))
		}
		if longest > width || longest < width-len("words ") || !strings.HasSuffix(shown.String(), "\n\nThe end\n") {
			t.Errorf("width %d: the longest line has %d columns:\n%s", width, longest, &shown)
		}
	}
}
