package sqlitefile

import (
	"database/sql"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func wantCause(t *testing.T, path string, cause error) {
	t.Helper()
	if !Available {
		t.Skip(ErrUnavailable)
	}
	db := check.Must(sql.Open("sqlite", Source(path, "rw")))
	defer db.Close()
	_, err := db.Exec("PRAGMA journal_mode = WAL; CREATE TABLE t(c)")
	err = Explain(path, err)
	if !errors.Is(err, cause) || Code(err) == 0 || !strings.Contains(err.Error(), path) {
		t.Errorf("got %v, want %v", err, cause)
	}
}

func TestExplainFindsMissingPermissions(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root has all permissions")
	}
	for name, mode := range map[string]fs.FileMode{"db": 0, ".": 0o500} {
		dir := t.TempDir()
		hosttest.WriteFile(t, filepath.Join(dir, "db"), "")
		hosttest.Chmod(t, filepath.Join(dir, name), mode)
		wantCause(t, filepath.Join(dir, "db"), fs.ErrPermission)
		hosttest.Chmod(t, dir, 0o700)
	}
}

// One descriptor is enough for the database, but not for its journal.
func TestExplainFindsTheLimitOnOpenFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	hosttest.WriteFile(t, path, "")
	next := check.Must(syscall.Open(path, syscall.O_RDONLY, 0))
	check.NoError(t, syscall.Close(next))
	var limit syscall.Rlimit
	check.NoError(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	check.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: uint64(next + 1), Max: limit.Max}))
	defer func() { check.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)) }()
	wantCause(t, path, syscall.EMFILE)
}
