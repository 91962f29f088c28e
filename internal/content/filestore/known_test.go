package filestore

import (
	"crypto/sha256"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestRereadDoubtsEachDigestOnce(t *testing.T) {
	t.Parallel()
	cfg := quick(t.TempDir())
	s := open(t, cfg)
	write(t, cfg.Dir, "file", "content")
	final := func() (r *record) {
		check.Eventually(t, "the digest is final", func() bool { r = s.index.get("file"); return r != nil && r.exact })
		return r
	}
	wrong := *final()
	wrong.entry.SHA256 = [32]byte{1}
	s.index.put(&wrong)
	s.Reread("missing")
	s.Reread("file")
	check.Equal(t, "the digest", final().entry.SHA256, sha256.Sum256([]byte("content")))
	s.Reread("file")
	doubted := final()
	s.Reread("file")
	check.Equal(t, "the record is kept", s.index.get("file") == doubted, true)
}
