package talk

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/letters"
)

// beginErase reports whether this save must remove deleted messages from the disk. Without a delay, a peer could
// make the chat rewrite its whole history continuously, by sending and deleting short messages.
func (c *Chat) beginErase() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	st := c.state
	if !st.hasErased {
		return false
	}
	if mayWait := !st.rewrite && c.ctx.Err() == nil; mayWait && time.Now().Before(st.nextErase) {
		c.saveDue.raise()
		return false
	}
	st.hasErased = false
	st.rewrite = true
	st.nextErase = time.Now()
	for _, r := range c.rooms {
		st.nextErase = st.nextErase.Add(time.Duration(r.bytes) * time.Second / eraseRate)
	}
	return true
}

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

// removeDamagedCopies removes the copies of damaged files, which would keep the text of deleted messages.
func (st *state) removeDamagedCopies() error {
	isSegmentCopy := func(name string) bool { return strings.Contains(name, segmentSuffix+disk.AsideSuffix) }
	err := removeAll(filepath.Join(st.dir, archiveDir), isSegmentCopy)
	for _, name := range []string{historyFile, boxFile} {
		// The copies are next to the target of a link. Without a target, there are none.
		if path, linkErr := disk.PrepareStore(filepath.Join(st.dir, name)); linkErr == nil {
			isCopy := func(name string) bool { return strings.HasPrefix(name, filepath.Base(path)+disk.AsideSuffix) }
			err = errors.Join(err, removeAll(filepath.Dir(path), isCopy))
		}
	}
	return err
}

// isTemporary reports whether a file is left over from an interrupted save. It may contain deleted messages.
func isTemporary(name string) bool { return strings.HasPrefix(name, tempPrefix) }

// removeAll removes the files in dir whose names match. dir need not exist.
func removeAll(dir string, matches func(name string) bool) error {
	files, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		if matches(f.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, f.Name())))
		}
	}
	return err
}
