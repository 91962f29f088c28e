package shared

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// TestAFileRecovers makes writes fail, as on a full disk. When writes work again, the file must
// have all entries.
func TestAFileRecovers(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	log := slog.New(slog.DiscardHandler)
	f, err := openFile(path, "x", log, func([]byte) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	m := engine.NewMap(zyre.ID{1}, engine.Limits{})
	m.Keep()
	write := func(key string) {
		if err := m.Set(1_800_000_000_000, key, []byte("value"), 0, false); err != nil {
			t.Fatal(err)
		}
		f.append(m.Stored())
	}
	write("before")
	if err := f.f.Close(); err != nil {
		t.Fatal(err)
	}
	write("lost")
	if !f.failed {
		t.Fatal("a write to a closed file succeeds")
	}
	if err := f.open(os.O_APPEND); err != nil {
		t.Fatal(err)
	}
	write("between") // a write that succeeds does not bring back the lost one
	now := time.Now()
	if err := f.tidy(m, now); err != nil && f.failed {
		t.Fatal(err)
	}
	write("after")
	if err := f.close(m); err != nil {
		t.Error(err)
	}
	read := engine.NewMap(zyre.ID{2}, engine.Limits{})
	f, err = openFile(path, "x", log, func(entry []byte) error { return read.Load(1_800_000_000_000, entry) })
	if err != nil {
		t.Fatal(err)
	}
	if keys := read.Keys(""); len(keys) != 4 {
		t.Errorf("the file has %q", keys)
	}
	if err := f.close(read); err != nil {
		t.Error(err)
	}
}

func TestFilesOfOtherKinds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	for text, want := range map[string]string{
		"zyre": "", "zyre map 1 y\n": "choose another file", "zyre map 2 x\n": "use a newer go-zyre", "hello": "choose another file",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := openFile(path, "x", slog.New(slog.DiscardHandler), nil)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
		if err == nil {
			_ = errors.Join(f.f.Close(), f.lock.Close()) // nothing was written
		}
	}
}

func TestADeviceIsNoFile(t *testing.T) {
	if _, err := openFile(os.DevNull, "x", slog.New(slog.DiscardHandler), nil); err == nil {
		t.Error("a device is accepted as a file")
	}
}

// TestARewrittenFileKeepsLinkAndMode makes a map rewrite its file, which other users may read.
func TestARewrittenFileKeepsLinkAndMode(t *testing.T) {
	dir := t.TempDir()
	real, path := filepath.Join(dir, "real.map"), filepath.Join(dir, "x.map")
	if err := errors.Join(os.WriteFile(real, nil, 0o600), os.Chmod(real, 0o640)); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("real.map", path); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	before, err := os.Stat(real)
	if err != nil {
		t.Fatal(err)
	}
	f, err := openFile(path, "x", slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	f.failed = true // so that it is rewritten
	if err := f.close(engine.NewMap(zyre.ID{1}, engine.Limits{})); err != nil {
		t.Fatal(err)
	}
	if to, err := os.Readlink(path); err != nil || to != "real.map" {
		t.Errorf("the link leads to %q, %v", to, err)
	}
	if after, err := os.Stat(path); err != nil || after.Mode() != before.Mode() || os.SameFile(before, after) {
		t.Errorf("the file is %v, %v, was %v", after, err, before)
	}
}

// A file that is moved away is written again. One that a user has put in its place stays.
func TestAFileThatIsMoved(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	f, err := openFile(path, "x", slog.New(slog.DiscardHandler), nil)
	m := engine.NewMap(zyre.ID{1}, engine.Limits{})
	if err := errors.Join(err, m.Set(1_800_000_000_000, "key", []byte("value"), 0, false)); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path, path+".1"); err != nil {
		t.Skip("this system moves no open file: ", errors.Join(err, f.close(m)))
	}
	err = f.tidy(m, time.Now())
	if text, _ := os.ReadFile(path); err != nil || !strings.Contains(string(text), "value") {
		t.Errorf("the new file has %q, %v", text, err)
	}
	if err := errors.Join(os.Rename(path, path+".2"), os.WriteFile(path, []byte("a backup"), 0o600)); err != nil {
		t.Fatal(err)
	}
	err = f.close(m)
	if text, _ := os.ReadFile(path); err == nil || !strings.Contains(err.Error(), "another file now") || string(text) != "a backup" {
		t.Errorf("the user's file has %q, %v", text, err)
	}
}
