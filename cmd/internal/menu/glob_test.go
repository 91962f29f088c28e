package menu

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// chdirWithFiles makes a new directory with these files the working directory.
func chdirWithFiles(t *testing.T, files ...string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, file := range files {
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestGlob(t *testing.T) {
	chdirWithFiles(t, "a.jpg", "B.JPG", "[1].png", "1.png", "é.txt", "notes", ".env", "x/c.jpg", "y/c.jpg", "y/d.txt", ".git/c.jpg")
	for pattern, want := range map[string]string{
		"*.jpg":     "B.JPG a.jpg",
		"./A*":      "./a.jpg",
		"?.txt":     "é.txt",
		"É*":        "é.txt",
		"[1]*":      "[1].png",
		"n*.*":      "notes",
		"*":         "1.png B.JPG [1].png a.jpg notes x y é.txt",
		".*":        ".env .git",
		"*/":        "x/ y/",
		"*/c.jpg":   "x/c.jpg y/c.jpg",
		"*/*.txt":   "y/d.txt",
		"y/*":       "y/c.jpg y/d.txt",
		"missing":   "missing",
		"[2].png":   "[2].png",
		"*.gif":     "",
		"*env":      "",
		"a.jpg?":    "",
		"missing/*": "",
		"*/missing": "",
	} {
		got, err := glob(pattern)
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %q (%v), want %s", pattern, got, err, want)
		}
		if errors.Is(err, errNoMatch) != (want == "") {
			t.Errorf("%s: got the error %v", pattern, err)
		}
	}
}

func TestGlobOfAnAbsolutePath(t *testing.T) {
	chdirWithFiles(t, "a.jpg")
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	dirs := []string{dir}
	if runtime.GOOS == "windows" {
		dirs = append(dirs, `\\?\`+dir)
	}
	for _, dir := range dirs {
		got, err := glob(filepath.Join(dir, "*.jpg"))
		if want := filepath.Join(dir, "a.jpg"); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q (%v), want %s", got, err, want)
		}
	}
}

func TestGlobKeepsAnExistingName(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot create such a file")
	}
	chdirWithFiles(t, "what?", "whats")
	if got, err := glob("what?"); !slices.Equal(got, []string{"what?"}) {
		t.Errorf("got %q (%v)", got, err)
	}
}
