package talk

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/letters"
)

// eraseLetters cancels the letters that carry entries, and removes their text from the box's files.
func (c *Chat) eraseLetters(ctx context.Context, entries []*entry) (failure error) {
	hasLetters := false
	for _, e := range entries {
		if e.Letter == "" {
			continue
		}
		if c.box == nil {
			return errors.New(boxFile + " is not open")
		}
		hasLetters = true
		err := c.box.Cancel(ctx, e.Letter)
		if err != nil && !errors.Is(err, letters.ErrSettled) && !errors.Is(err, letters.ErrUnknown) {
			failure = err
		}
	}
	if !hasLetters || failure != nil {
		return failure
	}
	c.state.saving.Lock()
	defer c.state.saving.Unlock()
	return compactBox(ctx, filepath.Join(c.state.dir, boxFile))
}

// compactBox rebuilds a box and empties its write-ahead log. The box discards the body of a settled letter, but
// SQLite leaves the bytes in both files until it reuses the space.
func compactBox(ctx context.Context, path string) error {
	db, err := sql.Open("sqlite", sqlitefile.Source(path, "rw", "busy_timeout(10000)", "synchronous(FULL)", "fullfsync(1)"))
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.ExecContext(ctx, "VACUUM"); err != nil {
		return err
	}
	var isBusy bool
	err = db.QueryRowContext(ctx, "PRAGMA wal_checkpoint(TRUNCATE)").Scan(&isBusy, new(int), new(int))
	if isBusy {
		return errors.New("another program is reading " + path)
	}
	return err
}

// removeCopies removes the files whose names start with one of the prefixes. Copies of damaged files and the
// temporary files of interrupted saves would otherwise keep the text of deleted messages.
func (st *state) removeCopies(prefixes ...string) error {
	files, err := os.ReadDir(st.dir)
	for _, f := range files {
		for _, prefix := range prefixes {
			if strings.HasPrefix(f.Name(), prefix) {
				err = errors.Join(err, os.Remove(filepath.Join(st.dir, f.Name())))
			}
		}
	}
	return err
}
