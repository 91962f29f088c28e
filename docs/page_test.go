//go:build long

// Package docs tests the documentation: its commands run, its programs compile, and
// its tables name what exists.
package docs

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// repository is the path from this directory to the root of the repository.
const repository = ".."

// block is a fenced code block of a page.
type block struct {
	page     string // path from the root of the repository
	line     int    // number of its first line of text
	language string
	copyOf   string // the file that a comment above the block names as its source
	text     string
}

// readPage returns a page, by its path from the root of the repository.
func readPage(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(repository, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// pages returns the paths of all Markdown pages of the repository.
func pages(t *testing.T) []string {
	t.Helper()
	var all []string
	err := fs.WalkDir(os.DirFS(repository), ".", func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "node_modules" || d.Name() == ".git") {
			return fs.SkipDir
		}
		if strings.HasSuffix(p, ".md") {
			all = append(all, p)
		}
		return err
	})
	if err != nil || len(all) < 10 {
		t.Fatalf("found %d pages: %v", len(all), err)
	}
	return all
}

// blocksOf returns the code blocks of a page.
func blocksOf(t *testing.T, page string) []block {
	t.Helper()
	var all []block
	var now *block
	before := ""
	for i, line := range strings.Split(readPage(t, page), "\n") {
		language, fence := strings.CutPrefix(line, "```")
		switch {
		case fence && now == nil:
			now = &block{page: page, line: i + 2, language: language}
			if path, ok := strings.CutPrefix(before, "<!-- "); ok {
				now.copyOf = strings.TrimSuffix(path, " -->")
			}
		case fence:
			all, now = append(all, *now), nil
		case now != nil:
			now.text += line + "\n"
		}
		before = line
	}
	return all
}

// goTool returns the path of the go command, and skips the test without one.
func goTool(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("go")
	if err != nil {
		t.Skip("needs the go tool")
	}
	return path
}

// binDir contains the zyre executable that the tests of this package build.
var binDir string

// quickLink omits the debug information, which takes half of the time of linking.
const quickLink = "-ldflags=-s"

// build builds zyre once for all tests.
var build = sync.OnceValue(func() error {
	program := filepath.Join(binDir, "zyre")
	cmd := exec.Command("go", "build", quickLink, "-buildvcs=false", "-o", program, "./cmd/zyre")
	cmd.Dir = repository
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
})

// zyreDir builds zyre, and returns the directory that contains it.
func zyreDir(t *testing.T) string {
	t.Helper()
	goTool(t)
	if err := build(); err != nil {
		t.Fatal(err)
	}
	return binDir
}

func TestMain(m *testing.M) {
	long.Overlap()
	os.Exit(hosttest.Isolate(func() int {
		home, _ := os.UserHomeDir() // Isolate has set it, and removes it
		binDir = filepath.Join(home, "bin")
		return m.Run()
	}))
}
