//go:build long

package track

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTrackPreservesModifiedCopies(t *testing.T) {
	t.Parallel()
	src := t.TempDir()
	dst := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dst, "seeded"), "first") // it is never copied
	names := []string{"seeded", "sub/deleted", "replaced"}
	for _, name := range names {
		hosttest.WriteFile(t, filepath.Join(src, name), "first")
	}
	r := clitest.Start(t, nil, "track", src, dst)
	r.Want("DELIVERED sub/deleted")
	r.Want("DELIVERED replaced")
	for _, name := range names {
		hosttest.WriteFile(t, filepath.Join(dst, name), "mine!")
	}
	hosttest.WriteFile(t, filepath.Join(src, "seeded"), "second")
	hosttest.WriteFile(t, filepath.Join(src, "replaced"), "second")
	if err := os.RemoveAll(filepath.Join(src, "sub")); err != nil {
		t.Fatal(err)
	}
	wantWarning(t, r, "keeping sub/deleted, which the source lacks, because the copy was modified")
	hosttest.AwaitFile(t, filepath.Join(dst, "seeded"), "second")
	hosttest.AwaitFile(t, filepath.Join(dst, "replaced"), "second")
	wantWarning(t, r, "to=replaced.changed-1")
	r.Interrupt()

	hosttest.WriteFile(t, filepath.Join(dst, "replaced"), "mine again")
	r = clitest.Start(t, nil, "track", src, dst)
	wantWarning(t, r, "keeping sub/deleted")
	r.Want("DELIVERED replaced")
	for name, want := range map[string]string{
		"seeded.changed-1": "mine!", "sub/deleted": "mine!", "replaced.changed-1": "mine!", "replaced.changed-2": "mine again",
	} {
		clitest.WantFile(t, filepath.Join(dst, name), want)
	}
}

// The first releases wrote a journal, and no receipts.
func TestTrackProtectsCopiesWithoutReceipts(t *testing.T) {
	t.Parallel()
	src := t.TempDir()
	dst := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "edited"), "first")
	hosttest.WriteFile(t, filepath.Join(src, "same"), "first")
	clitest.TrackOnce(t, 0, src, dst)
	store := check.Must(filestore.Open(filestore.Config{Dir: src, Quiet: -1})) // They had a journal in the source too.
	check.NoError(t, errors.Join(store.Settle(t.Context()), store.Close()))
	hosttest.WriteFile(t, filepath.Join(dst, "edited"), "mine!")
	err := errors.Join(os.Remove(filepath.Join(dst, ".filemq", "receipts")), os.Remove(filepath.Join(src, "edited")), os.Remove(filepath.Join(src, "same")))
	if err != nil {
		t.Fatal(err)
	}
	r := clitest.Start(t, nil, "track", src, dst)
	wantWarning(t, r, "keeping edited")
	r.Want("RETRACTED same")
	clitest.WantFile(t, filepath.Join(dst, "edited"), "mine!")
}
