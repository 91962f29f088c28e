package filestore

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// openLogged opens a store, passes it to use, closes it, and returns its log.
func openLogged(t *testing.T, cfg Config, use func(*Store)) string {
	t.Helper()
	var log bytes.Buffer
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	s, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	use(s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return log.String()
}

func TestAReserveThatCannotBeMetIsReportedByOpen(t *testing.T) {
	for _, reserve := range []int64{disk.AutoReserve, 0, 1, 1 << 60} {
		var free, want int64
		var isKnown bool
		log := openLogged(t, Config{Dir: t.TempDir(), Room: Room{Reserve: reserve}}, func(s *Store) {
			free, isKnown = disk.FreeBytes(s.files.root)
			want = reserve
			if reserve < 0 {
				want = disk.DefaultReserve(s.files.root)
			}
			if s.cfg.Room.Reserve != want {
				t.Errorf("the reserve is %d, want %d", s.cfg.Room.Reserve, want)
			}
		})
		if strings.Contains(log, "below the reserve") != (isKnown && free <= want) {
			t.Errorf("with a reserve of %d, the log contains %q", reserve, log)
		}
	}
}

func TestAJournalAndPartsOfZerosAreDropped(t *testing.T) {
	zeros := strings.Repeat("\x00", 4096)
	for _, journal := range []string{zeros, string(journalMagic) + zeros} {
		dir := t.TempDir()
		hosttest.WriteFile(t, filepath.Join(dir, journalName), journal)
		hosttest.WriteFile(t, filepath.Join(dir, partDirName, "lost"), zeros)
		log := openLogged(t, Config{Dir: dir}, func(s *Store) {
			if begun, err := s.Partials(t.Context()); len(begun) > 0 || err != nil {
				t.Errorf("the partial files are %v, %v", begun, err)
			}
			p, err := s.Create(t.Context(), filemq.Entry{Path: "a/b/empty"})
			if err == nil {
				_, err = p.Commit(t.Context(), filemq.Entry{Path: "a/b/empty"})
			}
			if _, statErr := os.Stat(filepath.Join(dir, "a/b/empty")); err != nil || statErr != nil {
				t.Error(errors.Join(err, statErr))
			}
		})
		if !strings.Contains(log, "damaged") || !strings.Contains(log, "bytes=4096") {
			t.Errorf("the log contains %q", log)
		}
	}
}
