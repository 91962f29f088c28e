package letters

import (
	"path/filepath"
	"testing"
)

// Only a loss of power shows that a commit was not flushed, so the test asks SQLite.
func TestCommitsAreFlushed(t *testing.T) {
	s, err := openStore(filepath.Join(t.TempDir(), "box.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	const full = 2
	var level int
	if err := s.write.QueryRow("PRAGMA synchronous").Scan(&level); err != nil || level < full {
		t.Errorf("synchronous is %d (%v), want FULL", level, err)
	}
}
