package filemqcmd

import (
	"context"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// A clientInbox is a directory of "zyre filemq client". The server replaces and deletes only unmodified copies.
// Any other file is kept if the server deletes its name, and renamed if the server needs that.
type clientInbox struct{ *filestore.Copies }

func openClientInbox(dir string, log *slog.Logger) (*clientInbox, error) {
	var lastRun time.Time
	if journal, err := os.Stat(filepath.Join(dir, formats.StoreDir, "journal")); err == nil {
		lastRun = journal.ModTime() // before Open writes to it
	}
	// Releases without receipts never protected local changes, so the latest version counts, unless it was written
	// after their last run.
	inherit := func(store *filestore.Store, digests map[string]filemq.SHA256) error {
		first := maps.Clone(digests)
		clear(digests)
		present, err := store.Snapshot(context.Background())
		for _, e := range present.Entries {
			isEdited := e.SHA256 != first[e.Path] && !e.ModTime.Before(lastRun)
			if !e.Deleted && !first[e.Path].IsZero() && !isEdited {
				digests[e.Path] = e.SHA256
			}
		}
		return err
	}
	// The client lists the files when it subscribes, so it reads them immediately.
	copies, err := filestore.OpenCopies(filestore.Config{Dir: dir, Quiet: -time.Nanosecond, Logger: log}, inherit)
	if err != nil {
		return nil, err
	}
	return &clientInbox{copies}, nil
}

// Delete implements filemq.Store.
func (in *clientInbox) Delete(ctx context.Context, name string, at time.Time) error {
	return in.Rule().Delete(ctx, name, at, filemq.ErrDeclined)
}

// Create implements filemq.Store.
func (in *clientInbox) Create(_ context.Context, want filemq.Entry) (filemq.Partial, error) {
	return in.CreateCopy(want, nil)
}

// PreservesModes reports that the inbox uses modes only to keep private files private.
func (in *clientInbox) PreservesModes() bool { return false }

// SetModes restricts a copy whose source has become private.
func (in *clientInbox) SetModes(ctx context.Context, e filemq.Entry) error {
	if !in.Receipts.Get(e.Path).Covers(e.SHA256) {
		return nil
	}
	return in.Store.SetModes(ctx, e, fileguard.Terms{})
}
