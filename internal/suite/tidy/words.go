package tidy

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// unfinished matches the markers for unfinished work. The parts are joined here so that this file does not match itself.
var unfinished = regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|X` + `XX)\b`)

// planned matches a marker that has an owner and a reason.
var planned = regexp.MustCompile(`\bTO` + `DO\(\w+\): \w+ \w+`)

// elsewhere matches paths outside the repository, which mean nothing in a clone: a sibling directory, or a
// directory of one machine.
var elsewhere = regexp.MustCompile(`\.\./sha` + `red\b|(^|[^\w./])/(ho` + `me|ro` + `ot|wo` + `rk|tm` + `p)/\w`)

// hints has a part of every text that those patterns match. Searching for them first is many times as fast.
var hints = []string{"TO" + "DO", "FIX" + "ME", "X" + "XX", "../sha", "/home", "/root", "/wo" + "rk", "/tmp"}

// Words reports markers of unfinished work, and paths outside the repository.
func Words(t *Tree) []Finding {
	var found []Finding
	for _, text := range t.Texts {
		if generated(text.Path) {
			continue
		}
		n := 0
		for line := range strings.Lines(text.Body) {
			n++
			if !slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(line, hint) }) {
				continue
			}
			line = planned.ReplaceAllString(line, "")
			for _, rule := range []struct {
				re   *regexp.Regexp
				says string
			}{
				{unfinished, "marks unfinished work: finish it, or write TO" + "DO(name): and the reason"},
				{elsewhere, "is outside the repository"},
			} {
				if hit := rule.re.FindString(line); hit != "" {
					found = append(found, Finding{text.Path, n, fmt.Sprintf("%q %s", hit, rule.says)})
				}
			}
		}
	}
	return found
}

// generated identifies generated files, which may contain arbitrary text.
func generated(p string) bool {
	return path.Base(p) == "go.sum" || path.Base(p) == "package-lock.json"
}
