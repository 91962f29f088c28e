package rollout

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
)

// LedgerName is the file, in the user's configuration directory, that stores the publication
// counter. The number is the version of the format.
const LedgerName = formats.RolloutLedger

const (
	// ledgerTimeout is how long a publisher waits for others to release the ledger.
	ledgerTimeout = 30 * time.Second
	// originLength is the number of base32 digits in the origin of a ledger.
	originLength = 12
)

// ledgerFile is an engine.Ledger that all publishers of a user share. If the file cannot be used, it
// continues in memory. It is not safe for concurrent use.
type ledgerFile struct {
	dir      string // "" for the default
	log      *slog.Logger
	level    slog.Level     // log level for errors in accessing the file
	inMemory *engine.Ledger // nil while the file works
	last     engine.Ledger  // as this process last stored it
}

func newOrigin() string { return rand.Text()[:originLength] }

// Origin returns the ID by which receivers without security know the user, or "" if it cannot be stored. dir
// contains the ledger, and is empty for the default. log may be nil.
func Origin(ctx context.Context, dir string, log *slog.Logger) string {
	f := ledgerFile{dir: dir, log: cmp.Or(log, slog.New(slog.DiscardHandler))}
	if stored, err := f.peek(); err == nil && len(stored.Origin) == originLength {
		return stored.Sender()
	}
	_ = f.updateFile(ctx, func(*engine.Ledger) {}) // A publication reports the error.
	return f.last.Sender()
}

// update applies a change to the ledger and stores it. change may be called twice.
func (f *ledgerFile) update(ctx context.Context, change func(*engine.Ledger)) {
	if f.inMemory == nil {
		err := f.updateFile(ctx, change)
		if err == nil {
			return
		}
		f.log.Log(ctx, f.level, "cannot store the publication counter, so a restarted publish --stay will need --force to replace other versions; "+
			"set XDG_CONFIG_HOME or HOME to a writable directory", "error", err)
		// Numbers that were not stored will be issued again, so they need an origin of their own.
		f.inMemory = &engine.Ledger{Origin: newOrigin(), Entries: f.last.Entries}
	}
	change(f.inMemory)
}

// peek returns a copy of the stored ledger. It needs no lock, because the file is replaced as a whole.
func (f *ledgerFile) peek() (ledger engine.Ledger, err error) {
	dir, err := configDir(f.dir)
	if err != nil {
		return ledger, err
	}
	return jsonfile.Read[engine.Ledger](dir, LedgerName, 0, nil)
}

// configDir returns dir, or the default directory of the ledger if that is empty.
func configDir(dir string) (string, error) {
	if dir != "" {
		return dir, nil
	}
	config, err := os.UserConfigDir()
	return filepath.Join(config, "zyre"), err
}

func (f *ledgerFile) updateFile(ctx context.Context, change func(*engine.Ledger)) error {
	dir, err := configDir(f.dir)
	if err != nil {
		return err
	}
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, ledgerTimeout)
	defer cancel()
	lock, err := disk.AwaitLock(ctx, filepath.Join(dir, LedgerName))
	if err != nil {
		return err
	}
	defer lock.Close() // it was not written
	ledger, err := jsonfile.Read(dir, LedgerName, 0, func(l engine.Ledger) bool { return len(l.Origin) == originLength })
	if errors.Is(err, disk.ErrDamaged) {
		f.log.Warn("the publication counter is damaged, so files published with --stay may need --force once", "error", err)
	} else if err != nil {
		f.level = slog.LevelWarn // unlike a missing home directory, this is never intended
		return err
	}
	if ledger.Origin == "" {
		ledger = engine.Ledger{Origin: newOrigin(), Entries: f.last.Entries} // this process still knows its own publications
	}
	change(&ledger)
	if err := jsonfile.Write(dir, LedgerName, 0, ledger); err != nil {
		return err
	}
	f.last = ledger
	return nil
}
