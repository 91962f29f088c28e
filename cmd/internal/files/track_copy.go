package files

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// receiptsName is the file in DST that records the digests of copied files. Its receipts have no
// sender.
const receiptsName = ".filemq/receipts"

// A trackedCopy is the destination directory. A copy that the user has modified is never lost: it
// is kept if the source file is deleted, and renamed if the source file is replaced.
type trackedCopy struct {
	*dirstore.Store
	receipts *fileguard.Receipts
	log      *slog.Logger
	source   string   // the directory that is mirrored
	warned   sync.Map // the names that warnOnce has logged
}

func openCopy(dir, source string, log *slog.Logger) (*trackedCopy, error) {
	c := &trackedCopy{log: log, source: source}
	// Read the files immediately, so that the client knows them when it subscribes.
	cfg := dirstore.Config{Dir: dir, AllNames: true, Quiet: -time.Nanosecond, Logger: log}
	hooks.Of(&cfg).Preserve = hooks.ExactModes
	hooks.Of(&cfg).KeepDir = c.keepsDir
	first := map[string]filemq.SHA256{} // files copied by early releases, which wrote no receipts
	if _, err := os.Stat(filepath.Join(dir, receiptsName)); errors.Is(err, fs.ErrNotExist) {
		hooks.Of(&cfg).FirstDigests = first
	}
	store, err := dirstore.Open(cfg)
	if err != nil {
		return nil, err
	}
	receipts, err := fileguard.Open(dir, filepath.FromSlash(receiptsName), nil)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	c.Store = store
	c.receipts = receipts
	receipts.Damage().Report(log, "the records of some copied files were lost, so local changes to those files might be overwritten")
	var known []fileguard.Receipt
	for name, digest := range first {
		known = append(known, receiptOf(name, digest))
	}
	if err := receipts.Put(known...); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close closes the store and the receipts.
func (c *trackedCopy) Close() error { return errors.Join(c.Store.Close(), c.receipts.Close()) }

func receiptOf(name string, digest filemq.SHA256) fileguard.Receipt {
	return fileguard.Receipt{Name: name, SHA256: digest.String()}
}

// adopt writes receipts for files that are already identical in src, since they will not be copied.
// It warns about copies of which src, the store for dir, has no record.
func (c *trackedCopy) adopt(ctx context.Context, src filemq.Source, dir string) error {
	theirs, err := src.Snapshot(ctx)
	if err != nil {
		return err
	}
	ours, err := c.Snapshot(ctx)
	if err != nil {
		return err
	}
	digests := map[string]filemq.SHA256{}
	for _, e := range theirs.Entries {
		digests[e.Path] = e.SHA256
	}
	var orphans []string
	var adopted []fileguard.Receipt
	for _, e := range ours.Entries {
		_, isKnown := digests[e.Path]
		if !isKnown && !e.Deleted && c.isOrphan(e.Path, dir) {
			orphans = append(orphans, e.Path)
		}
		if e.Deleted || e.SHA256 != digests[e.Path] {
			continue
		}
		adopted = append(adopted, receiptOf(e.Path, e.SHA256))
	}
	if len(orphans) > 0 {
		c.log.Warn("keeping the copies of files that are missing from the source, because the source has no record of their deletion", "files", transfer.ShortList(orphans))
	}
	return c.receipts.Put(adopted...)
}

// isOrphan reports whether a file was copied earlier but is no longer in dir.
func (c *trackedCopy) isOrphan(name, dir string) bool {
	if r := c.receipts.Get(name); r.Digest().IsZero() {
		return false
	}
	_, err := os.Lstat(filepath.Join(dir, filepath.FromSlash(name)))
	return errors.Is(err, fs.ErrNotExist)
}

// check is like Receipts.Check, but protects only files that were copied.
func (c *trackedCopy) check(ctx context.Context, name string, next filemq.SHA256) (filemq.SHA256, error) {
	if c.receipts.Get(name).IsTombstone() {
		return filemq.SHA256{}, nil
	}
	return c.receipts.Check(ctx, name, next, c.receipts.ReadDigest)
}

// Delete implements filemq.Store. A modified file is not deleted and keeps its receipt, so it
// remains protected.
func (c *trackedCopy) Delete(ctx context.Context, name string, at time.Time) error {
	guard := func(next filemq.SHA256) error {
		_, err := c.check(ctx, name, next)
		return err
	}
	err := c.Store.Delete(fileguard.With(ctx, guard), name, at)
	if errors.Is(err, fileguard.ErrChanged) {
		return fileguard.NotDeleted(filemq.ErrDeclined)
	}
	if err != nil {
		return err
	}
	if _, isReplaced := c.sourceDirMode(name); isReplaced {
		c.mirrorTree(name)
	}
	return c.receipts.Put(fileguard.Receipt{Name: name})
}

// Create implements filemq.Store.
func (c *trackedCopy) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if err := hooks.Of(c.Store).FollowRename(want, c.receipts.Follow); err != nil {
		return nil, err
	}
	p, err := c.Store.Create(ctx, want)
	if err != nil {
		return nil, err
	}
	return trackedPartial{p, c}, nil
}

// setAside renames a modified file to the first unused name NAME.changed-N.
func (c *trackedCopy) setAside(name string) error {
	root := c.receipts.Root()
	for n := 1; ; n++ {
		aside := fmt.Sprintf("%s.changed-%d", name, n)
		_, err := root.Lstat(filepath.FromSlash(aside))
		if err == nil {
			continue
		}
		if errors.Is(err, fs.ErrNotExist) {
			err = c.receipts.Put(receiptOf(aside, filemq.SHA256{})) // so that no file of SRC replaces it
		}
		if err == nil {
			err = root.Rename(filepath.FromSlash(name), filepath.FromSlash(aside))
		}
		if err != nil {
			return fmt.Errorf("%w, and renaming it to keep the changes failed: %w", fileguard.ErrChanged, err)
		}
		c.log.Warn("renamed a locally modified copy to make room for the new version", "file", name, "to", aside)
		return nil
	}
}

// A trackedPartial is a file that is being received into a trackedCopy.
type trackedPartial struct {
	filemq.Partial
	to *trackedCopy
}

// Commit implements filemq.Partial.
func (p trackedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	return p.to.receipts.Commit(ctx, p.Partial, p.to.withParents(is), "", func(next filemq.SHA256) (filemq.SHA256, error) {
		present, err := p.to.check(ctx, is.Path, next)
		if errors.Is(err, fileguard.ErrChanged) {
			return filemq.SHA256{}, p.to.setAside(is.Path)
		}
		return present, err
	})
}
