package attachments

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestOneDownloadAtATime(t *testing.T) {
	s := New(Config{})
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	release, _ := s.claims.Lock(t.Context(), "a")
	_, err := s.claims.Lock(canceled, "a")
	check.Equal(t, "second claim", err, context.Canceled)
	release()
	_, err = s.claims.Lock(canceled, "a")
	check.Equal(t, "claim after the release", err, nil)
}

func TestOnlyATemporaryStoreIsDeleted(t *testing.T) {
	for stateDir, isDeleted := range map[string]bool{"": true, t.TempDir(): false} {
		s := New(Config{Dir: stateDir})
		dir, err := s.ensureDir()
		check.Equal(t, "error", errors.Join(err, s.Close()), nil)
		_, err = s.ensureDir()
		check.Equal(t, "refuses files", err != nil, true)
		_, err = os.Stat(dir)
		check.Equal(t, "deleted", errors.Is(err, os.ErrNotExist), isDeleted)
	}
}

func TestPruningKeepsOwnAndRecentFiles(t *testing.T) {
	s := newStore(t, Limits{}, 0)
	dir, err := s.ensureDir()
	check.NoError(t, err)
	create := func(name string, age time.Duration, size int64) {
		path := s.Path(name)
		check.NoError(t, os.WriteFile(path, nil, 0o600))
		check.NoError(t, os.Truncate(path, size))
		check.NoError(t, os.Chtimes(path, time.Time{}, time.Now().Add(-age)))
	}
	s.ranks = func() map[string]retention.Rank {
		return map[string]retention.Rank{"own": retention.HostsOwn, "oldest": retention.Cached, "newer": retention.Cached}
	}
	const size = 100
	create("own", 9*time.Hour, size)
	create("oldest", 8*time.Hour, size)
	create("newer"+partSuffix, 7*time.Hour, size)
	create("orphan", 61*time.Minute, size)
	create("unannounced", 50*time.Minute, size)
	for _, want := range []string{"newer.part oldest own unannounced", "newer.part own unannounced", "own unannounced", "own"} {
		s.quota = int64(size * len(strings.Fields(want)))
		s.Prune()
		entries, err := os.ReadDir(dir)
		check.NoError(t, err)
		var names []string
		for _, e := range entries {
			names = append(names, e.Name())
		}
		check.Equal(t, "files", strings.Join(names, " "), want)
	}
}

func TestAWriteStopsWhenAnotherProgramFillsTheDisk(t *testing.T) {
	s := newStore(t, Limits{Reserve: 20}, 0)
	w := reservedWriter{&reservation{store: s, path: filepath.Join(t.TempDir(), "a"), size: 2 * recheckBytes}, io.Discard, io.Discard}
	w.written.Store(recheckBytes - 2)
	_, err := w.Write([]byte("a"))
	check.Equal(t, "before the check", err, nil)
	_, err = w.Write([]byte("a"))
	check.Equal(t, "at the check", errors.Is(err, ErrNoSpace), true)
}

// newStore returns a store without messages, on a disk that always has free bytes.
func newStore(t *testing.T, limits Limits, free int64) *Store {
	s := New(Config{
		Dir: t.TempDir(), Limits: limits,
		Ranks:     func() map[string]retention.Rank { return nil },
		FreeSpace: func(string) (int64, int64, bool) { return free, 0, true },
	})
	t.Cleanup(func() { check.NoError(t, s.Close()) })
	return s
}

// wantLargest checks that size is exactly the largest file that a guest can stage, and why.
func wantLargest(t *testing.T, s *Store, guest string, size int64, reason string) {
	t.Helper()
	if _, err := s.Stage(guest, "a", size+1, true); !errors.Is(err, ErrNoSpace) || !strings.Contains(err.Error(), reason) {
		t.Errorf("%d bytes: got %v, want %q", size+1, err, reason)
	}
	check.Must(s.Stage(guest, "a", size, true)).Discard()
}

func TestAPeersAnnouncedFileBlocksNoUpload(t *testing.T) {
	s := newStore(t, Limits{Reserve: 900}, 1000)
	release := check.Must(s.Reserve(t.Context(), &Download{File: model.File{Size: 100}, Sender: zyre.ID{1}}, Budget{}))
	defer release()
	wantLargest(t, s, "", 100, "--reserve")
}

func TestQuotasGrowWithTheUploadLimit(t *testing.T) {
	for upload, want := range map[int64][2]int64{1: {8 << 30, 1 << 30}, 0: {16 << 30, 8 << 30}, 5 << 30: {20 << 30, 10 << 30}} {
		limits := Limits{Upload: upload}.withDefaults()
		check.Equal(t, "quotas", [2]int64{limits.storeQuota(), limits.guestQuota()}, want)
	}
}

func TestEachGuestKeepsAShareOfAFullStore(t *testing.T) {
	s := newStore(t, Limits{}, 1<<50)
	for _, guest := range []string{"mia", "mia", "tom", "tom"} {
		check.Must(s.Stage(guest, "video", model.MaxFile, true)).space.written.Store(model.MaxFile)
	}
	wantLargest(t, s, "kim", s.quota/model.MaxGuests, "other guests")
}

func TestACommittedUploadReleasesItsSpace(t *testing.T) {
	s := newStore(t, Limits{}, 100)
	file := check.Must(check.Must(s.Stage("", "a", 0, true)).Commit(t.Context(), func(string) {}))
	check.Equal(t, "stored", s.Has(t.Context(), file), true)
	check.Equal(t, "reservations", len(s.reserved), 0)
}

func TestOneKeyCannotTakeAllDownloadSlots(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	slots := new(downloadSlots)
	take := func(sender Budget) (count int) {
		for slots.acquire(ended, sender) == nil {
			count++
		}
		return count
	}
	bob := Budget{Key: curve.Key{1}}
	check.Equal(t, "bob", take(bob), maxSenderDownloads)
	check.Equal(t, "carol", take(Budget{Key: curve.Key{2}}), maxDownloads-maxSenderDownloads)
	check.Equal(t, "an offline sender", take(Budget{}), 0)
	slots.release(bob)
	check.Equal(t, "after a release", take(Budget{}), 1)
}

func TestADownloadLeavesTheReserveFree(t *testing.T) {
	s := newStore(t, Limits{Reserve: 100}, 104)
	for size, want := range map[int64]error{4: nil, 5: ErrNoSpace} {
		d := &Download{File: model.File{Size: size}}
		for name, reserve := range map[string]func() (func(), error){
			"in the store": func() (func(), error) { return s.Reserve(t.Context(), d, Budget{}) },
			"outside":      func() (func(), error) { return s.ReserveOutside(d, filepath.Join(t.TempDir(), "a")) },
		} {
			release, err := reserve()
			check.Equal(t, fmt.Sprint(size, " bytes ", name), errors.Is(err, want), true)
			if err == nil {
				release()
			}
		}
	}
}
