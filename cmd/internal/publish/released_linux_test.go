package publish

import (
	"crypto/sha1"
	"crypto/sha256"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The sample is from the archive of release 0.8.0 in cmd/zyre/testdata/stored. Never rewrite it. No copy of a file
// has the original's inode and change time, so the test supplies those from the archive's output/mirror-stat.
func TestReleasedDigestCacheIsNotTrusted(t *testing.T) {
	const (
		modified = 1798985753_481267422
		changed  = 1798989353_477806130
	)
	dirs := []string{t.TempDir()}
	sample := string(check.Must(os.ReadFile("testdata/digests-daa147d")))
	hosttest.WriteFile(t, loadIndex(dirs).path, sample)
	check.Equal(t, "records that may have missed a write through a mapping", len(loadIndex(dirs).records), 0)

	hosttest.WriteFile(t, loadIndex(dirs).path, string(headerFrame())+sample) // The records have the same format.
	x := loadIndex(dirs)
	inodes := map[string]uint64{"kept": 9981272, "deleted": 9981273}
	check.Equal(t, "records", len(x.records), len(inodes))
	for path := range x.records {
		_, name, _ := strings.Cut(path, "/mirrors/site/")
		content := []byte(name + "\n")
		stat := &syscall.Stat_t{Ino: inodes[name], Ctim: syscall.NsecToTimespec(changed)}
		info := check.Must(fs.Stat(fstest.MapFS{name: {Data: content, ModTime: time.Unix(0, modified), Sys: stat}}, name))
		got, _ := x.Recall(path, info)
		check.Equal(t, name, got, hooks.Digests{SHA1: sha1.Sum(content), SHA256: sha256.Sum256(content)})

		stat.Ctim.Sec++
		_, isKnown := x.Recall(path, info)
		check.Equal(t, name+" is known after a change", isKnown, false)
	}
}
