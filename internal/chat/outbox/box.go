package outbox

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// OpenBox opens the letter box at path, before any other goroutine uses the outbox. It sets a damaged file aside,
// and reports that. Letters that are scheduled for EraseLetters are canceled before the box can send them.
func (o *Outbox) OpenBox(mesh *service.Mesh, path string) (wasDamaged bool, err error) {
	wasDamaged = boxfile.Reclaim(path) != ""
	o.cancelScheduled(path)
	o.boxPath = path
	o.box, err = letters.Open(mesh, path, letters.Options{Logger: slog.New(slog.DiscardHandler)})
	return wasDamaged, err
}

// cancelScheduled ignores errors, because EraseLetters tries again and reports them.
func (o *Outbox) cancelScheduled(path string) {
	if len(o.erasing) == 0 {
		return
	}
	file, err := boxfile.Open(context.Background(), path, nil)
	if err != nil {
		return
	}
	defer file.Close()
	for _, key := range o.erasing {
		_, _ = file.Cancel(context.Background(), key, time.Now().UnixMilli())
	}
}

// HasBox reports whether OpenBox has succeeded. It needs no lock.
func (o *Outbox) HasBox() bool { return o.box != nil }

// CloseBox closes the letter box, if there is one. It needs no lock.
func (o *Outbox) CloseBox(ctx context.Context) error {
	if o.box == nil {
		return nil
	}
	return o.box.Close(ctx)
}

// Post stores a letter in the box, which must exist, and returns its key. It needs no lock.
func (o *Outbox) Post(ctx context.Context, letter letters.Letter) (key string, _ error) {
	return o.box.Post(ctx, letter)
}

// EraseLater schedules letters for EraseLetters.
func (o *Outbox) EraseLater(keys ...string) { o.erasing = append(o.erasing, keys...) }

// Unerased returns the keys that are scheduled for EraseLetters. The caller must not modify them.
func (o *Outbox) Unerased() []string { return o.erasing }

// EraseLetters cancels the scheduled letters, removes their text from the box's files, and reports whether Unerased
// has changed. After a failure, they remain scheduled. mu is the lock that guards the outbox. The caller must not
// hold it, and calls must not overlap.
func (o *Outbox) EraseLetters(ctx context.Context, mu sync.Locker) (hasErased bool, _ error) {
	mu.Lock()
	keys := o.erasing
	mu.Unlock()
	if len(keys) == 0 || o.box == nil {
		return false, nil
	}
	for _, key := range keys {
		err := o.box.Cancel(ctx, key)
		if err != nil && !errors.Is(err, letters.ErrSettled) && !errors.Is(err, letters.ErrUnknown) {
			return false, err
		}
	}
	if err := compactBox(ctx, o.boxPath); err != nil {
		return false, err
	}
	mu.Lock()
	defer mu.Unlock()
	o.erasing = o.erasing[len(keys):]
	return true, nil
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
