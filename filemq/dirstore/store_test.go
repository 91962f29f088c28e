package dirstore

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/storetest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func open(t *testing.T, dir string) *Store {
	s := check.Must(Open(Config{Dir: dir, Quiet: -1, Scan: 20 * time.Millisecond}))
	t.Cleanup(func() { check.NoError(t, s.Close()) })
	return s
}

func TestIsAStore(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) storetest.Fixture {
		dir := t.TempDir()
		s := open(t, dir)
		return storetest.Fixture{
			Store: s,
			Put: func(name string, data []byte) {
				check.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777))
				check.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o666))
			},
			Remove: func(name string) { check.NoError(t, os.Remove(filepath.Join(dir, name))) },
			Reopen: func() filemq.Store {
				check.NoError(t, s.Close())
				s = open(t, dir)
				return s
			},
		}
	})
}

func TestEveryFieldOfConfigReachesTheStore(t *testing.T) {
	t.Parallel()
	full := reflect.ValueOf(Config{
		Dir: "dir", Links: []string{"links"}, AllNames: true, Quiet: 1, Scan: 2, Snapshot: 3, NoWatch: true, ReadOnly: true,
		Files: 4, Deletions: 5, Partials: 6, Room: Room{File: 7, Folder: 8, Reserve: 9},
		Reading: func(filemq.Entry) func(filemq.SHA256) { return nil }, Logger: slog.Default(),
	})
	for field, want := range full.Fields() {
		var cfg Config // One field at a time, so that none can stand in for another.
		reflect.ValueOf(&cfg).Elem().FieldByName(field.Name).Set(want)
		got := reflect.ValueOf(cfg.convert()).FieldByName(field.Name)
		isEqual := want.Kind() == reflect.Func || reflect.DeepEqual(got.Convert(want.Type()).Interface(), want.Interface())
		if got.IsZero() || !isEqual {
			t.Errorf("%s: got %v, want %v, which must not be zero", field.Name, got, want)
		}
	}
}

func TestALinkedFileIsPublishedUntilUnlink(t *testing.T) {
	t.Parallel()
	s, file := open(t, t.TempDir()), filepath.Join(t.TempDir(), "file")
	check.NoError(t, os.WriteFile(file, []byte("content"), 0o666))
	check.NoError(t, s.Link("name", file))
	check.NoError(t, s.Settle(t.Context()))
	f := check.Must(s.Open(t.Context(), "name"))
	check.Equal(t, "the content", string(check.Must(io.ReadAll(io.NewSectionReader(f, 0, f.Entry().Size)))), "content")
	check.NoError(t, f.Close())
	check.Equal(t, "it was linked", s.Unlink("name"), true)
	check.NoError(t, s.Settle(t.Context()))
	_, err := s.Open(t.Context(), "name")
	check.Equal(t, "it is gone", errors.Is(err, fs.ErrNotExist), true)
}
