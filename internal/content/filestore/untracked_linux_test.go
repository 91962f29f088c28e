package filestore

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// ordinaryDisk returns a directory on a file system such as ext4.
func ordinaryDisk(t *testing.T) string {
	dir := t.TempDir()
	file := check.Must(os.Open(dir))
	defer file.Close()
	if !disk.KeepsChangeTime(file) {
		t.Skip("TMPDIR is not on ext4, XFS, Btrfs or F2FS")
	}
	return dir
}

func tmpfs(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "tmpfs")
	mountAt(t, dir, "none", "tmpfs", 0, "")
	return dir
}

func overlayOn(t *testing.T, base string) string {
	hosttest.WriteFiles(t, base, "lower/.keep", "upper/.keep", "scratch/.keep")
	mountAt(t, base+"/all", "none", "overlay", 0, "lowerdir="+base+"/lower,upperdir="+base+"/upper,workdir="+base+"/scratch")
	t.Cleanup(func() { _ = os.Chmod(filepath.Join(base, "scratch", "work"), 0o700) }) // The kernel creates it without permissions.
	return base + "/all"
}

// mapFile maps the file "file", which it fills with "draft". It closes the descriptor, as many C programs do.
func mapFile(t *testing.T, dir string) []byte {
	write(t, dir, "file", "empty")
	file := check.Must(os.OpenFile(filepath.Join(dir, "file"), os.O_RDWR, 0))
	defer file.Close()
	mapping := check.Must(syscall.Mmap(int(file.Fd()), 0, 5, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	t.Cleanup(func() { check.NoError(t, syscall.Munmap(mapping)) })
	copy(mapping, "draft")
	return mapping
}

// awaitDigest waits until the store has the final digest of "file" with this content.
func awaitDigest(t *testing.T, s *Store, text string) (r *record) {
	t.Helper()
	check.Eventually(t, "the store has read "+text, func() bool {
		r = s.index.get("file")
		return r != nil && r.exact && r.entry.SHA256 == sha256.Sum256([]byte(text))
	})
	return r
}

func TestAnEditThroughAMappingIsNoticedByTheNextStore(t *testing.T) {
	long.Only(t)
	if ranInNamespace(t) {
		return
	}
	for name, row := range map[string]struct {
		dir  string
		want disk.Tracking
	}{
		"disk":    {ordinaryDisk(t), disk.Tracked},
		"tmpfs":   {tmpfs(t), disk.Untrackable},
		"overlay": {overlayOn(t, ordinaryDisk(t)), disk.Postponed},
	} {
		cfg := quick(row.dir)
		mapping := mapFile(t, row.dir)
		s := open(t, cfg)
		check.Equal(t, name, awaitDigest(t, s, "draft").tracking, row.want)
		if _, info := s.Unchanged("file"); row.want == disk.Postponed && info != nil {
			t.Errorf("%s: the digest is trusted too early", name)
		}
		check.NoError(t, s.Close())
		copy(mapping, "final")
		awaitDigest(t, open(t, cfg), "final")
	}
}

func TestAnOldFileIsTrackedByWritingItBack(t *testing.T) {
	long.Only(t)
	if ranInNamespace(t) {
		return
	}
	for dir, want := range map[string]disk.Tracking{
		ordinaryDisk(t): disk.Tracked, overlayOn(t, ordinaryDisk(t)): disk.Tracked, overlayOn(t, tmpfs(t)): disk.Untrackable,
	} {
		mapping := mapFile(t, dir)
		file := check.Must(os.Open(dir + "/file"))
		before := check.Must(statDirect(dir + "/file"))
		check.Eventually(t, "the clock has ticked", func() bool { return before.isFinal(time.Now()) })
		check.Equal(t, dir, disk.TrackMappings(file, false), want)
		check.NoError(t, file.Close())
		copy(mapping, "final")
		if want == disk.Tracked && check.Must(statDirect(dir+"/file")) == before {
			t.Errorf("%s: a write has changed no time", dir)
		}
	}
}

func TestARunningStoreReadsUntrackableFilesAgain(t *testing.T) {
	long.Only(t)
	if ranInNamespace(t) {
		return
	}
	cfg := quick(tmpfs(t))
	cfg.NoWatch = true
	mapping := mapFile(t, cfg.Dir)
	s := open(t, cfg)
	awaitDigest(t, s, "draft")
	check.Must(s.Changes(t.Context(), 1)) // as a server does
	copy(mapping, "final")
	awaitDigest(t, s, "final")

	check.NoError(t, deliver(t, s, "copy", nil))
	check.Equal(t, "a received file", s.index.get("copy").tracking, disk.Untrackable)
}

func TestAPostponedOrPresumedFileIsReadAgainOnceItIsOld(t *testing.T) {
	long.Only(t)
	cfg := scanOnceConfig(ordinaryDisk(t))
	cfg.Quiet = -1
	write(t, cfg.Dir, "file", "final")
	s := open(t, cfg)
	at := awaitDigest(t, s, "final").at
	for _, tracking := range []disk.Tracking{disk.Postponed, disk.Presumed} {
		for _, text := range []string{"final", fmt.Sprint("old ", tracking)} {
			l := newScanner(s, check.Must(mounts.Open(s.cfg.Dir)))
			r := &record{entry: filemq.Entry{Path: "file", SHA256: sha256.Sum256([]byte(text))}, at: at, exact: true, tracking: tracking}
			s.index.put(r)
			l.recheckUntracked(t.Context(), at.stamp.lastChange())
			_, info := s.Unchanged("file")
			check.Equal(t, "a recent file is left alone, and trusted",
				[]bool{s.index.get("file") == r, info != nil}, []bool{true, tracking == disk.Presumed})
			l.recheckUntracked(t.Context(), time.Now().Add(24*time.Hour))
			next := awaitDigest(t, s, "final")
			check.Equal(t, text+": the record is kept, and tracked",
				[]bool{next == r, s.index.trackingOf(next) == disk.Tracked}, []bool{text == "final", true})
		}
	}
}

func TestTheScannerDoesNotWaitForARecheck(t *testing.T) {
	long.Only(t)
	cfg := scanOnceConfig(ordinaryDisk(t))
	s := open(t, cfg)
	check.Must(s.Snapshot(t.Context()))
	write(t, cfg.Dir, "file", "final")
	entry := filemq.Entry{Path: "file", SHA256: sha256.Sum256([]byte("final"))}
	r := &record{entry: entry, at: check.Must(s.stat("file")), exact: true, tracking: disk.Presumed}
	s.index.put(r)
	l := newScanner(s, check.Must(mounts.Open(cfg.Dir)))
	s.names.Lock() // The recheck needs it.
	l.startRecheck(t.Context(), time.Now().Add(24*time.Hour))
	s.names.Unlock()
	l.rechecks.work.Wait()
	check.NoError(t, s.Close())
	stored := loaded(t, cfg.Dir)
	check.Equal(t, "the stored record is exact, and tracked", []bool{stored.exact, stored.tracking == disk.Tracked}, []bool{true, true})
}

// journalOf writes a journal with one record, as release 0.9.0 would have.
func journalOf(t *testing.T, dir string, changed time.Time) {
	s := open(t, scanOnceConfig(dir))
	check.Must(s.Snapshot(t.Context()))
	at := fileState{stamp: stamp{mtime: changed.UnixNano(), ctime: changed.UnixNano()}}
	s.index.put(&record{entry: filemq.Entry{Path: "file"}, at: at, exact: true, tracking: disk.Presumed})
	check.NoError(t, s.Close())
}

// loaded returns the record of "file" in a journal. A scan would replace it.
func loaded(t *testing.T, dir string) *record {
	root := check.Must(os.OpenRoot(dir))
	defer root.Close()
	s := &Store{files: directory{root: root}, rules: anyName, index: newIndex(1), log: slog.New(slog.DiscardHandler)}
	check.NoError(t, s.loadJournal())
	check.NoError(t, s.index.close())
	return s.index.get("file")
}

func TestAJournalThatHasNotTrackedMappingsIsTrustedIfItWouldNoticeTheNextWrite(t *testing.T) {
	long.Only(t)
	if ranInNamespace(t) {
		return
	}
	old := time.Now().Add(-time.Hour)
	for name, row := range map[string]struct {
		dir     string
		changed time.Time
		isExact bool
	}{
		"old":    {ordinaryDisk(t), old, true},
		"recent": {ordinaryDisk(t), time.Now().Add(writebackTime / 2), false},
		"tmpfs":  {tmpfs(t), old, false},
	} {
		journalOf(t, row.dir, row.changed)
		check.Equal(t, name, loaded(t, row.dir).exact, row.isExact)
	}
}

func TestOnlyALastingDigestIsStoredAsExact(t *testing.T) {
	for tracking, want := range map[disk.Tracking]byte{
		disk.Tracked: isSure | isTracked, disk.Presumed: isSure, disk.Postponed: 0, disk.Untrackable: 0,
	} {
		body := appendRecord(nil, &record{entry: filemq.Entry{Path: "file"}, exact: true, tracking: tracking})
		check.Equal(t, "the flags", body[0], want)
		r, _ := parseRecord(body)
		check.Equal(t, "it is exact, and presumed", []bool{r.exact, r.tracking == disk.Presumed}, []bool{want != 0, want == isSure})
	}
}
