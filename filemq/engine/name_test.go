package engine

import (
	"errors"
	"strings"
	"testing"
)

func TestNames(t *testing.T) {
	for _, good := range []string{"a", "a/b", ".a", "a..b", "...", "ä/日本", "a b", `a\b`, strings.Repeat("x", 255)} {
		if err := CheckName(good); err != nil {
			t.Errorf("%q: %v", good, err)
		}
		if err := CheckPath("/" + good); err != nil {
			t.Errorf("/%q: %v", good, err)
		}
	}
	for _, bad := range []string{"", "/", "/a", "a/", "a//b", ".", "..", "../a", "a/..", "a/../b", "a/./b", "a\x00", "a\nb", "\xff",
		"a\x7f", strings.Repeat("x", 256), strings.Repeat("x/", 2048) + "x"} {
		if err := CheckName(bad); !errors.Is(err, ErrName) {
			t.Errorf("%.20q: %v", bad, err)
		}
		if err := CheckPath("/" + bad); bad != "" && !errors.Is(err, ErrName) {
			t.Errorf("/%.20q: %v", bad, err)
		}
	}
	if err := CheckPath("a"); !errors.Is(err, ErrName) {
		t.Error("a path without a slash")
	}
	if err := CheckPath("/"); err != nil {
		t.Error(err)
	}
}

func TestBelowMatchesWholeSegments(t *testing.T) {
	for _, c := range []struct{ path, dir, want string }{
		{"/photos/a/b", "/photos", "a/b"},
		{"/photos/a/b", "/", "photos/a/b"},
		{"/photos/a/b", "/photos/a/b", "b"},
		{"/a", "/a", "a"},
		{"/photosets/a", "/photos", ""},
		{"/photos", "/photos/a", ""},
		{"/other", "/photos", ""},
	} {
		got, ok := Below(c.path, c.dir)
		if got != c.want || ok != (c.want != "") {
			t.Errorf("%s below %s: %q, %v", c.path, c.dir, got, ok)
		}
		if ok && c.path != c.dir && Join(c.dir, got) != c.path {
			t.Errorf("%s and %s make %s", c.dir, got, Join(c.dir, got))
		}
	}
}

func TestOverlap(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{{"/a", "/a/b", true}, {"/a/b", "/a", true}, {"/a", "/a", true}, {"/", "/a", true}, {"/a", "/", true}, {"/a", "/ab", false}, {"/a/b", "/a/c", false}} {
		if got := Overlap(c.a, c.b); got != c.want {
			t.Errorf("%s and %s: %v", c.a, c.b, got)
		}
	}
}
