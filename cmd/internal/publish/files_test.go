package publish

import (
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestPublishAcceptsALinkedDirectory(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dir, "v12", "a"), "text")
	for name, target := range map[string]string{"latest": "v12", "v12/file": "a", "v12/loop": ".", "v12/broken": "nothing"} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Skipf("no symbolic links: %v", err)
		}
	}
	if _, err := os.Readlink(filepath.Join(dir, "latest")); err != nil {
		t.Skipf("no symbolic links: %v", err)
	}
	var p Job
	if err := p.collectFiles([]string{filepath.Join(dir, "latest")}); err != nil {
		t.Fatal(err)
	}
	if len(p.files) != 2 || p.files[0].name != "latest/a" || p.files[1].name != "latest/file" {
		t.Errorf("files: %+v", p.files)
	}
	if len(p.left.paths[dirLink]) != 1 || len(p.left.paths[brokenLink]) != 1 || p.left.failure() != nil {
		t.Errorf("left out: %+v", p.left)
	}
}

func TestSkippedFileListIsTruncatedAndEscaped(t *testing.T) {
	var left omissions
	for i := range 1000 {
		left.add(hiddenName, fmt.Sprint(".", i), nil)
	}
	left.addError("bell\a", &fs.PathError{Op: "open", Path: "bell\a", Err: fs.ErrPermission})
	var text, log strings.Builder
	left.report(&text, slog.New(slog.NewTextHandler(&log, nil)))
	for _, want := range []string{"1000 left out (hidden):\n  .0\n", "and 990 more", "pass --archive", "1 left out (unreadable):", ": permission denied\n"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in %q", want, &text)
		}
	}
	if strings.Count(text.String(), "\n") != 15 || strings.Contains(text.String(), "\a") {
		t.Errorf("printed %q", &text)
	}
	if !strings.Contains(log.String(), "file=.999 ") || left.failure() == nil {
		t.Errorf("the log lacks the last name, or nothing has failed: %v", left.failure())
	}
}

func TestPublishNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "pictures")
	for _, name := range []string{"a.jpg", "b.jpg", "2026/c.jpg", ".hidden/d.jpg", "a.jpg~", "Thumbs.db"} {
		hosttest.WriteFile(t, filepath.Join(dir, name), name)
	}
	t.Chdir(dir)
	for _, c := range []struct {
		args []string
		as   string
		want []string
	}{
		{[]string{"a.jpg", "b.jpg"}, "", []string{"a.jpg", "b.jpg"}},
		{[]string{"a.jpg", "2026"}, "", []string{"a.jpg", "2026/c.jpg"}},
		{[]string{"a.jpg"}, "best.jpg", []string{"best.jpg"}},
		{[]string{"a.jpg", "b.jpg", "2026"}, "", []string{"a.jpg", "b.jpg", "2026/c.jpg"}},
		{[]string{"a.jpg", "2026/"}, "", []string{"a.jpg", "2026/c.jpg"}},
		{[]string{"."}, "", []string{"pictures/2026/c.jpg", "pictures/a.jpg", "pictures/b.jpg"}},
		{[]string{dir}, "mine/all", []string{"mine/all/2026/c.jpg", "mine/all/a.jpg", "mine/all/b.jpg"}},
	} {
		p := Job{As: c.as}
		err := p.collectFiles(c.args)
		var names []string
		for _, f := range p.files {
			names = append(names, f.name)
		}
		if err != nil || !slices.Equal(names, c.want) {
			t.Errorf("%q as %q: %q, %v; want %q", c.args, c.as, names, err, c.want)
		}
	}
}

func TestAMissingArgumentIsAnErrorThatNamesTheFlag(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dir, "app.bin"), "program")
	_, err := NewJob([]string{filepath.Join(dir, "app.bin"), filepath.Join(dir, "app.conf")}, Options{Stderr: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "app.conf: there is no such file") || !strings.Contains(err.Error(), "--as") {
		t.Errorf("got %v", err)
	}
}

func TestATildeIsExpandedInPathsButNotInNames(t *testing.T) {
	home := hosttest.NewHome(t)
	if err := os.WriteFile(filepath.Join(home, "a"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	p := Job{As: "~/b"}
	if err := p.collectFiles([]string{"~/a"}); err != nil || len(p.files) != 1 || p.files[0].name != "~/b" {
		t.Errorf("a name is not a path: %+v, %v", p.files, err)
	}
}
