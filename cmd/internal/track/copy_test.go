package track

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// "zyre track" wrote the sample. It copied same, edited and gone with the content "first", and
// then deleted gone. Never rewrite it.
func TestVersion1OfTheReceiptsOpens(t *testing.T) {
	dst := t.TempDir()
	receipts, err := os.ReadFile("testdata/v1.receipts")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{filestore.ReceiptsName: string(receipts), "same": "first", "edited": "mine!", "gone": "mine!"} {
		hosttest.WriteFile(t, filepath.Join(dst, name), text)
	}
	src := t.TempDir()
	hosttest.WriteFiles(t, src, "same", "edited", "gone")
	clitest.TrackOnce(t, 0, src, dst)
	check.Equal(t, "the copy", hosttest.Tree(t, dst), "edited=edited edited.changed-1=mine! gone=gone gone.changed-1=mine! same=same")
}

func TestTrackNamesTheFilesThatOutliveTheirSource(t *testing.T) {
	long.Only(t)
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "obsolete"), "text")
	hosttest.WriteFile(t, filepath.Join(dst, "obsolete"), "text")
	for _, isDeleted := range []bool{false, true} {
		code, _, stderr := clitest.Execute(t, "", "track", src, dst, "--for", "1ms")
		check.Equal(t, "the exit code", code, 0)
		check.Equal(t, "the file is named", strings.Contains(stderr, "obsolete"), isDeleted)
		check.NoError(t, os.RemoveAll(filepath.Join(src, "obsolete")))
	}
	clitest.WantFile(t, filepath.Join(dst, "obsolete"), "text")
}
