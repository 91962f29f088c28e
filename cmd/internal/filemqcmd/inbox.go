package filemqcmd

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// A clientInbox is a directory of "zyre filemq client". The server replaces and deletes only unmodified copies.
// Any other file is kept if the server deletes its name, and renamed if the server needs that.
type clientInbox struct {
	*filestore.Store
	rule fileguard.Rule
}

func openClientInbox(dir string, log *slog.Logger) (*clientInbox, error) {
	// The client lists the files when it subscribes, so it reads them immediately.
	cfg := filestore.Config{Dir: dir, Quiet: -time.Nanosecond, Logger: log}
	inherited := map[string]filemq.SHA256{}
	if _, err := os.Stat(filepath.Join(dir, transfer.ReceiptsName)); errors.Is(err, fs.ErrNotExist) {
		cfg.FirstDigests = inherited
	}
	var lastRun time.Time
	if journal, err := os.Stat(filepath.Join(dir, formats.StoreDir, "journal")); err == nil {
		lastRun = journal.ModTime() // before Open writes to it
	}
	store, err := filestore.Open(cfg)
	if err != nil {
		return nil, err
	}
	receipts, err := fileguard.Open(dir, filepath.FromSlash(transfer.ReceiptsName), nil)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	receipts.Damage().Report(log, transfer.LostReceipts)
	store.RestoreSpellings(receipts)
	in := &clientInbox{store, fileguard.Rule{Receipts: receipts, Store: store}}
	if err := in.inherit(inherited, lastRun); err != nil {
		return nil, errors.Join(err, in.Close())
	}
	return in, nil
}

// inherit writes receipts for the files that releases without receipts have delivered. Those never protected
// local changes, so the latest version counts, unless it was written after their last run.
func (in *clientInbox) inherit(first map[string]filemq.SHA256, lastRun time.Time) error {
	if len(first) == 0 {
		return nil
	}
	present, err := in.Snapshot(context.Background())
	var receipts []fileguard.Receipt
	for _, e := range present.Entries {
		isEdited := e.SHA256 != first[e.Path] && !e.ModTime.Before(lastRun)
		if !e.Deleted && !first[e.Path].IsZero() && !isEdited {
			receipts = append(receipts, transfer.ReceiptOf(e.Path, e.SHA256))
		}
	}
	return errors.Join(err, in.rule.Put(receipts...))
}

// Close closes the store and the receipts.
func (in *clientInbox) Close() error { return errors.Join(in.Store.Close(), in.rule.Close()) }

// Delete implements filemq.Store.
func (in *clientInbox) Delete(ctx context.Context, name string, at time.Time) error {
	return in.rule.Delete(ctx, name, at, filemq.ErrDeclined)
}

// Create implements filemq.Store.
func (in *clientInbox) Create(_ context.Context, want filemq.Entry) (filemq.Partial, error) {
	return in.CreateCopy(want, in.rule.Receipts, "")
}

// PreservesModes reports that the inbox uses modes only to keep private files private.
func (in *clientInbox) PreservesModes() bool { return false }

// SetModes restricts a copy whose source has become private.
func (in *clientInbox) SetModes(ctx context.Context, e filemq.Entry) error {
	if !in.rule.Get(e.Path).Covers(e.SHA256) {
		return nil
	}
	return in.Store.SetModes(ctx, e, fileguard.Terms{})
}
