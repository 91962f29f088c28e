package track

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// A trackedCopy is the destination directory. It implements filestore.Keeper: every file with a receipt is the mirror's.
type trackedCopy struct {
	store    *filestore.Store
	receipts *fileguard.Receipts
	dir      string
	events   *transfer.Queue
	tree     *filestore.Tree // the present round's view
}

func (t *Mirror) openCopy(log *slog.Logger, events *transfer.Queue) (*trackedCopy, error) {
	cfg := filestore.Config{
		Dir: t.Dest, AllNames: true, NoWatch: true, NoScan: true, Quiet: -1, Files: math.MaxInt, Logger: log,
		Archive: t.Archive, Preserve: filestore.ExactModes, SourceHasDir: t.hasDir,
	}
	if _, err := os.Stat(filepath.Join(t.Dest, transfer.ReceiptsName)); errors.Is(err, fs.ErrNotExist) {
		cfg.FirstDigests = map[string]filemq.SHA256{} // An early release wrote no receipts.
	}
	store, err := filestore.Open(cfg)
	if err != nil {
		return nil, err
	}
	receipts, err := fileguard.Open(t.Dest, filepath.FromSlash(transfer.ReceiptsName), nil)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	c := &trackedCopy{store: store, receipts: receipts, dir: t.Dest, events: events}
	store.RestoreSpellings(receipts)
	limitGarbage(store.Status().Files)
	receipts.Damage().Report(log, transfer.LostReceipts)
	var inherited []fileguard.Receipt
	wasSeen := sync.OnceValue(func() map[string]bool { return filestore.JournalNames(t.Source) })
	for name, digest := range cfg.FirstDigests {
		if _, err := os.Lstat(filepath.Join(t.Source, name)); err == nil || wasSeen()[name] { // The journal also lists the user's files.
			inherited = append(inherited, transfer.ReceiptOf(name, digest))
		}
	}
	if len(inherited) == 0 {
		return c, nil
	}
	if err := receipts.Put(inherited...); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// hasDir reports whether the source has a directory.
func (t *Mirror) hasDir(name string) bool { return disk.IsDir(filepath.Join(t.Source, name)) }

// isLink reports whether a name is that of a link which a run with --archive has copied.
func (c *trackedCopy) isLink(name string) bool { return c.receipts.Get(name).MayBeLink() }

// Close closes the store and the receipts.
func (c *trackedCopy) Close() error { return errors.Join(c.store.Close(), c.receipts.Close()) }

func (c *trackedCopy) Owner(name string) tree.Owner {
	if c.receipts.Get(name).IsTombstone() {
		return tree.User
	}
	return tree.Own
}

func (*trackedCopy) Refusal(string, bool) error                          { return nil }
func (*trackedCopy) MayCompare(string) bool                              { return true }
func (*trackedCopy) IsInstalled(context.Context, fileguard.Receipt) bool { return false }
func (*trackedCopy) Receipt(name string) fileguard.Receipt               { return fileguard.Receipt{Name: name} }

func (*trackedCopy) Fetch(context.Context, filemq.Entry, func(int64)) (int64, error) {
	return 0, filemq.ErrPieces
}

func (*trackedCopy) Abandon(context.Context, func(string, filemq.SHA256) bool) {}

func (*trackedCopy) Change(_ context.Context, _ string, change func() error) error { return change() }

func (c *trackedCopy) SetModes(ctx context.Context, e filemq.Entry) error {
	return c.store.SetModes(ctx, e, fileguard.Terms{Receipts: c.receipts})
}

var eventKinds = map[filemq.EventKind]content.Kind{
	filemq.Progress: content.Progress, filemq.Delivered: content.Delivered, filemq.Deleted: content.Retracted, filemq.Failed: content.Failed,
}

func (c *trackedCopy) Notify(ev filemq.Event) {
	out := content.Event{Kind: eventKinds[ev.Kind], File: ev.Entry, Offset: ev.Offset, Reason: ev.Reason}
	if out.Kind == content.Delivered {
		out.Path = filepath.Join(c.dir, filepath.FromSlash(ev.Entry.Path))
	}
	c.events.Notify(out)
}

func (c *trackedCopy) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	p, err := c.store.CreateCopy(want, c.receipts, c.tree.Mark(want.Path))
	if errors.Is(err, fs.ErrExist) && c.isLink(want.Path) && !c.tree.Policy.HasTimes { // Without --archive, the store replaces no link.
		if err = c.tree.Remove(ctx, tree.Removal{Local: &tree.Local{Name: want.Path}, Action: tree.Delete}); err == nil {
			p, err = c.store.CreateCopy(want, c.receipts, c.tree.Mark(want.Path))
		}
	}
	return p, err
}
