package dirstore

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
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
