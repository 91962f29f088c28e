package transfer

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestExclusions(t *testing.T) {
	files := []string{"build", "build/a.o", "src/build", "src/build/b.log", "src/c.o", "e\u0301"}
	for pattern, want := range map[string]string{
		"build":                      "build build/a.o src/build src/build/b.log",
		"build/":                     "build/a.o src/build/b.log",
		"/build":                     "build build/a.o",
		"./src/build":                "src/build src/build/b.log",
		"project/src/c.o":            "src/c.o",
		"{/build/, project/src/c.o}": "build/a.o src/c.o",
		"*.o":                        "build/a.o src/c.o",
		"src/**/*.{o,a}":             "src/c.o",
		"\u00e9":                     "e\u0301",
	} {
		var l Exclusions
		check.NoError(t, l.Set(pattern))
		l = l.Below(filepath.Join(t.TempDir(), "project"))
		matches := slices.DeleteFunc(slices.Clone(files), func(name string) bool { return !l.Match(name, false) })
		check.Equal(t, pattern, strings.Join(matches, " "), want)
	}
	for _, pattern := range []string{"", "/", ".", "../a", "[a", strings.Repeat("{a,b}", mirror.MaxAlternatives+1)} {
		check.Equal(t, pattern+" is rejected", new(Exclusions).Set(pattern) != nil, true)
	}
}

func TestEveryReadingOfAPathIsExcluded(t *testing.T) {
	home := hosttest.NewHome(t)
	t.Chdir(home)
	first := strings.Split(filepath.ToSlash(home), "/")[1]
	files := []string{".env", "tool/.env", "v[2]/.env", first + "/.env"}
	for _, name := range files {
		hosttest.WriteFile(t, filepath.Join("disk/tool", name), "")
	}
	hosttest.Symlink(t, "disk/tool", "linked")
	hosttest.Symlink(t, "disk", "mount")
	hosttest.Symlink(t, "v[2]", "disk/tool/current")
	for _, c := range []struct{ source, pattern, want string }{
		{"linked", home + "/disk/tool/.env", ".env"},
		{"linked", "disk/tool/.env", ".env"},
		{"disk/tool", home + "/linked/.env", ".env"},
		{"disk/tool", "./linked/.e*", ".env"},
		{"disk/tool", "~/linked/*/.env", strings.Join(files[1:], " ")},
		{"disk/tool", home + "/*/tool/.env", ".env"},
		{"disk/tool", "mount/t*/.env", ".env"},
		{"disk/tool", "tool/.env", ".env tool/.env"},
		{"disk/tool", "/tool/.env", "tool/.env"},
		{"disk/tool", "current/.env", "v[2]/.env"},
		{"disk/tool", "/current", ""},
		{"linked", "*/.env", strings.Join(files, " ")},
		{"linked", "/*/.env", strings.Join(files[1:], " ")},
		{"linked", "*/*", strings.Join(files[1:], " ")},
		{"linked", "**/linked/.env", ".env"},
		{"linked", "**/disk/tool/.env", ".env"},
		{"linked", home + "/**/disk/tool/.env", ".env"},
		{".", "*/.env", strings.Join(files[1:], " ")},
		{"linked", home + "/disk/other/.env", ""},
		{"linked", home + "/linked", ""},
	} {
		var l Exclusions
		check.NoError(t, l.Set(c.pattern))
		l = l.Below(c.source)
		matches := slices.DeleteFunc(slices.Clone(files), func(name string) bool { return !l.Match(name, false) })
		check.Equal(t, c.pattern+" in "+c.source, strings.Join(matches, " "), c.want)
	}
	for pattern, want := range map[string]bool{".env": true, "linked/.env": true, home + "/disk/tool/.env": true, "other/.env": false, ".env/": false} {
		var l Exclusions
		check.NoError(t, l.Set(pattern))
		check.Equal(t, pattern+" matches an argument", l.MatchPath("linked/.env", false, "."), want)
	}
	var l Exclusions
	check.NoError(t, l.Set("disk/"))
	check.Equal(t, "a parent", l.MatchPath("disk/tool/.env", false, "."), true)
	check.Equal(t, "a parent of the source too", l.MatchPath("disk/tool/.env", false, "disk/other"), false)
}

func TestAPatternMustNotExcludeTheSourceByAccident(t *testing.T) {
	t.Chdir(t.TempDir())
	hosttest.WriteFiles(t, ".", "app/app/f", "lib/f")
	for pattern, isRefused := range map[string]bool{
		"app/*": true, "./app/**": true, "**/app/**": true,
		"/app/*": false, "/**/app/**": false, "app/*/": false, "app/*.o": false, "*/*": false, "lib/*": false,
	} {
		var l Exclusions
		check.NoError(t, l.Set(pattern))
		check.Equal(t, pattern, errors.Join(l.Check("app"), l.Check("lib")) != nil, isRefused)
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
		for pattern := range strings.FieldsSeq(patterns) {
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

func TestAPatternInAnotherSyntaxMustMatchAName(t *testing.T) {
	with, without := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, with, "deep/!x", "a,b/file")
	hosttest.WriteFiles(t, without, "x", "a", "b")
	for _, pattern := range []string{"!x", "a,b", "a,b/", "/a,b/*"} {
		var l Exclusions
		check.NoError(t, l.Set(pattern))
		check.NoError(t, l.CheckSyntax(without, with))
		check.Equal(t, pattern+" is refused", l.CheckSyntax(without, filepath.Join(without, "x"), filepath.Join(without, "none")) != nil, true)
	}
	var l Exclusions
	check.NoError(t, l.Set("!x"))
	check.NoError(t, l.CheckSyntax(filepath.Join(with, "deep", "!x"))) // an argument

	l = nil
	check.NoError(t, l.Set(`{!}x`))
	check.NoError(t, l.CheckSyntax(without))
	check.Equal(t, "the escaped pattern matches", l.Match("!x", false), true)
}
