package tree

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// files describes a tree. A text may begin with "link:" or "program:", and "dir" is a folder.
type files map[string]string

func needUnix(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs links and executable bits")
	}
}

func write(t testing.TB, dir string, all files) string {
	t.Helper()
	for name, text := range all {
		name = filepath.Join(dir, name)
		check.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		check.NoError(t, os.RemoveAll(name))
		switch {
		case text == "dir":
			check.NoError(t, os.Mkdir(name, 0o755))
		case strings.HasPrefix(text, "link:"):
			check.NoError(t, os.Symlink(strings.TrimPrefix(text, "link:"), name))
		case strings.HasPrefix(text, "program:"):
			check.NoError(t, os.WriteFile(name, []byte(strings.TrimPrefix(text, "program:")), 0o755))
		default:
			check.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		}
	}
	return dir
}

// wantFiles compares a folder with a description, which has only the folders that are empty.
func wantFiles(t *testing.T, dir string, want files) {
	t.Helper()
	got := files{}
	check.NoError(t, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		check.NoError(t, err)
		rel := filepath.ToSlash(strings.TrimPrefix(name, dir+string(filepath.Separator)))
		text, _ := os.ReadFile(name)
		children, _ := os.ReadDir(name)
		switch target, err := os.Readlink(name); {
		case err == nil:
			got[rel] = "link:" + target
		case info.IsDir() && len(children) == 0 && name != dir:
			got[rel] = "dir"
		case info.IsDir():
		case info.Mode()&0o100 != 0:
			got[rel] = "program:" + string(text)
		default:
			got[rel] = string(text)
		}
		return nil
	}))
	if !maps.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func take(t testing.TB, dir string, skip ...string) *Snapshot {
	t.Helper()
	s, err := Take(t.Context(), dir, Filter{Skip: skip})
	check.NoError(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func open(t *testing.T, dir string) *os.Root {
	root, err := os.OpenRoot(dir)
	check.NoError(t, err)
	t.Cleanup(func() { root.Close() })
	return root
}

// copyTo copies a snapshot into dir, and returns the number of files that were sent.
func copyTo(t *testing.T, s *Snapshot, dir string, similar ...*os.Root) int {
	t.Helper()
	m, err := Unpack(s.Packed)
	check.NoError(t, err)
	root := open(t, dir)
	wanted, err := m.Restore(t.Context(), root, similar)
	check.NoError(t, err)
	var wire bytes.Buffer
	check.NoError(t, s.Send(&wire, wanted))
	check.NoError(t, m.Receive(t.Context(), root, wanted, &wire))
	if wire.Len() > 0 {
		t.Errorf("%d bytes were not read", wire.Len())
	}
	count, _ := s.Count(wanted)
	return count
}

func TestACopyIsExact(t *testing.T) {
	needUnix(t)
	want := files{
		"a/b/c": "c", ".hidden": "h", "run": "program:x", "empty": "dir", "nothing": "", "new\nline": "n",
		"a/up": "link:../run", "dangling": "link:gone", "large": strings.Repeat("0123456789", copyBuffer/4),
	}
	if runtime.GOOS == "linux" {
		want["\xff/latin\xe9"] = "no UTF-8"
	}
	to := t.TempDir()
	s := take(t, write(t, t.TempDir(), want))
	copyTo(t, s, to)
	wantFiles(t, to, want)
	if n := copyTo(t, s, to); n != 0 {
		t.Errorf("%d equal files were sent", n)
	}
}

func TestWhatARunHasChangedIsRestored(t *testing.T) {
	needUnix(t)
	want := files{"same": "s", "edited": "abc", "run": "program:x", "plain": "p", "d/f": "f", "file": "f", "l": "link:same", "gone": "g"}
	s := take(t, write(t, t.TempDir(), want))
	to := t.TempDir()
	copyTo(t, s, to)
	outside := write(t, t.TempDir(), files{"f": "outside"})
	write(t, to, files{
		"edited": "xyz", "run": "x", "plain": "program:p", "d": "link:" + outside, "file": "dir", "l": "link:/", "junk/deep/j": "j",
	})
	check.NoError(t, os.Remove(filepath.Join(to, "gone")))
	check.NoError(t, os.Chmod(filepath.Join(to, "junk/deep"), 0o500))
	old := time.Unix(1e9, 0)
	check.NoError(t, os.Chtimes(filepath.Join(to, "same"), old, old))
	if n := copyTo(t, s, to); n != 4 {
		t.Errorf("%d files were sent, want edited, d/f, file and gone", n)
	}
	wantFiles(t, to, want)
	wantFiles(t, outside, files{"f": "outside"})
	if info, _ := os.Stat(filepath.Join(to, "same")); !info.ModTime().Equal(old) {
		t.Error("an equal file has a new time")
	}
}

func TestSimilarTreesGiveTheirFiles(t *testing.T) {
	want := files{"a": "same", "b": "ours"}
	other := open(t, write(t, t.TempDir(), files{"a": "same", "b": "hers"}))
	to := t.TempDir()
	if n := copyTo(t, take(t, write(t, t.TempDir(), want)), to, other); n != 1 {
		t.Errorf("%d files were sent", n)
	}
	wantFiles(t, to, want)
}

func TestASnapshotOutlastsChanges(t *testing.T) {
	from := write(t, t.TempDir(), files{"a": "old", "b": "old", "log": "left out", "jobs/" + WorkspaceLockFile: ""})
	s := take(t, from, filepath.Join(from, "log"), "")
	write(t, from, files{"a": "newer", "b": "dir", "c": "new"})
	to := t.TempDir()
	copyTo(t, s, to)
	wantFiles(t, to, files{"a": "old", "b": "old"})
}

func TestLinksThatLeadOutAreNamed(t *testing.T) {
	needUnix(t)
	from, err := filepath.EvalSymlinks(t.TempDir())
	check.NoError(t, err)
	write(t, from, files{
		"f": "f", "absolute": "link:/etc", "up": "link:..", "d/up": "link:../../x", "self": "link:.", "twisted": "link:self/..",
		"d/inner": "link:" + from + "/f",
	})
	s := take(t, from)
	to := t.TempDir()
	copyTo(t, s, to)
	wantFiles(t, to, files{"f": "f", "self": "link:.", "d/inner": "link:../f"})
	if len(s.Warnings) != 4 {
		t.Errorf("remarks: %q", s.Warnings)
	}
}

func TestOtherContentIsRefused(t *testing.T) {
	announced := take(t, write(t, t.TempDir(), files{"a": "abc"}))
	for _, text := range []string{"xyz", "a"} {
		m, err := Unpack(announced.Packed)
		check.NoError(t, err)
		to := t.TempDir()
		var wire bytes.Buffer
		check.NoError(t, take(t, write(t, t.TempDir(), files{"a": text})).Send(&wire, Wanted{1}))
		if err := m.Receive(t.Context(), open(t, to), Wanted{1}, &wire); err == nil {
			t.Errorf("%q was taken", text)
		}
		wantFiles(t, to, files{})
	}
}

func TestGitDecidesWhatIsIgnored(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	top := write(t, t.TempDir(), files{
		".gitignore": "*.log\r\nbuild/\n!keep.log\n", "a.log": "", "keep.log": "", "tracked.log": "", "new": "",
		"build/o.log": "", "build/deep/o": "", "sub/b.log": "", "sub/b": "",
		"inner/.gitignore": "secret\n", "inner/secret": "", "inner/i.log": "",
	})
	verify := func(dir, want string) {
		t.Helper()
		var got []string
		for _, e := range take(t, filepath.Join(top, dir)).manifest.entries {
			if e.isFile() {
				got = append(got, e.path)
			}
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: got %q, want %s", dir, got, want)
		}
	}
	verify(".", ".gitignore inner/.gitignore keep.log new sub/b") // without a repository
	for _, args := range []string{"init", "init inner", "add -f tracked.log"} {
		_, err := repository{dir: top}.git(t.Context(), nil, strings.Fields(args)...)
		check.NoError(t, err)
	}
	verify(".", ".gitignore inner/.gitignore inner/i.log keep.log new sub/b tracked.log")
	verify("sub", "b")
	verify("build", "deep/o o.log")
	verify("build/deep", "o")
	t.Setenv("PATH", "")
	if _, err := Take(t.Context(), top, Filter{}); err == nil || !strings.Contains(err.Error(), "install git") {
		t.Errorf("without git: %v", err)
	}
}
