package tree

import (
	"path"
	"strings"
	"testing"
)

func TestMatching(t *testing.T) {
	for _, c := range []struct{ pattern, match, mismatch, skippedDir string }{
		{"./out/", "out/a/b", "outer", "src"},
		{"*.xml", "a.xml", "d/a.xml", "d"},
		{"a/*/c.png", "a/b/c.png", "a/c.png", "a/b/d"},
		{"a/**/*.png", "a/b/c/d.png", "b/d.png", "ab"},
		{"{a/b,c}/x", "a/b/x", "b/x", "a/b/y"},
		{"\u00e9/x", "e\u0301/x", "e/x", "e"},
		{"e\u0301/x", "\u00e9/x", "e/x", "e"},
	} {
		list, err := ParsePatterns([]string{c.pattern})
		if err != nil || !list.Matches(c.match) || list.Matches(c.mismatch) || list.MayMatchBelow(c.skippedDir) {
			t.Errorf("%+v: %v", c, err)
		}
		for dir := path.Dir(c.match); dir != "."; dir = path.Dir(dir) {
			if !list.MayMatchBelow(dir) {
				t.Errorf("%s would not be searched for %s", dir, c.pattern)
			}
		}
	}
}

func TestBadPatterns(t *testing.T) {
	for _, pattern := range []string{"", "/etc", "..", "a/../../b", "[", strings.Repeat("{a,b}", 13), strings.Repeat("a", 1025)} {
		if _, err := ParsePatterns([]string{pattern}); err == nil {
			t.Errorf("%q was accepted", pattern)
		}
	}
}
