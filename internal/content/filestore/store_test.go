package filestore

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/storetest"
)

// soon is a generous timeout for waits that normally end quickly.
const soon = time.Minute

// open opens a directory as a store, and closes it with the test.
func open(t testing.TB, cfg Config) *Store {
	t.Helper()
	s, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// quick returns the configuration of a store that waits as little as possible.
func quick(dir string) Config {
	return Config{Dir: dir, Quiet: 30 * time.Millisecond, Scan: 50 * time.Millisecond}
}

// write writes a file, and makes its directories.
func write(t testing.TB, dir, name, data string) {
	t.Helper()
	file := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(data), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestIsAStore(t *testing.T) {
	t.Parallel()
	for name, noWatch := range map[string]bool{"watched": false, "scanned": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storetest.Run(t, func(t *testing.T) storetest.Fixture {
				cfg := quick(t.TempDir())
				cfg.NoWatch = noWatch
				s := open(t, cfg)
				return storetest.Fixture{
					Store: s,
					Put:   func(path string, data []byte) { write(t, cfg.Dir, path, string(data)) },
					Remove: func(path string) {
						if err := os.Remove(filepath.Join(cfg.Dir, filepath.FromSlash(path))); err != nil {
							t.Error(err)
						}
					},
					Reopen: func() filemq.Store {
						if err := s.Close(); err != nil {
							t.Error(err)
						}
						s = open(t, cfg)
						return s
					},
				}
			})
		})
	}
}

// entries waits until a store publishes exactly these files.
func entries(t *testing.T, s *Store, want ...string) map[string]filemq.Entry {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), soon)
	defer cancel()
	var got []string
	for {
		st, err := s.Snapshot(ctx)
		if err != nil {
			t.Fatal(err)
		}
		got = got[:0]
		files := map[string]filemq.Entry{}
		for _, e := range st.Entries {
			if !e.Deleted {
				got = append(got, e.Path)
				files[e.Path] = e
			}
		}
		if slices.Equal(got, want) {
			return files
		}
		if _, err := s.Changes(ctx, st.Revision); err != nil {
			t.Fatalf("published: %q, want %q: %v", got, want, err)
		}
	}
}
