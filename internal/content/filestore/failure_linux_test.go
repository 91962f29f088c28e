package filestore

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// mounted mounts a new file system in memory.
func mounted(t *testing.T, options string) string {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("dirstore", dir, "tmpfs", 0, options); err != nil {
		t.Skipf("no file system of its own, which takes root: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, 0); err != nil {
			t.Errorf("unmount: %v", err)
		}
	})
	return dir
}

// visible lists a directory without the files of the store.
func visible(t *testing.T, dir string) (names []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == ownDir {
			return filepath.SkipDir
		}
		if rel, _ := filepath.Rel(dir, p); rel != "." {
			names = append(names, rel)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func TestFullDisk(t *testing.T) {
	cfg := scanOnceConfig(mounted(t, "size=1m"))
	s := open(t, cfg)
	big := bytes.Repeat([]byte("0123456789"), 200_000)
	small := big[:300_000]

	// An announced file is refused before any byte is sent.
	_, err := s.Create(t.Context(), announced("big", big))
	if !errors.Is(err, filemq.ErrFull) {
		t.Errorf("Create: %v", err)
	}
	// A file of unknown size fails when the disk is full, and is removed.
	p, err := s.Create(t.Context(), filemq.Entry{Path: "big", Size: filemq.Unknown})
	if err != nil {
		t.Fatal(err)
	}
	n, err := p.WriteAt(big, 0)
	if !errors.Is(err, filemq.ErrFull) || !strings.Contains(err.Error(), "big") || n >= len(big) {
		t.Errorf("WriteAt: %d bytes, %v", n, err)
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	// An announced file that fails can be continued later.
	p, err = s.Create(t.Context(), announced("small", small))
	if err != nil {
		t.Fatal(err)
	}
	write(t, cfg.Dir, "ballast", string(big[:900_000]))
	n, err = p.WriteAt(small, 0)
	if !errors.Is(err, filemq.ErrFull) || n >= len(small) {
		t.Errorf("WriteAt: %d bytes, %v", n, err)
	}
	_ = p.Close() // the disk may have no room for the list of ranges
	if got := visible(t, cfg.Dir); len(got) != 1 || got[0] != "ballast" {
		t.Errorf("there is %q", got)
	}
	if err := os.Remove(filepath.Join(cfg.Dir, "ballast")); err != nil {
		t.Fatal(err)
	}
	if err := deliver(t, s, "small", small); err != nil {
		t.Errorf("with room again: %v", err)
	}
}

func TestJournalOnAFullDisk(t *testing.T) {
	cfg := quick(mounted(t, "size=256k"))
	s := open(t, cfg)
	entries(t, s)
	write(t, cfg.Dir, "ballast", "")
	if err := exec.Command("dd", "if=/dev/zero", "of="+filepath.Join(cfg.Dir, "ballast"), "bs=4k").Run(); err == nil {
		t.Fatal("the disk does not end")
	}
	for i := range 300 { // empty files take no room on this disk, but in the journal
		write(t, cfg.Dir, strings.Repeat("x", 200)+string(rune('A'+i%26))+strings.Repeat("y", i/26), "")
	}
	count(t, s, 301)
	if err := os.Remove(filepath.Join(cfg.Dir, "ballast")); err != nil {
		t.Fatal(err)
	}
	count(t, s, 300)
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	_, got := reload(t, cfg.Dir)
	written := map[string]bool{}
	for _, r := range got {
		written[r.entry.Path] = true
	}
	if len(written) != 301 {
		t.Errorf("with room again, %d names are in the journal, want 300 files and a deletion", len(written))
	}
	count(t, open(t, cfg), 300)
}

func TestAnInboxThatCannotBeWritten(t *testing.T) {
	dir := mounted(t, "size=1m")
	cfg := scanOnceConfig(dir)
	s := open(t, cfg)
	data := []byte("content")
	if err := deliver(t, s, "before", data); err != nil {
		t.Fatal(err)
	}
	p, err := s.Create(t.Context(), announced("begun", data))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.WriteAt(data, 0); err != nil {
		t.Fatal(err)
	}
	// A mount can't become read-only while a file is open for writing, but a directory can.
	if err := os.Mkdir(filepath.Join(dir, "ro"), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := unix.Mount("dirstore", filepath.Join(dir, "ro"), "tmpfs", unix.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		// s is still open, and may be scanning the directory.
		if err := unix.Unmount(filepath.Join(dir, "ro"), unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	err = deliver(t, s, "ro/file", data)
	if err == nil || !strings.Contains(err.Error(), "ro/file") {
		t.Errorf("delivered to a folder that is read-only: %v", err)
	}
	if _, err := p.Commit(t.Context(), announced("begun", data)); err != nil {
		t.Errorf("another file: %v", err)
	}
	if got := visible(t, dir); strings.Join(got, " ") != "before begun ro" {
		t.Errorf("there is %q", got)
	}

	// A read-only directory can't receive files, but it can be published.
	ro := filepath.Join(dir, "ro")
	if _, err := Open(scanOnceConfig(ro)); err == nil || !strings.Contains(err.Error(), "read-only") {
		t.Errorf("opened: %v", err)
	}
	only := scanOnceConfig(ro)
	only.ReadOnly = true
	entries(t, open(t, only))
}

// foldingMount mounts a file system that ignores case: exFAT in user space.
func foldingMount(t *testing.T) string {
	t.Helper()
	long.Only(t)
	driver, err := exec.LookPath("mount.exfat-fuse")
	if err != nil {
		t.Skip("no file system where case does not matter: install exfat-fuse")
	}
	if os.Getuid() != 0 {
		t.Skip("mounting takes root")
	}
	image := filepath.Join(t.TempDir(), "image")
	run := func(name string, args ...string) string {
		out, err := exec.Command(name, args...).CombinedOutput()
		if err != nil {
			t.Skipf("%s: %v: %s", name, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	write(t, filepath.Dir(image), "image", "")
	if err := os.Truncate(image, 16<<20); err != nil {
		t.Fatal(err)
	}
	run("mkfs.exfat", image)
	device := run("losetup", "-f", "--show", image)
	t.Cleanup(func() { run("losetup", "-d", device) })
	dir := t.TempDir()
	run(driver, device, dir)
	t.Cleanup(func() { run("umount", dir) })
	return dir
}

func TestNamesThatCollideOnTheFileSystem(t *testing.T) {
	cfg := scanOnceConfig(foldingMount(t))
	s := open(t, cfg)
	for _, name := range []string{"README", "Dir/Sub/file"} {
		if err := deliver(t, s, name, []byte("first")); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"readme", "Readme", "dir/Sub/file", "Dir/sub/other", "DIR/other", "Dir/Sub/FILE", "readme/x"} {
		err := deliver(t, s, name, []byte("second"))
		if !errors.Is(err, fs.ErrExist) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{"README", "Dir/Sub/file", "Dir/Sub/other", "Other/file"} {
		if err := deliver(t, s, name, []byte("third")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	// Names that the file system treats as the store's own directory.
	s = open(t, cfg)
	for _, name := range []string{".FILEMQ/journal", "Dir/.FILEMQ", "readme"} {
		if err := deliver(t, s, name, []byte("x")); err == nil {
			t.Errorf("%s was taken", name)
		}
	}
}

func TestFileWithADifferentSpelling(t *testing.T) {
	cfg := quick(foldingMount(t))
	cfg.NoWatch = true
	write(t, cfg.Dir, "README", "text")
	s := open(t, cfg)
	entries(t, s, "README")
	if err := os.Rename(filepath.Join(cfg.Dir, "README"), filepath.Join(cfg.Dir, "x")); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(cfg.Dir, "x"), filepath.Join(cfg.Dir, "readme")); err != nil {
		t.Fatal(err)
	}
	entries(t, s, "readme")
	start := time.Now()
	for time.Since(start) < 5*cfg.Scan {
		if _, err := s.Snapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	entries(t, s, "readme")
}
