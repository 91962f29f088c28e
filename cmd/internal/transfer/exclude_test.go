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
