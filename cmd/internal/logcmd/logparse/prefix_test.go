package logparse

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Each line of levels.txt has the expected level, a space, and the input.
func TestLevelsOfPlainText(t *testing.T) {
	for _, row := range rowsOf("levels.txt") {
		level, line, _ := strings.Cut(row, " ")
		for _, line := range []string{line, "\x1b[31m" + line + "\x1b[0m"} {
			check.Equal(t, line, parseAll(line), []Record{{Level: namedLevel(level), Text: line}})
		}
	}
}
