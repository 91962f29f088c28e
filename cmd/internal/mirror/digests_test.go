package mirror

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestWhichDigestsOutlastARun(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		isSure  bool
		then    func(t *testing.T, s *Source)
		isKnown bool
	}{
		"unchanged":                    {isSure: true, isKnown: true},
		"its version may miss a write": {},
		"edited":                       {isSure: true, then: func(t *testing.T, s *Source) { hosttest.WriteFile(t, s.Dir+"/file", "longer") }},
		"doubted":                      {isSure: true, then: func(_ *testing.T, s *Source) { s.Doubt("file") }},
		"another one is doubted":       {isSure: true, then: func(_ *testing.T, s *Source) { s.Doubt("other") }, isKnown: true},
		"distrusted":                   {isSure: true, then: func(_ *testing.T, s *Source) { s.Digests.Distrust() }},
		"no longer listed":             {isSure: true, then: func(_ *testing.T, s *Source) { s.Digests.keepOnly(nil) }},
		"damaged": {isSure: true, then: func(t *testing.T, s *Source) {
			check.NoError(t, os.Truncate(s.Digests.path, int64(len(headerFrame())+recordSize)))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, path := newListedSource(t.TempDir()), filepath.Join(t.TempDir(), "digests")
			hosttest.WriteFiles(t, s.Dir, "file")
			stat := func() fs.FileInfo { return check.Must(os.Stat(s.Dir + "/file")) }
			s.Digests = LoadDigests(path, s.Dir)
			s.Digests.remember("file", digestRecord{disk.VersionOf(stat()), tree.Digest{2}, row.isSure})
			check.NoError(t, s.Digests.Save())
			if row.then != nil {
				row.then(t, s)
			}
			s.Close()
			digest, isKnown := LoadDigests(path, s.Dir).Recall("file", stat())
			check.Equal(t, "the next run knows it", isKnown, row.isKnown)
			check.Equal(t, "the digest is right", !isKnown || digest == tree.Digest{2}, true)
		})
	}
}

// A sender skips its checks for secrets if it knows a version, so it may know only those that were checked.
func TestAVersionThatWasNotListedIsNotRemembered(t *testing.T) {
	t.Parallel()
	s := newListedSource(t.TempDir())
	hosttest.WriteFiles(t, s.Dir, "file")
	s.Select = func(string) func(string, fs.FileInfo) fs.FileInfo {
		return func(_ string, listed fs.FileInfo) fs.FileInfo {
			hosttest.WriteFile(t, s.Dir+"/file", "a secret that no listing has checked")
			return listed
		}
	}
	check.Equal(t, "the kind", check.Must(s.Scan(t.Context())).Listing.Get("file").Kind, tree.Growing)
	_, isKnown := s.Digests.Recall("file", check.Must(os.Stat(s.Dir+"/file")))
	check.Equal(t, "it is known", isKnown, false)
}
