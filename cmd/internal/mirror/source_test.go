package mirror

import (
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// newListedSource returns a Source that excludes the name x, and skips the name s.
func newListedSource(dir string) *Source {
	s := &Source{Dir: dir, Exclude: Patterns{{Glob: "x"}}, Digests: LoadDigests("", dir), Log: slog.New(slog.DiscardHandler), MayBeEmpty: true}
	s.OnError = func(string, error) {}
	s.Select = func(string) func(string, fs.FileInfo) fs.FileInfo {
		return func(name string, info fs.FileInfo) fs.FileInfo {
			if s.Exclude.Cover(name, info.IsDir()) || info.Name() == "s" {
				return nil
			}
			return info
		}
	}
	return s
}

// changeAtRandom makes one change below dir, and returns the names that it may have affected. A change may fail,
// for example if a file is in the place of its directory.
func changeAtRandom(rng *rand.Rand, dir string) (names []string) {
	segments := []string{"a", "a", "a", "b", "b", "a.b", "a-", "s", "x"} // The dot and the hyphen sort before the slash.
	for range 2 {
		name := ""
		for range 1 + rng.IntN(3) {
			name = tree.Join(name, segments[rng.IntN(len(segments))])
		}
		names = append(names, name)
	}
	path := filepath.Join(dir, names[0])
	switch rng.IntN(9) {
	case 0, 1, 2:
		_ = os.MkdirAll(filepath.Dir(path), 0o755)
		_ = os.WriteFile(path, fmt.Append(nil, rng.IntN(12)), 0o644)
		_ = os.Chtimes(path, time.Time{}, time.Unix(1e9+rng.Int64N(2), 0)) // It has settled.
	case 3:
		_ = os.MkdirAll(path, 0o755)
	case 4:
		_ = os.RemoveAll(path)
	case 5:
		_ = os.Chmod(path, 0o700|fs.FileMode(rng.IntN(0o100)))
	case 6:
		_ = os.RemoveAll(path)
		_ = os.Symlink("missing/target", path)
	default:
		_ = os.Rename(path, filepath.Join(dir, names[1]))
		return names
	}
	return names[:1]
}

// wantFullScan checks that a new Source lists the same entries.
func wantFullScan(t *testing.T, got *Snapshot) {
	t.Helper()
	want := check.Must(newListedSource(got.Dir).Scan(t.Context())).Listing
	for _, name := range tree.Changes(got.Listing, want) {
		t.Fatalf("%q is %+v, but a full scan finds %+v", name, got.Listing.Get(name), want.Get(name))
	}
}

func TestScanningTheChangedNamesEqualsAFullScan(t *testing.T) {
	t.Parallel()
	for seed := range uint64(long.Pick(1, 10)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			rng, s := rand.New(rand.NewPCG(seed, 0)), newListedSource(t.TempDir())
			for range long.Pick(10, 60) {
				for range 1 + rng.IntN(6) {
					for _, name := range changeAtRandom(rng, s.Dir) {
						s.Doubt(name)
					}
				}
				wantFullScan(t, check.Must(s.Scan(t.Context())))
			}
		})
	}
}

func TestScanningWhatTheSystemReportsEqualsAFullScan(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("this system has no usable notifications")
	}
	for seed := range uint64(10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			rng, s := rand.New(rand.NewPCG(seed, 1)), newListedSource(t.TempDir())
			defer s.Close()
			s.isStanding = true
			last := check.Must(s.Scan(t.Context()))
			for turn := range 60 {
				for range 1 + rng.IntN(6) {
					changeAtRandom(rng, s.Dir)
				}
				end := fmt.Sprint("end", turn) // It is reported after the changes.
				hosttest.Mkdir(t, filepath.Join(s.Dir, end), 0o700)
				check.Eventually(t, "the last change is found", func() bool {
					last = check.Must(s.Scan(t.Context()))
					return last.Listing.Get(end) != nil
				})
				wantFullScan(t, last)
			}
		})
	}
}

func TestAScanExaminesOnlyWhatMayHaveChanged(t *testing.T) {
	t.Parallel()
	s := newListedSource(t.TempDir())
	hosttest.WriteFiles(t, s.Dir, "a/1", "a/2", "b/1")
	first := check.Must(s.Scan(t.Context()))
	check.Equal(t, "nothing has changed", check.Must(s.Scan(t.Context())) == first, true)
	hosttest.WriteFiles(t, s.Dir, "a/3", "b/2", "c/d/1", "c/d/2")
	s.Doubt("a/3")
	s.Doubt("c/d/1")
	check.Equal(t, "the changes", tree.Changes(first.Listing, check.Must(s.Scan(t.Context())).Listing), []string{"a/3", "c", "c/d", "c/d/1", "c/d/2"})
}
