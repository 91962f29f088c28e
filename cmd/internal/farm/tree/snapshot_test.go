package tree

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestTheIDDependsOnlyOnTheContent(t *testing.T) {
	id := func(text string) string { return take(t, write(t, t.TempDir(), files{"a": text})).ID() }
	if first := id("1"); first != id("1") || first == id("2") || !regexp.MustCompile(`^t[0-9a-f]{8}$`).MatchString(first) {
		t.Errorf("IDs: %s, %s, %s", first, id("1"), id("2"))
	}
}

func TestOnlyWantedFilesAreSent(t *testing.T) {
	all := files{}
	for i := range 10 {
		all[strconv.Itoa(i)] = strings.Repeat("x", i+1)
	}
	s := take(t, write(t, t.TempDir(), all))
	to := write(t, write(t, t.TempDir(), all), files{"1": "no", "8": "no"})
	m, err := Unpack(s.Packed)
	check.NoError(t, err)
	wanted, err := m.Restore(t.Context(), open(t, to), nil)
	check.NoError(t, err)
	if count, size := s.Count(wanted); string(wanted) != "\x02\x01" || count != 2 || size != 11 {
		t.Errorf("bitmap %x: %d files, %d bytes", wanted, count, size)
	}
	if count, _ := s.Count(Wanted{0xff}); count != 8 {
		t.Errorf("a short bitmap selects %d files", count)
	}
	if wanted.IsEmpty() || !(Wanted{0, 0}).IsEmpty() {
		t.Error("IsEmpty is wrong")
	}
	copyTo(t, s, to)
	wantFiles(t, to, all)
}

func TestEmptyFilesAreNotSent(t *testing.T) {
	if n := copyTo(t, take(t, write(t, t.TempDir(), files{"a": ""})), t.TempDir()); n != 0 {
		t.Errorf("%d files were sent", n)
	}
}

func TestAFileWithTheRightPrefixIsReplaced(t *testing.T) {
	want := files{"a": "abc"}
	to := write(t, t.TempDir(), files{"a": "abcdef"})
	copyTo(t, take(t, write(t, t.TempDir(), want)), to)
	wantFiles(t, to, want)
}

func TestEverySimilarTreeIsSearched(t *testing.T) {
	var similar []*os.Root
	for _, other := range []files{{}, {"a": "dir"}, {"a": "xyz"}, {"a": "abc"}} {
		similar = append(similar, open(t, write(t, t.TempDir(), other)))
	}
	if n := copyTo(t, take(t, write(t, t.TempDir(), files{"a": "abc"})), t.TempDir(), similar...); n != 0 {
		t.Errorf("%d files were sent", n)
	}
}

func TestTheLimitsOfASnapshot(t *testing.T) {
	dir := write(t, t.TempDir(), files{"a": "123", "b": "45"})
	for _, c := range []struct {
		entries int
		bytes   int64
		want    string
	}{
		{MaxEntries - 2, MaxBytes - 5, ""},
		{MaxEntries - 1, 0, "more than 250000 files"},
		{0, MaxBytes - 4, "more than 16 GiB"},
	} {
		l := lister{top: dir, entries: make([]entry, c.entries, c.entries+2), bytes: c.bytes}
		got := ""
		if err := l.list(t.Context(), ".", scope{}); err != nil {
			got = err.Error()
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// A hookContext calls hook whenever a copy checks for cancellation, which it does after each buffer.
type hookContext struct {
	context.Context
	hook func()
}

func (c hookContext) Err() error {
	c.hook()
	return nil
}

func TestAFileThatChangesIsReread(t *testing.T) {
	for changes, wantWarnings := range map[int]int{2: 0, 3: 1} {
		dir := write(t, t.TempDir(), files{"a": "x", "b": "next"})
		s := take(t, t.TempDir())
		s.Dir = dir
		left := changes
		grow := hookContext{t.Context(), func() {
			if left--; left >= 0 {
				check.NoError(t, os.WriteFile(filepath.Join(dir, "a"), []byte(strings.Repeat("x", 1+changes-left)), 0o644))
			}
		}}
		check.NoError(t, s.fill(grow, []entry{{kind: kindFile, path: "a"}, {kind: kindFile, path: "deleted"}, {kind: kindFile, path: "b"}}))
		to := t.TempDir()
		copyTo(t, s, to)
		wantFiles(t, to, files{"a": "xxx", "b": "next"})
		if len(s.Warnings) != wantWarnings {
			t.Errorf("after %d changes: %q", changes, s.Warnings)
		}
	}
}

func TestCancellationAndErrors(t *testing.T) {
	dir := write(t, t.TempDir(), files{"a": "abc"})
	s := take(t, dir)
	m, err := Unpack(s.Packed)
	check.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Take(ctx, dir, Filter{}); !errors.Is(err, context.Canceled) {
		t.Errorf("Take: %v", err)
	}
	if _, err := m.Restore(ctx, open(t, dir), nil); !errors.Is(err, context.Canceled) {
		t.Errorf("Restore: %v", err)
	}
	wantFiles(t, dir, files{"a": "abc"}) // An interrupted comparison must not count as a difference.
	if _, err := Take(t.Context(), filepath.Join(dir, "missing"), Filter{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: %v", err)
	}
	_, closed := io.Pipe()
	closed.Close()
	if err := s.Send(closed, Wanted{1}); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("Send: %v", err)
	}
}

func TestMakeWritableDoesNotFollowLinks(t *testing.T) {
	needUnix(t)
	dir := write(t, t.TempDir(), files{"a/b": "dir", "a/link": "link:../other", "other": "dir"})
	for _, name := range []string{"a/b", "a", "other"} {
		check.NoError(t, os.Chmod(filepath.Join(dir, name), 0o500))
	}
	makeWritable(open(t, dir), "a")
	for name, want := range map[string]fs.FileMode{"a": 0o700, "a/b": 0o700, "other": 0o500} {
		if info, _ := os.Stat(filepath.Join(dir, name)); info.Mode().Perm() != want {
			t.Errorf("%s has mode %v", name, info.Mode())
		}
	}
}

func TestGitVariablesAreIgnoredAndItsErrorsReported(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	dir := write(t, t.TempDir(), files{".gitignore": "*.log", "ignored.log": "", "tracked.log": ""})
	for _, args := range []string{"init", "add -f tracked.log"} {
		_, err := repository{dir: dir}.git(t.Context(), nil, strings.Fields(args)...)
		check.NoError(t, err)
	}
	for _, name := range []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"} {
		t.Setenv(name, filepath.Join(t.TempDir(), "outer"))
	}
	to := t.TempDir()
	copyTo(t, take(t, dir), to)
	wantFiles(t, to, files{".gitignore": "*.log", "tracked.log": ""})
	if _, err := Take(t.Context(), write(t, dir, files{".git": "not a repository"}), Filter{}); err == nil || !strings.Contains(err.Error(), "ignored files from git") {
		t.Errorf("a damaged repository: %v", err)
	}
}
