package publish

import (
	"io/fs"
	"maps"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestIndexKeepsOnlyTheVersionsThatWereListed(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFiles(t, dir, "same", "edited")
	stat := func(name string) fs.FileInfo { return check.Must(os.Stat(dir + "/" + name)) }
	listed := map[string]fs.FileInfo{"same": stat("same"), "edited": stat("edited")}
	hosttest.WriteFile(t, dir+"/edited", "a secret that no listing has checked")
	digests := hooks.Digests{SHA1: [20]byte{1}, SHA256: [32]byte{2}}
	x := loadIndex([]string{dir})
	x.Remember("same", stat("same"), digests)
	x.Remember("edited", stat("edited"), digests)
	check.NoError(t, x.save(maps.All(listed)))

	recall := func(name string) hooks.Digests {
		d, _ := loadIndex([]string{dir}).Recall(name, stat(name))
		return d
	}
	check.Equal(t, "an unchanged file", recall("same"), digests)
	check.Equal(t, "a file that changed after it was listed", recall("edited"), hooks.Digests{})
	check.NoError(t, os.Truncate(x.path, recordSize))
	check.Equal(t, "after damage", recall("same"), hooks.Digests{})
}

func TestIndexForgetsItsLastDigest(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFiles(t, dir, "file")
	listed := map[string]fs.FileInfo{"file": check.Must(os.Stat(dir + "/file"))}
	x := loadIndex([]string{dir})
	x.Remember("file", listed["file"], hooks.Digests{})
	check.NoError(t, x.save(maps.All(listed)))
	x.Forget("file")
	check.NoError(t, x.save(maps.All(listed)))
	_, isKnown := loadIndex([]string{dir}).Recall("file", listed["file"])
	check.Equal(t, "the next run knows it", isKnown, false)
}
