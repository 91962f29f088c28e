package track

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"math"
	"os"
	"path/filepath"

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
	store  *filestore.Copies
	dir    string
	events *transfer.Queue
	tree   *filestore.Tree // the present round's view
}

func (t *Mirror) openCopy(log *slog.Logger, events *transfer.Queue) (*trackedCopy, error) {
	cfg := filestore.Config{
		Dir: t.Dest, AllNames: true, NoWatch: true, NoScan: true, Quiet: -1, Files: math.MaxInt, Logger: log,
		Archive: t.Archive, Preserve: filestore.ExactModes, SourceHasDir: t.hasDir,
	}
	store, err := filestore.OpenCopies(cfg, t.inherit)
	if err != nil {
		return nil, err
	}
	limitGarbage(store.Status().Files)
	return &trackedCopy{store: store, dir: t.Dest, events: events}, nil
}

// inherit drops the user's files, which the journal lists too.
func (t *Mirror) inherit(_ *filestore.Store, digests map[string]filemq.SHA256) error {
	wasSeen := filestore.JournalNames(t.Source)
	maps.DeleteFunc(digests, func(name string, _ filemq.SHA256) bool {
		_, err := os.Lstat(filepath.Join(t.Source, name))
		return err != nil && !wasSeen[name]
	})
	return nil
}

// hasDir reports whether the source has a directory.
func (t *Mirror) hasDir(name string) bool { return disk.IsDir(filepath.Join(t.Source, name)) }

// isLink reports whether a name is that of a link which a run with --archive has copied.
func (c *trackedCopy) isLink(name string) bool { return c.store.Receipts.Get(name).MayBeLink() }

func (c *trackedCopy) Owner(name string) tree.Owner {
	if c.store.Receipts.Get(name).IsTombstone() {
		return tree.User
	}
	return tree.Own
}

func (*trackedCopy) Refusal(string, bool) error                          { return nil }
func (*trackedCopy) MayCompare(string) bool                              { return true }
func (*trackedCopy) SeesPrivate(string) bool                             { return true }
func (*trackedCopy) IsInstalled(context.Context, fileguard.Receipt) bool { return false }
func (*trackedCopy) Receipt(name string) fileguard.Receipt               { return fileguard.Receipt{Name: name} }

func (*trackedCopy) Fetch(context.Context, filemq.Entry, func(int64)) (int64, error) {
	return 0, filemq.ErrPieces
}

func (*trackedCopy) Abandon(context.Context, func(string, filemq.SHA256) bool) {}

func (*trackedCopy) Change(_ context.Context, _ string, change func() error) error { return change() }

func (c *trackedCopy) SetModes(ctx context.Context, e filemq.Entry) error {
	return c.store.SetModes(ctx, e, fileguard.Terms{Receipts: c.store.Receipts, MarkOf: c.tree.Mark})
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
	p, err := c.store.CreateCopy(want, c.tree.Mark)
	if errors.Is(err, fs.ErrExist) && c.isLink(want.Path) && !c.tree.Policy.HasTimes { // Without --archive, the store replaces no link.
		if err = c.tree.Remove(ctx, tree.Removal{Local: &tree.Local{Name: want.Path}, Action: tree.Delete}); err == nil {
			p, err = c.store.CreateCopy(want, c.tree.Mark)
		}
	}
	return p, err
}
