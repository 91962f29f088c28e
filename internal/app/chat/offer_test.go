package chat

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTypedPath(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("'quoted'", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for typed, want := range map[string]string{
		"a b.txt":       "a b.txt",
		"'a b.txt'":     "a b.txt",
		`"a b.txt"`:     "a b.txt",
		`'a b.txt"`:     `'a b.txt"`,
		"'quoted'":      "'quoted'",
		"'":             "'",
		"~/a":           filepath.Join(home, "a"),
		"'~/a b'":       filepath.Join(home, "a b"),
		`my\ notes.txt`: "my notes.txt",
		"sub/~/file":    "sub/~/file",
	} {
		if got := typedPath(typed); got != want {
			t.Errorf("%s is %s, want %s", typed, got, want)
		}
	}
}
