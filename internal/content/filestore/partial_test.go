package filestore

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// scanOnceConfig returns the configuration of a store that scans its directory only once.
func scanOnceConfig(dir string) Config {
	return Config{Dir: dir, Quiet: time.Hour, Scan: time.Hour, NoWatch: true}
}

// announced returns the entry of a file as a server of this library announces it.
func announced(name string, data []byte) filemq.Entry {
	return filemq.Entry{Path: name, Size: int64(len(data)), SHA256: sha256.Sum256(data), ModTime: time.Unix(1_500_000_000, 0)}
}

// deliver stores a file.
func deliver(t testing.TB, s *Store, name string, data []byte) error {
	t.Helper()
	want := announced(name, data)
	p, err := s.Create(t.Context(), want)
	if err != nil {
		return err
	}
	if _, err := p.WriteAt(data, 0); err != nil {
		return errors.Join(err, p.Close())
	}
	_, err = p.Commit(t.Context(), want)
	return err
}

// own lists the files that a store keeps for incomplete files.
func own(t *testing.T, dir string) (names []string) {
	t.Helper()
	list, err := os.ReadDir(filepath.Join(dir, filepath.FromSlash(partDirName)))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range list {
		names = append(names, e.Name())
	}
	return names
}

func TestPartsLeaveNothingBehind(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	s := open(t, cfg)
	big := []byte(strings.Repeat("0123456789abcdef", 1<<16)) // large enough to record ranges
	for i, end := range []func(p filemq.Partial) error{
		filemq.Partial.Discard,
		func(p filemq.Partial) error { _, err := p.Commit(t.Context(), announced("f", big)); return err },
		func(p filemq.Partial) error {
			_, _ = p.WriteAt([]byte("x"), 0)
			if _, err := p.Commit(t.Context(), announced("f", big)); !errors.Is(err, filemq.ErrContent) {
				return errors.New("committed")
			}
			return nil
		},
	} {
		p, err := s.Create(t.Context(), announced("f", big))
		if err != nil {
			t.Fatal(err)
		}
		for off := 0; off < len(big); off += 100_000 {
			if _, err := p.WriteAt(big[off:min(off+100_000, len(big))], int64(off)); err != nil {
				t.Fatal(err)
			}
		}
		if files := own(t, cfg.Dir); len(files) != 2 {
			t.Errorf("%d: on the way: %q", i, files)
		}
		if err := end(p); err != nil {
			t.Errorf("%d: %v", i, err)
		}
		if files := own(t, cfg.Dir); len(files) > 0 {
			t.Errorf("%d: left: %q", i, files)
		}
	}
	if got, err := os.ReadFile(filepath.Join(cfg.Dir, "f")); err != nil || string(got) != string(big) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
}

