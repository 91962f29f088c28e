package sqlite_test

import (
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// lineOf returns a line that has arrived seq seconds after a fixed time.
func lineOf(node int, run int64, seq uint64) zrelog.Record {
	at := time.Date(2026, 3, 1, 0, 0, int(seq), 0, time.UTC).UnixNano()
	return zrelog.Record{Node: zre.ID{1, byte(node >> 8), byte(node)}, Name: "pump", Run: run, Seq: seq, Time: at, Received: at, Level: zrelog.Info}
}

func lastOf(t *testing.T, s *sqlite.Store, node int, run int64) uint64 {
	t.Helper()
	return check.Must(s.Last(t.Context(), lineOf(node, run, 0).Node, run))
}

// rotate closes s, moves its file away, and opens the successor.
func rotate(t *testing.T, s *sqlite.Store, path string) *sqlite.Store {
	t.Helper()
	check.NoError(t, s.Close())
	previous := filepath.Join(t.TempDir(), "old.db")
	check.NoError(t, os.Rename(path, previous))
	check.NoError(t, sqlite.StartSuccessor(t.Context(), path, previous))
	return openFile(t, path, sqlite.Options{})
}

func TestASuccessorKnowsHowFarEachNodeIsStored(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mesh.db")
	s := openFile(t, path, sqlite.Options{})
	check.NoError(t, s.Append(t.Context(), []zrelog.Record{lineOf(1, 9, 3), lineOf(1, 2, 7), lineOf(2, 1, 5)}))
	for range 2 {
		s = rotate(t, s, path)
		check.Equal(t, "positions", []uint64{lastOf(t, s, 1, 2), lastOf(t, s, 2, 1), lastOf(t, s, 1, 9)}, []uint64{7, 5, 0})
		check.Equal(t, "records", check.Must(s.Stats(t.Context())).Records, 0)
		check.Equal(t, "nodes that are online", len(check.Must(s.Snapshot(t.Context(), time.Now())).Nodes), 0)
		check.Equal(t, "nodes that are listed", len(check.Must(s.Nodes(t.Context()))), 0)
	}
	backdated := lineOf(2, math.MaxInt64, 1)
	check.NoError(t, s.Append(t.Context(), []zrelog.Record{backdated}))
	check.Equal(t, "nodes", check.Must(s.Nodes(t.Context())), []store.Node{{ID: backdated.Node, Name: "pump", Reporter: true}})
}

func TestASuccessorKeepsTheNodesThatWereHeardLast(t *testing.T) {
	long.Only(t)
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mesh.db")
	s := openFile(t, path, sqlite.Options{})
	records := []zrelog.Record{lineOf(0, 1, 1), lineOf(0, 1, 9999)}
	for node := 1; node <= store.MaxIdle; node++ {
		records = append(records, lineOf(node, 1, uint64(node)))
	}
	check.NoError(t, s.Append(t.Context(), records))
	s = rotate(t, s, path)
	check.Equal(t, "positions", []uint64{lastOf(t, s, 0, 1), lastOf(t, s, 1, 1), lastOf(t, s, 2, 1)}, []uint64{9999, 0, 2})
}

func TestASuccessorHasTheOwnerAndPermissionsOfTheOldLog(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files have no mode")
	}
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mesh.db")
	s := openFile(t, path, sqlite.Options{})
	check.NoError(t, os.Chmod(path, 0o640))
	_ = os.Chown(path, 1234, 2345) // Only root may.
	want := disk.AccessOf(check.Must(os.Stat(path)))
	rotate(t, s, path)
	check.Equal(t, "access", disk.AccessOf(check.Must(os.Stat(path))), want)
}

func TestTheSuccessorOfAReadOnlyLogIsWritable(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can rotate a read-only log")
	}
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mesh.db")
	s := openFile(t, path, sqlite.Options{})
	check.NoError(t, os.Chmod(path, 0o440))
	rotate(t, s, path)
	check.Equal(t, "mode", check.Must(os.Stat(path)).Mode(), 0o640)
}

func TestALogThatIsMovedWhileOpenGetsASuccessor(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be moved")
	}
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mesh.db")
	s := openFile(t, path, sqlite.Options{})
	check.NoError(t, s.Append(t.Context(), []zrelog.Record{lineOf(1, 1, 3)}))
	check.NoError(t, os.Rename(path, path+".old"))
	check.NoError(t, s.Append(t.Context(), []zrelog.Record{lineOf(2, 1, 1)}))
	check.Equal(t, "position", lastOf(t, s, 1, 1), 3)

	check.NoError(t, os.Rename(path, path+".last"))
	check.NoError(t, s.Close())
	check.Equal(t, "position after Close", lastOf(t, openFile(t, path, sqlite.Options{Existing: true}), 2, 1), 1)
	moved := openFile(t, path+".last", sqlite.Options{Existing: true})
	check.Equal(t, "records in the moved file", check.Must(moved.Stats(t.Context())).Records, 1)
}

func TestALogWhoseDirectoryIsRemovedClosesSilently(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be removed")
	}
	t.Parallel()
	dir := t.TempDir()
	var warnings strings.Builder
	s := openFile(t, filepath.Join(dir, "mesh.db"), sqlite.Options{Logger: slog.New(slog.NewTextHandler(&warnings, nil))})
	check.NoError(t, os.RemoveAll(dir))
	check.NoError(t, s.Close())
	check.Equal(t, "warnings", warnings.String(), "")
}
