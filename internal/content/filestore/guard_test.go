package filestore

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// A guard may take long to read a large file, and a user may save it meanwhile.
func TestFileModifiedDuringTheGuardIsKept(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(Config{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	text := "mine"
	guarded := fileguard.Terms{Guard: func(filemq.SHA256, bool) error {
		text += "!"
		return os.WriteFile(filepath.Join(dir, "plan"), []byte(text), 0o600)
	}}
	commit := func(terms fileguard.Terms) error {
		p, err := s.CreateWith(filemq.Entry{Path: "plan"}, terms)
		if err == nil {
			_, err = p.CommitWith(t.Context(), filemq.Entry{Path: "plan"}, terms)
		}
		return err
	}
	if err := commit(fileguard.Terms{}); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{commit(guarded), s.DeleteWith("plan", time.Now(), guarded)} {
		if !errors.Is(err, filemq.ErrChanged) {
			t.Errorf("the store returns %v", err)
		}
	}
	if got, err := os.ReadFile(filepath.Join(dir, "plan")); string(got) != text {
		t.Errorf("the file has %q, %v", got, err)
	}
}
