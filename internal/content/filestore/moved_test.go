package filestore

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
)

// A store whose directory was moved accepts no files, because users would not find them.
func TestMovedDirectory(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows moves no folder that is open")
	}
	dir := filepath.Join(t.TempDir(), "inbox")
	mkdir := func() {
		if err := os.Mkdir(dir, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	mkdir()
	s := open(t, quick(dir))
	begun := filemq.Entry{Path: "begun", Size: 1}
	p, err := s.Create(t.Context(), begun)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.WriteAt([]byte("1"), 0); err != nil {
		t.Fatal(err)
	}
	takes := func(want error) {
		t.Helper()
		if err := s.Moved(); !errors.Is(err, want) {
			t.Errorf("Moved is %v, want %v", err, want)
		}
		p, err := s.Create(t.Context(), filemq.Entry{Path: "new", Size: 1})
		if !errors.Is(err, want) {
			t.Errorf("Create returns %v, want %v", err, want)
		}
		if err == nil {
			_ = p.Discard()
		}
	}
	takes(nil)
	if err := os.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	takes(ErrMoved)
	mkdir()
	takes(ErrMoved)
	if _, err := p.Commit(t.Context(), begun); !errors.Is(err, ErrMoved) {
		t.Errorf("Commit returns %v", err)
	}
	if err := errors.Join(os.Remove(dir), os.Rename(dir+".old", dir)); err != nil {
		t.Fatal(err)
	}
	takes(nil)
}

func TestAllNamesArePublishedAndAccepted(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		cfg.AllNames = true
		write(t, cfg.Dir, ".env", "1")
		write(t, cfg.Dir, ".git/config", "2")
		write(t, cfg.Dir, "x.ln", "/etc/hostname")
		s := open(t, cfg)
		entries(t, s, ".env", ".git/config", "x.ln")
		becomes(t, s, "x.ln", "/etc/hostname")
		write(t, cfg.Dir, ".new", "3")
		entries(t, s, ".env", ".git/config", ".new", "x.ln")
		if _, err := s.Create(t.Context(), filemq.Entry{Path: ownDir + "/journal", Size: 1}); err == nil {
			t.Error("a file for the store's own folder is accepted")
		}
		p, err := s.Create(t.Context(), filemq.Entry{Path: ".hidden", Size: 0})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Commit(t.Context(), filemq.Entry{Path: ".hidden", Size: 0}); err != nil {
			t.Error(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		// A Store without AllNames ignores these names, and reports no deletion.
		cfg.AllNames = false
		write(t, cfg.Dir, "plain", "4")
		s = open(t, cfg)
		entries(t, s, "plain")
		if st, err := s.Snapshot(t.Context()); err != nil || len(st.Entries) != 1 {
			t.Errorf("%v, %v", st.Entries, err)
		}
	})
}
