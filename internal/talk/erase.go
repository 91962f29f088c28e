package talk

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/letters"
)

// eraseLetters cancels the letters of deleted whispers, and removes their text from the box's files. After a
// failure, the next save tries again. The caller must hold state.saving.
func (c *Chat) eraseLetters() error {
	c.mu.Lock()
	keys := c.deletedLetters
	c.mu.Unlock()
	if len(keys) == 0 || c.box == nil {
		return nil
	}
	ctx := context.WithoutCancel(c.ctx)
	for _, key := range keys {
		err := c.box.Cancel(ctx, key)
		if err != nil && !errors.Is(err, letters.ErrSettled) && !errors.Is(err, letters.ErrUnknown) {
			return err
		}
	}
	if err := compactBox(ctx, filepath.Join(c.state.dir, boxFile)); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deletedLetters = c.deletedLetters[len(keys):]
	c.state.profileDirty = true
	return nil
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
