package sqlite_test

import (
	"path/filepath"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zrelog/store/storetest"
)

func TestMain(m *testing.M) {
	if hosttest.Play("victim", victim) {
		return
	}
	hosttest.Main(m)
}

// open makes a log in a new file, closed with the test.
func open(t *testing.T) *sqlite.Store {
	t.Helper()
	name := "log 100%?#.db"
	if runtime.GOOS == "windows" {
		name = "log 100%#.db" // Windows has no ? in names
	}
	return openFile(t, filepath.Join(t.TempDir(), name), sqlite.Options{})
}

func openFile(t *testing.T, path string, o sqlite.Options) *sqlite.Store {
	t.Helper()
	s, err := sqlite.Open(t.Context(), path, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestStore(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) store.Store {
		t.Parallel()
		return open(t)
	})
}
