package filestore

import (
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// wrongCache has a wrong digest for every file, until it has forgotten one.
type wrongCache struct{ forgotten atomic.Int32 }

func (c *wrongCache) Recall(string, fs.FileInfo) (hooks.Digests, bool) {
	return hooks.Digests{SHA256: [32]byte{1}}, c.forgotten.Load() == 0
}
func (*wrongCache) Remember(string, fs.FileInfo, hooks.Digests) {}
func (c *wrongCache) Forget(string)                             { c.forgotten.Add(1) }

func TestRereadDoubtsEachDigestOnce(t *testing.T) {
	t.Parallel()
	cfg, cache, outside := quick(t.TempDir()), &wrongCache{}, t.TempDir()
	cfg.Digests = cache
	s := open(t, cfg)
	write(t, outside, "file", "content")
	check.NoError(t, s.Link("file", filepath.Join(outside, "file")))
	for range 4 {
		check.Eventually(t, "the digest is final", func() bool { r := s.index.get("file"); return r != nil && r.exact })
		s.Reread("file")
		s.Reread("missing")
	}
	check.Equal(t, "the digest is still wrong", entries(t, s, "file")["file"].SHA256 == [32]byte{1}, false)
	check.Equal(t, "the digests that were doubted", cache.forgotten.Load(), 2)
}
