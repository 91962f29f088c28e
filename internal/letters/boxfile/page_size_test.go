package boxfile

import (
	"database/sql"
	"errors"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Earlier releases created boxes with pages of 4 KiB.
func TestTheLogOfABoxWithLargePagesStaysSmall(t *testing.T) {
	long.Only(t)
	t.Parallel()
	old := newFile(t)
	path := old.path + ".large"
	if _, err := old.write.Exec("PRAGMA page_size = 4096; VACUUM INTO ?", path); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec("PRAGMA journal_mode = WAL")
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	f, err := Open(t.Context(), path, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const limit = 576 << 10 // allows for the commit that triggers the checkpoint
	for seq := range int64(60) {
		fill(t, f, seq+1, seq+1, nil)
		if log, _ := os.Stat(path + "-wal"); log.Size() > limit {
			t.Fatalf("the log has %d bytes after %d letters, want at most %d", log.Size(), seq+1, limit)
		}
	}
}
