package transfer

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestExclusions(t *testing.T) {
	files := []string{"build", "build/a.o", "src/build", "src/build/b.log", "src/c.o", "e\u0301"}
	for pattern, want := range map[string]string{
		"build":           "build build/a.o src/build src/build/b.log",
		"build/":          "build/a.o src/build/b.log",
		"/build":          "build build/a.o",
		"./src/build":     "src/build src/build/b.log",
		"project/src/c.o": "src/c.o",
		"*.o":             "build/a.o src/c.o",
		"src/**/*.{o,a}":  "src/c.o",
		"\u00e9":          "e\u0301",
	} {
		var l Exclusions
		check.NoError(t, l.Set(pattern))
		l = l.Below(filepath.Join(t.TempDir(), "project"))
		matches := slices.DeleteFunc(slices.Clone(files), func(name string) bool { return !l.Match(name, false) })
		check.Equal(t, pattern, strings.Join(matches, " "), want)
	}
	for _, pattern := range []string{"", "/", ".", "../a", "[a", strings.Repeat("{a,b}", maxAlternatives+1)} {
		check.Equal(t, pattern+" is rejected", new(Exclusions).Set(pattern) != nil, true)
	}
}

func TestExclusionsWarnOnceOfNestedMatches(t *testing.T) {
	for patterns, want := range map[string]int{
		"config/key":         1,
		"config/key con*/k*": 2,
		"config/key/":        0,
		"/config/key":        0,
		"./config/key":       0,
		"**/config/key":      0,
		"fig/key":            0,
		"config/key shop":    0,
	} {
		var l Exclusions
		for _, pattern := range strings.Fields(patterns) {
			check.NoError(t, l.Set(pattern))
		}
		warnings := 0
		l.WarnWith(func(text string) {
			warnings++
			check.Equal(t, text+" names the file", strings.Contains(text, "shop/config/key"), true)
		})
		for _, name := range []string{"config/key", "shop/config/key", "shop/old/config/key"} {
			below := l.Below("project")
			below.Match(name, false)
		}
		check.Equal(t, "warnings of "+patterns, warnings, want)
	}
}