// onlyPart returns the ranges of the only incomplete file of a store.
func onlyPart(t *testing.T, cfg Config) []filemq.Span {
	t.Helper()
	s := open(t, cfg)
	defer s.Close()
	begun, err := s.Partials(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if len(begun) == 0 {
		if files := own(t, cfg.Dir); len(files) > 0 {
			t.Errorf("of no use, but there: %q", files)
		}
		return nil
	}
	return begun[0].Have
}

func TestDamagedPartialFilesAreReopened(t *testing.T) {
	t.Parallel()
	const piece = 256 << 10
	cfg := scanOnceConfig(t.TempDir())
	data := []byte(strings.Repeat("x", 3*piece))
	parts := filepath.Join(cfg.Dir, filepath.FromSlash(partDirName))
	begin := func(name string) (string, string) {
		s := open(t, cfg)
		p, err := s.Create(t.Context(), announced(name, data))
		if err != nil {
			t.Fatal(err)
		}
		for i := range 3 {
			if _, err := p.WriteAt(data[:piece], int64(i*piece)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		a, b := partNames(name)
		return filepath.Join(parts, a), filepath.Join(parts, b)
	}
	for _, c := range []struct {
		name   string
		damage func(bytes, notes string) error
		want   int64
	}{
		{"nothing lost", func(_, _ string) error { return nil }, 3 * piece},
		{"bytes lost", func(b, _ string) error { return os.Truncate(b, 1000) }, 1000},
		{"all bytes lost", func(b, _ string) error { return os.Truncate(b, 0) }, 0},
		{"bytes gone", func(b, _ string) error { return os.Remove(b) }, -1},
		{"notes gone", func(_, n string) error { return os.Remove(n) }, -1},
		{"notes empty", func(_, n string) error { return os.Truncate(n, 0) }, -1},
		{"notes cut", func(_, n string) error { return os.Truncate(n, stat(t, n).Size()-1) }, 0},
		{"rubbish", func(_, _ string) error { return os.WriteFile(filepath.Join(parts, "rubbish"), data, 0o600) }, 3 * piece},
	} {
		b, n := begin("f")
		if err := c.damage(b, n); err != nil {
			t.Fatal(err)
		}
		got := onlyPart(t, cfg)
		var want []filemq.Span
		if c.want > 0 {
			want = []filemq.Span{{Start: 0, End: c.want}}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: has %v, want %v", c.name, got, want)
		}
		s := open(t, cfg)
		if err := deliver(t, s, "f", data); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		if files := own(t, cfg.Dir); len(files) > 0 {
			t.Errorf("%s: left: %q", c.name, files)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestResumedPartialFileRecordsItsProgress(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	data := []byte(strings.Repeat("0123456789", 100))
	for i := range 10 { // write a hundred bytes each time
		s := open(t, cfg)
		p, err := s.Create(t.Context(), announced("f", data))
		if err != nil {
			t.Fatal(err)
		}
		if have := p.Have(); i > 0 && !slices.Equal(have, []filemq.Span{{Start: 0, End: int64(100 * i)}}) {
			t.Fatalf("round %d: %v", i, have)
		}
		if _, err := p.WriteAt(data[100*i:100*i+100], int64(100*i)); err != nil {
			t.Fatal(err)
		}
		if i == 9 {
			if _, err := p.Commit(t.Context(), announced("f", data)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// A copy of the directory is what a kill would leave at that moment.
func TestPartialFileRangesAreExactAfterAKill(t *testing.T) {
	t.Parallel()
	const piece = 100_000
	data := []byte(strings.Repeat("0123456789", piece))
	for _, c := range []struct {
		name   string
		pieces []int
		want   []filemq.Span
	}{
		{"in order", []int{0, 1, 2}, []filemq.Span{{Start: 0, End: 3 * piece}}},
		{"with a gap", []int{0, 1, 5}, []filemq.Span{{Start: 0, End: 2 * piece}, {Start: 5 * piece, End: 6 * piece}}},
		{"the end first", []int{9, 0, 1}, []filemq.Span{{Start: 0, End: 2 * piece}, {Start: 9 * piece, End: 10 * piece}}},
	} {
		for _, once := range []bool{true, false} {
			cfg := scanOnceConfig(t.TempDir())
			var p filemq.Partial
			var s *Store
			for _, i := range c.pieces {
				var err error
				if p == nil || !once {
					s = open(t, cfg)
					if p, err = s.Create(t.Context(), announced("f", data)); err != nil {
						t.Fatal(err)
					}
				}
				if _, err = p.WriteAt(data[i*piece:(i+1)*piece], int64(i*piece)); err != nil {
					t.Fatal(err)
				}
				cfg = scanOnceConfig(t.TempDir()) // as after a kill
				if err := os.CopyFS(cfg.Dir, os.DirFS(s.cfg.Dir)); err != nil {
					t.Fatal(err)
				}
			}
			if got := onlyPart(t, cfg); !slices.Equal(got, c.want) {
				t.Errorf("%s, killed once: %v: has %v, want %v", c.name, once, got, c.want)
			}
		}
	}
}

func TestPartialFileCountIsLimited(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	cfg.Partials = 3
	s := open(t, cfg)
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		p, err := s.Create(t.Context(), announced(name, []byte("content")))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.WriteAt([]byte("con"), 0); err != nil {
			t.Fatal(err)
		}
		if err := p.Close(); err != nil {
			t.Fatal(err)
		}
	}
	begun, err := s.Partials(t.Context())
	if err != nil || len(begun) != 3 || begun[0].Entry.Path != "c" || len(own(t, cfg.Dir)) != 6 {
		t.Errorf("%v, %q, %v", begun, own(t, cfg.Dir), err)
	}
}

func TestTwoStoresCannotShareADirectory(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	s := open(t, cfg)
	if other, err := Open(cfg); !errors.Is(err, filemq.ErrBusy) || !strings.Contains(err.Error(), ": it is in use") {
		t.Errorf("%v, %v", other, err)
	}
	ro := cfg
	ro.ReadOnly = true
	r := open(t, ro)
	if err := deliver(t, r, "f", nil); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("written through a store that only reads: %v", err)
	}
	if err := r.Delete(t.Context(), "f", time.Now()); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("deleted through a store that only reads: %v", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	open(t, cfg)
}

func TestClosedStoreReturnsErrors(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	st, err := s.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Create(t.Context(), announced("f", []byte("x")))
	if err != nil {
		t.Fatal(err)
	}
	waiting := make(chan error, 1)
	go func() {
		_, err := s.Changes(t.Context(), st.Revision)
		waiting <- err
	}()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	_, snapshot := s.Snapshot(t.Context())
	_, opening := s.Open(t.Context(), "f")
	_, partials := s.Partials(t.Context())
	for i, err := range []error{<-waiting, snapshot, opening, partials, deliver(t, s, "g", nil), s.Delete(t.Context(), "f", time.Now())} {
		if !errors.Is(err, fs.ErrClosed) {
			t.Errorf("%d: %v", i, err)
		}
	}
	if _, err := p.WriteAt([]byte("x"), 0); !errors.Is(err, filemq.ErrEnded) {
		t.Errorf("WriteAt: %v", err)
	}
}

func TestNameConflictsDuringADownload(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	s := open(t, cfg)
	elsewhere := filepath.Join(t.TempDir(), "elsewhere")
	for name, put := range map[string]func(string) error{
		"link":   func(file string) error { return os.Symlink(elsewhere, file) },
		"pipe":   func(file string) error { pipe(t, file); return nil },
		"folder": func(file string) error { return os.Mkdir(file, 0o777) },
	} {
		p, err := s.Create(t.Context(), announced(name, []byte("content")))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.WriteAt([]byte("content"), 0); err != nil {
			t.Fatal(err)
		}
		if err := put(filepath.Join(cfg.Dir, name)); err != nil {
			t.Skip(err)
		}
		before, err := os.Lstat(filepath.Join(cfg.Dir, name))
		if err != nil {
			t.Skip(err)
		}
		_, err = p.Commit(t.Context(), announced(name, []byte("content")))
		if !errors.Is(err, fs.ErrExist) {
			t.Errorf("%s: %v", name, err)
		}
		if after, err := os.Lstat(filepath.Join(cfg.Dir, name)); err != nil || !os.SameFile(before, after) {
			t.Errorf("%s was replaced: %v", name, err)
		}
		if err := os.Remove(filepath.Join(cfg.Dir, name)); err != nil {
			t.Fatal(err)
		}
		if err := deliver(t, s, name, []byte("content")); err != nil {
			t.Errorf("%s: with nothing in the way: %v", name, err)
		}
	}
}
