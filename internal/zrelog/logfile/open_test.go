//go:build long

package logfile

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestOneCollectorPerFile(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	first, err := Create(t.Context(), "mesh.db", sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	spellings := []string{"mesh.db", "./mesh.db", filepath.Join(dir, "mesh.db")}
	if os.Symlink("mesh.db", "link.db") == nil && os.Symlink(".", "here") == nil { // Windows may not allow it.
		spellings = append(spellings, "link.db", "here/link.db")
	}
	wantRefused := func(when string) {
		t.Helper()
		for _, path := range spellings {
			second, err := Create(t.Context(), path, sqlite.Options{Sync: true})
			if err == nil {
				second.Close()
			}
			if err == nil || !strings.Contains(err.Error(), "another collector is using "+path) {
				t.Errorf("%s, a second collector on %s: %v, want a refusal", when, path, err)
			}
		}
	}
	wantRefused("at first")
	for _, opt := range []sqlite.Options{{ReadOnly: true}, {}} {
		other, err := Open(t.Context(), "mesh.db", opt)
		if err != nil {
			t.Fatalf("opening the log with %+v beside its collector: %v", opt, err)
		}
		other.Close()
	}
	if err := Rotate(t.Context(), "mesh.db", "old.db", slog.New(slog.DiscardHandler)); err != nil {
		t.Fatalf("rotating the log: %v", err)
	}
	wantRefused("after a rotation")

	first.Close()
	next, err := Create(t.Context(), "mesh.db", sqlite.Options{})
	if err != nil {
		t.Fatalf("after the first collector has stopped: %v", err)
	}
	next.Close()
}

func TestCollectorWarnsOfALockThatItCannotOpen(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mesh.db")
	if err := os.Mkdir(path+".lock", 0o700); err != nil {
		t.Fatal(err)
	}
	var logged bytes.Buffer
	s, err := Create(t.Context(), path, sqlite.Options{Logger: slog.New(slog.NewTextHandler(&logged, nil))})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
	if !strings.Contains(logged.String(), "cannot lock the log") {
		t.Errorf("logged %q, want a warning", &logged)
	}
}
