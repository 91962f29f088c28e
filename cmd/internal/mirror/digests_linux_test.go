package mirror

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"regexp"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// loadSample loads the digests of the directory whose path is in a sample.
func loadSample(path string) *Digests {
	dir := regexp.MustCompile(`(/[\w.]+)+/mirrors/site`).Find(check.Must(os.ReadFile(path)))
	return LoadDigests(path, string(dir))
}

// The samples are from the archives of the releases in cmd/zyre/testdata/stored. Never rewrite them. No copy of a file
// has the original's inode and change time, so the test supplies those from the archive's output/mirror-stat.
func TestTheDigestsOfRelease10AreUsed(t *testing.T) {
	inodes := map[string]uint64{"kept": 9979604, "deleted": 9979761}
	wantDigests(t, "testdata/digests-4715233", 1799419730_879374874, 1799423330_876236852, inodes)
}

func TestTheDigestsOfRelease11AreUsed(t *testing.T) {
	inodes := map[string]uint64{"kept": 10135296, "deleted": 10135297}
	wantDigests(t, "testdata/digests-0962ed4", 1799577892_836827383, 1799581492_833434772, inodes)
}

// wantDigests checks that a sample knows the files with these inodes. The times are in nanoseconds since 1970.
func wantDigests(t *testing.T, sample string, modified, changed int64, inodes map[string]uint64) {
	t.Helper()
	d := loadSample(sample)
	check.Equal(t, "the records", len(d.Names()), len(inodes))
	for name, inode := range inodes {
		content := []byte(name + "\n")
		stat := &syscall.Stat_t{Ino: inode, Ctim: syscall.NsecToTimespec(changed)}
		info := check.Must(fs.Stat(fstest.MapFS{name: {Data: content, ModTime: time.Unix(0, modified), Sys: stat}}, name))
		got, isKnown := d.Recall(name, info)
		check.Equal(t, name+" is known", isKnown, true)
		check.Equal(t, name, got, sha256.Sum256(content))

		stat.Ctim.Sec++
		_, isKnown = d.Recall(name, info)
		check.Equal(t, name+" is known after a change", isKnown, false)
	}
}

func TestTheDigestsOfRelease8AreNotTrusted(t *testing.T) {
	d := loadSample("testdata/digests-daa147d")
	check.Equal(t, "records that may have missed a write through a mapping", len(d.Names()), 0)
}
