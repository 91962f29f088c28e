package filestore

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// stableFile returns the path of a small file that Link hashes immediately.
func stableFile(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "file", text)
	path := filepath.Join(dir, "file")
	st := check.Must(statDirect(path))
	check.Eventually(t, "a final stamp", func() bool { return st.isFinal(time.Now()) })
	return path
}

func TestAFileThatLinkHasHashedFollowsTheUsualRules(t *testing.T) {
	path := stableFile(t, "linked")
	s := open(t, Config{Dir: t.TempDir(), Quiet: -1, Scan: time.Hour, NoWatch: true, Files: 2})
	entries(t, s)
	write(t, s.cfg.Dir, "hidden", "in the directory")
	for _, name := range []string{"hidden", "plain", "too-many"} {
		check.NoError(t, s.Link(name, path))
		check.NoError(t, s.Settle(t.Context()))
	}
	got := entries(t, s, "hidden", "plain")
	check.Equal(t, "the digest of a name that the directory has too", got["hidden"].SHA256, sha256.Sum256([]byte("in the directory")))
	check.Equal(t, "the digest of a linked file", got["plain"].SHA256, sha256.Sum256([]byte("linked")))

	c := check.Must(s.Open(t.Context(), "plain"))
	defer c.Close()
	check.NoError(t, os.WriteFile(path, []byte("edited"), 0o600))
	if _, err := c.ReadAt(make([]byte, 6), 0); !errors.Is(err, filemq.ErrChanged) {
		t.Errorf("reading a file that has changed since Link returns %v", err)
	}
}

func TestAFileThatLinkHasHashedWaitsForItsWriter(t *testing.T) {
	stalled, complete := stableFile(t, "first half"), stableFile(t, "whole")
	var isClosed atomic.Bool
	cfg := Config{Dir: t.TempDir(), Quiet: time.Millisecond, Scan: 50 * time.Millisecond, NoWatch: true}
	cfg.IsIncomplete = func(path string) bool { return path == stalled && !isClosed.Load() }
	s := open(t, cfg)
	entries(t, s)
	check.NoError(t, s.Link("first", stalled))
	check.NoError(t, s.Link("second", complete))
	check.Eventually(t, "the complete file is published", func() bool { return s.index.get("second") != nil })
	check.Equal(t, "the file of the stalled writer is published", s.index.get("first") != nil, false)
	isClosed.Store(true)
	entries(t, s, "first", "second")
}
