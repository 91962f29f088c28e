//go:build long

package mutants

import (
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

func TestReplaceFitsRenamedCode(t *testing.T) {
	const old, new = "if quiet > cfg.Expired {\n…\n}\nping(p, …)", "if false {\n…\n}\nping(p, …)\nping(p, 1)"
	src := func(age, cfg, ping string) string {
		return "{\n\tif " + age + " > " + cfg + ".Expired {\n\t\tx()\n\t\ty()\n\t}\n\t" + ping + "(p, 2)\n}"
	}
	for _, names := range [][3]string{{"quiet", "cfg", "ping"}, {"p.live.age", "e.limits", "e.ask"}} {
		got, err := replace(src(names[0], names[1], names[2]), old, new)
		want := "{\n\tif false {\n\t\tx()\n\t\ty()\n\t}\n" + names[2] + "(p, 2)\n" + names[2] + "(p, 1)\n}"
		if err != nil || got != want {
			t.Errorf("got %v\n%s\nwant\n%s", err, got, want)
		}
	}
	for _, c := range []struct{ src, old, new, want string }{
		{"a = 1\nb = 1", "x = 1", "", "fits 2 places"},
		{"a = nil", "x = y", "", "fits 0 places"},
		{"a = b", "x = x", "", "fits 0 places"},
		{"a = 10", "x = 1", "", "fits 0 places"},
		{"a = 1", "x = 1", "y = 1", "y is not in the old text"},
		{"a = 1", "x = 1", "x = …", "more is omitted"},
	} {
		if _, err := replace(c.src, c.old, c.new); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q for %q in %q: got %v, want %q", c.new, c.old, c.src, err, c.want)
		}
	}
}

// part matches one part of a pattern: omitted lines, omitted text, space, a word, a string
// or any other character.
var part = regexp.MustCompile(`\n\s*…\s*\n\s*|…|\s+|\b[a-z]\w*(?:\.[a-z]\w*)*|\w+|"[^"]*"|[^\w\s]`)

// replace replaces the one place in src that old matches by new. Both are Go code as gofmt
// writes it, without comments, in which
//
//   - a name without capitals stands for any such name, the same each time. p.box.sent is
//     one name, and so is now; cfg.Evasive is the name cfg and the field Evasive.
//   - … stands for anything on the same line, and on a line of its own for any lines.
//
// The names in new are those of old. Packages and what is exported keep their names.
func replace(src, old, new string) (string, error) {
	pattern, holes := "", []string(nil)
	for _, p := range part.FindAllString(strings.TrimSpace(old), -1) {
		switch {
		case p == "…":
			pattern += `(.*?)`
		case strings.Contains(p, "…"):
			pattern += `(\s(?s:.*?)\s)`
		case strings.TrimSpace(p) == "":
			pattern += `\s+`
		case isName(p):
			pattern += `\b([a-z]\w*(?:\.[a-z]\w*)*)\b`
		case word.MatchString(p):
			pattern += `\b` + p + `\b`
		default:
			pattern += regexp.QuoteMeta(p)
		}
		if isName(p) || strings.Contains(p, "…") {
			holes = append(holes, strings.TrimSpace(p))
		}
	}
	var found []match
	for _, at := range regexp.MustCompile(pattern).FindAllStringSubmatchIndex(src, -1) {
		if m, ok := bind(src, at, holes); ok {
			found = append(found, m)
		}
	}
	if len(found) != 1 {
		return "", fmt.Errorf("the edit fits %d places, and must fit one: adapt it to the function", len(found))
	}
	m := found[0]
	text, err := m.fill(new)
	return src[:m.start] + text + src[m.end:], err
}

// match is a place that matches a pattern.
type match struct {
	start, end int
	names      map[string]string
	omitted    []string // the text that each … stands for
}

// bind returns what the holes of a pattern stand for at one place. A name always stands
// for the same name, and never for a keyword.
func bind(src string, at []int, holes []string) (match, bool) {
	m := match{start: at[0], end: at[1], names: map[string]string{}}
	for i, hole := range holes {
		text := src[at[2*i+2]:at[2*i+3]]
		if hole == "…" {
			m.omitted = append(m.omitted, text)
			continue
		}
		if known := m.names[hole]; !isName(text) || known != "" && known != text {
			return m, false
		}
		m.names[hole] = text
	}
	return m, true
}

// fill returns the source that a pattern stands for.
func (m *match) fill(pattern string) (string, error) {
	var b strings.Builder
	parts := part.FindAllString(pattern, -1)
	for i, p := range parts {
		name, known := m.names[p]
		switch {
		case strings.Contains(p, "…"):
			if len(m.omitted) == 0 {
				return "", errors.New("more is omitted in the new text than in the old")
			}
			p, m.omitted = m.omitted[0], m.omitted[1:]
		case known:
			p = name
		case isName(p) && (i+1 == len(parts) || parts[i+1] != "."): // otherwise it is the name of a package
			return "", fmt.Errorf("%s is not in the old text: it would not outlast a rename", p)
		}
		b.WriteString(p)
	}
	return b.String(), nil
}

var word = regexp.MustCompile(`^\w+$`)

// isName reports whether a part is a name without capitals that Go does not reserve.
func isName(p string) bool {
	return p[0] >= 'a' && p[0] <= 'z' && !token.IsKeyword(p) && types.Universe.Lookup(p) == nil
}
