package content

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// tempOutboxPrefix begins the names of temporary directories for nodes without
// Options.Outbox.
const tempOutboxPrefix = "zyre-outbox-"

// tempOutboxGrace is the minimum age of a temporary directory before another process checks whether its
// owner is still running. It gives the owner time to lock the directory after creating it.
const tempOutboxGrace = 10 * time.Second

// makeTempOutbox creates a temporary directory for published files, which Close removes. It also removes
// the directories left behind by killed programs.
func makeTempOutbox(log *slog.Logger) (string, error) {
	left, _ := filepath.Glob(filepath.Join(os.TempDir(), tempOutboxPrefix+"*")) // the pattern is valid
	for _, dir := range left {
		info, err := os.Lstat(dir)
		if err != nil || !info.IsDir() || time.Since(info.ModTime()) < tempOutboxGrace {
			continue
		}
		cfg := filestore.Config{Dir: dir, NoWatch: true, Logger: slog.New(slog.DiscardHandler)} // its damage does not matter
		store, err := filestore.Open(cfg)
		if err != nil {
			continue // it is in use, or belongs to another user
		}
		again, err := filestore.Open(cfg)
		if err == nil {
			// This system does not support locks, so the owner may still be running.
			_ = errors.Join(again.Close(), store.Close())
			continue
		}
		if err := errors.Join(store.Close(), disk.OS.RemoveAll(dir)); err != nil {
			log.Info("cannot remove the temporary directory of a killed program", "folder", dir, "error", err)
		}
	}
	return tempdir.Make("", tempOutboxPrefix)
}

// removeTempOutbox removes the directory once its store is closed. A failure is not an error, because the directory
// then looks abandoned: a program that is starting may have opened it, and removes it too.
func removeTempOutbox(dir string, log *slog.Logger) {
	if err := tempdir.Remove(dir); err != nil {
		log.Info("cannot remove the temporary directory, so it is left to the next program", "folder", dir, "error", err)
	}
}
