package filestore

import (
	"context"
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
	guarded := fileguard.With(t.Context(), func(filemq.SHA256, bool) error {
		text += "!"
		return os.WriteFile(filepath.Join(dir, "plan"), []byte(text), 0o600)
	})
	commit := func(ctx context.Context) error {
		p, err := s.Create(ctx, filemq.Entry{Path: "plan"})
		if err == nil {
			_, err = p.Commit(ctx, filemq.Entry{Path: "plan"})
		}
		return err
	}
	if err := commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{commit(guarded), s.Delete(guarded, "plan", time.Now())} {
		if !errors.Is(err, filemq.ErrChanged) {
			t.Errorf("the store returns %v", err)
		}
	}
	if got, err := os.ReadFile(filepath.Join(dir, "plan")); string(got) != text {
		t.Errorf("the file has %q, %v", got, err)
	}
}
