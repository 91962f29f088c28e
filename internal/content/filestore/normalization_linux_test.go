package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

const (
	composed   = "caf\u00e9"
	decomposed = "cafe\u0301"
)

func decomposingDisk(t *testing.T) string {
	t.Helper()
	long.Only(t)
	dir := t.TempDir()
	hosttest.MountDecomposingDisk(t, dir)
	return dir
}

// rescanned waits for a scan, and then until a store publishes exactly these files.
func rescanned(t *testing.T, s *Store, want ...string) {
	t.Helper()
	s.Rescan()
	check.NoError(t, s.Settle(t.Context()))
	entries(t, s, want...)
}

func TestReceivedFilesKeepTheirSpelling(t *testing.T) {
	cfg := quick(decomposingDisk(t))
	s := open(t, cfg)
	mixed := composed + "/" + decomposed + composed
	for _, text := range []string{"first", "second"} {
		check.NoError(t, deliver(t, s, mixed, []byte(text)))
		check.NoError(t, deliver(t, s, composed+".txt", []byte(text)))
		rescanned(t, s, composed+".txt", mixed)
		check.NoError(t, s.Close())
		s = open(t, cfg)
		rescanned(t, s, composed+".txt", mixed)
	}
	check.NoError(t, s.Delete(t.Context(), mixed, time.Now()))
	check.Equal(t, "the disk", visible(t, cfg.Dir), []string{decomposed + ".txt"})

	write(t, cfg.Dir, composed+"/mine", "the user's") // The directory is no longer claimed.
	rescanned(t, s, decomposed+"/mine", composed+".txt")
}

func TestASecondSpellingIsAConflict(t *testing.T) {
	for _, names := range [][2]string{{composed, decomposed}, {decomposed, composed}} {
		first, second := names[0], names[1]
		cfg := quick(decomposingDisk(t))
		s := open(t, cfg)
		late := check.Must(s.Create(t.Context(), announced(second, nil)))
		check.NoError(t, deliver(t, s, first, []byte("first")))
		guard := func(filemq.SHA256, bool) error { return errors.New("the guard was asked about another name's copy") }
		_, err := late.(Partial).CommitWith(t.Context(), announced(second, nil), fileguard.Terms{Guard: guard})
		check.Equal(t, "a concurrent delivery is a conflict", errors.Is(err, fs.ErrExist), true)
		check.NoError(t, deliver(t, s, first+".d/a", []byte("first")))
		write(t, cfg.Dir, first, "edited")
		rescanned(t, s, first, first+".d/a")
		check.NoError(t, s.index.rewrite()) // so that only the record of the edit remains
		check.NoError(t, s.Close())

		s = open(t, cfg)
		for _, name := range []string{second, second + ".d/b"} {
			check.Equal(t, "a conflict for "+name, errors.Is(deliver(t, s, name, []byte("second")), fs.ErrExist), true)
			check.NoError(t, s.Delete(t.Context(), name, time.Now()))
		}
		check.Equal(t, "the misspelled directories", []bool{s.IsMisspelled(first + ".d"), s.IsMisspelled(second + ".d")}, []bool{false, true})
		hosttest.AwaitFile(t, filepath.Join(cfg.Dir, first), "edited")

		check.NoError(t, deliver(t, s, second, []byte("edited"))) // With the same content, it is a rename.
		check.NoError(t, deliver(t, s, second+".d/a", []byte("first")))
		rescanned(t, s, second, second+".d/a")
	}
}

func TestSpellingsAreDistinctOnAnOrdinaryDisk(t *testing.T) {
	t.Parallel()
	cfg := quick(t.TempDir())
	s := open(t, cfg)
	check.NoError(t, deliver(t, s, composed, []byte("first")))
	check.NoError(t, os.Link(filepath.Join(cfg.Dir, composed), filepath.Join(cfg.Dir, decomposed)))
	rescanned(t, s, decomposed, composed)
	check.NoError(t, deliver(t, s, decomposed, []byte("other")))
	check.NoError(t, deliver(t, s, composed, []byte("third")))
	check.NoError(t, s.Delete(t.Context(), composed, time.Now()))
	rescanned(t, s, decomposed)
}

func TestReceiptsRestoreTheSpellingsThatTheJournalLacks(t *testing.T) {
	cfg := quick(decomposingDisk(t))
	name := composed + "/" + composed + decomposed
	listed := decomposed + "/" + decomposed + decomposed
	write(t, cfg.Dir, name, "text")
	s := open(t, cfg)
	entries(t, s, listed)
	check.Equal(t, "an unclaimed name is misspelled", s.IsMisspelled(composed), false)

	receipts := check.Must(fileguard.Open(cfg.Dir, ".receipts", nil))
	defer receipts.Close()
	check.NoError(t, receipts.Put(fileguard.Receipt{Name: name, Sender: "a"}))
	check.Equal(t, "the name of its receipt", receipts.SpellingOf(listed), name)
	s.RestoreSpellings(receipts)
	check.Equal(t, "the names in the index", []bool{s.index.has(name), s.index.has(listed)}, []bool{true, false})
	rescanned(t, s, name)
}

func TestASourcePublishesTheListedSpelling(t *testing.T) {
	dir := decomposingDisk(t)
	s := unscanned(t, dir)
	entries(t, s)
	write(t, dir, composed+".txt", "text")
	write(t, dir, composed+"/a", "text")
	entries(t, s, decomposed+".txt", decomposed+"/a")
	check.NoError(t, os.Remove(filepath.Join(dir, composed+".txt")))
	entries(t, s, decomposed+"/a")
}
