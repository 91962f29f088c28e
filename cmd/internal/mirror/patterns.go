package mirror

import (
	"encoding/json"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// MaxAlternatives limits the commas in a pattern, because each pair of braces multiplies the time to match it.
const MaxAlternatives = 32

// A Pattern is a normalized argument of --exclude.
type Pattern struct {
	Glob       string `json:"glob"`
	IsAnchored bool   `json:"anchored,omitempty"` // it matches the whole name, and not only the last segment
	IsForDirs  bool   `json:"dirs,omitempty"`
}

// Matches reports whether the pattern matches a name in normalization form C. It ignores the parents.
func (p Pattern) Matches(name string, isDir bool) bool {
	if !p.IsAnchored {
		name = path.Base(name)
	}
	return (isDir || !p.IsForDirs) && doublestar.MatchUnvalidated(p.Glob, name)
}

// Patterns say which names a mirror leaves out.
type Patterns []Pattern

// Cover reports whether a name, or one of its parents, is excluded.
func (all Patterns) Cover(name string, isDir bool) bool {
	if len(all) == 0 {
		return false
	}
	for name = norm.NFC.String(name); name != ""; name = tree.Parent(name) {
		if slices.ContainsFunc(all, func(p Pattern) bool { return p.Matches(name, isDir) }) {
			return true
		}
		isDir = true
	}
	return false
}

var word = regexp.MustCompile(`[\pL\pM\pN]+`)

// byWords returns a function like Cover, for which a wildcard matches no part of a word: "core*" covers "core.1", but
// not "cores". It omits the patterns that test single characters.
func (all Patterns) byWords() func(name string, isDir bool) bool {
	delimit := func(text string) string { return word.ReplaceAllString(text, "\x00$0\x00") }
	var delimited Patterns
	for _, p := range all {
		if !strings.ContainsAny(p.Glob, "?[") {
			p.Glob = delimit(p.Glob)
			delimited = append(delimited, p)
		}
	}
	return func(name string, isDir bool) bool { return len(delimited) > 0 && delimited.Cover(delimit(name), isDir) }
}

// maxExpansions limits the patterns of a peer once their braces are expanded, and so the time to match a name.
const maxExpansions = 10_000

// areValid reports whether the patterns of a peer are well-formed, and few enough.
func (all Patterns) areValid() bool {
	expansions := 0.0
	for _, p := range all {
		// There are the most if all braces have equally many alternatives.
		braces, commas := float64(max(1, strings.Count(p.Glob, "{"))), float64(strings.Count(p.Glob, ","))
		expansions += math.Pow(1+commas/braces, braces)
		if expansions > maxExpansions || !doublestar.ValidatePattern(p.Glob) {
			return false
		}
	}
	return true
}

// String returns the patterns as in tree.Feeder.Excludes.
func (all Patterns) String() string {
	if len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // It has only strings and flags.
	return string(text)
}

// feederExcludes reports whether a mirror excludes one of its directories.
func feederExcludes(f tree.Feeder, dir string) bool {
	var all Patterns
	return json.Unmarshal([]byte(f.Excludes), &all) == nil && all.Cover(dir, true)
}
