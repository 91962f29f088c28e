package logfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// holdingLog returns the store of a collector that has stored a line a minute ago, and holds a STATUS.
func holdingLog(t *testing.T) (path string, _ *sharedHolder) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "log.db")
	s, err := Create(t.Context(), path, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	line := reportOf(zrelog.Text, 1)
	line[0].Received -= int64(time.Minute)
	if err := errors.Join(s.Append(t.Context(), line), s.Append(t.Context(), reportOf(zrelog.Status, 2))); err != nil {
		t.Fatal(err)
	}
	return path, s.(*sharedHolder)
}

func TestAReaderGetsHeldRecords(t *testing.T) {
	path, collector := holdingLog(t)
	if page, err := collector.Store.Query(t.Context(), store.Filter{}); err != nil || len(page.Entries) != 1 {
		t.Fatalf("the file has %d records, %v; want only the line", len(page.Entries), err)
	}
	reader, err := Open(t.Context(), path, sqlite.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if page, err := reader.Query(t.Context(), store.Filter{}); err != nil || len(page.Entries) != 2 {
		t.Errorf("a reader gets %d records, %v; want 2", len(page.Entries), err)
	}
}

func TestAPauseBeginsWithTheLastHeldRecord(t *testing.T) {
	began := time.Now()
	path, killed := holdingLog(t)
	if _, err := os.Stat(killed.stamp); err != nil {
		t.Skip(err)
	}
	// A kill closes the socket and releases the lock.
	_ = killed.readers.Close()
	killed.Store.(*rotatingStore).lock.Close()
	next, err := Create(t.Context(), path, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer next.Close()
	if until := time.Unix(0, CollectedUntil(next, began.Add(-time.Minute).UnixNano())); until.Before(began.Add(-time.Second)) {
		t.Errorf("the pause begins at %v, want about %v", until, began)
	}
}
