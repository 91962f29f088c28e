package sqlite_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// TestWeek moves the log away each day, fills its disk, and kills or closes its writer.
// Every acknowledged record must be in one of the files.
func TestWeek(t *testing.T) {
	long.Only(t)
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "log.db")
	acknowledged := map[string]bool{}
	n, full := 0, 0
	s := openFile(t, path, sqlite.Options{})
	write := func(batches int) {
		for range batches {
			var batch []zrelog.Record
			for range 1 + rand.IntN(50) {
				n++
				batch = append(batch, zrelog.Record{Time: int64(n) * int64(time.Second), Level: zrelog.Info, Text: fmt.Sprintf("record%d of a week that takes some room", n)})
			}
			if err := s.Append(t.Context(), batch); err != nil {
				full++
				continue
			}
			for i := range batch {
				acknowledged[batch[i].Text] = true
			}
		}
	}
	for day := range 7 {
		write(10)
		if day%3 == 1 { // no room for more
			s.Bound(t, 1)
			write(5)
			s.Bound(t, 1<<30)
		}
		if err := os.Rename(path, filepath.Join(dir, fmt.Sprintf("day%d.db", day))); err != nil {
			t.Skip("an open file cannot be moved here: ", err)
		}
		write(5) // to the new file
		if day%2 == 0 {
			last := killed(t, path)
			t.Logf("day %d: another writer was killed after record %d", day, last)
		}
		if day == 4 {
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			s = openFile(t, path, sqlite.Options{})
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.db"))
	if err != nil || len(files) != 8 || full == 0 {
		t.Errorf("files %q, %d batches without room: %v", files, full, err)
	}
	for _, file := range files {
		s := openFile(t, file, sqlite.Options{ReadOnly: true})
		for e, err := range store.All(t.Context(), s, store.Filter{}) {
			if err != nil {
				t.Fatal(file, err)
			}
			delete(acknowledged, e.Text)
		}
	}
	if len(acknowledged) > 0 {
		t.Errorf("%d records of %d are in no file", len(acknowledged), n)
	}
}
