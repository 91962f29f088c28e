package track

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/mounts"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A trackedCopy is the destination directory. A file that the user has created or modified is never
// lost: it is kept if the source file is deleted, and renamed if the source file is replaced.
type trackedCopy struct {
	*filestore.Store
	receipts *fileguard.Receipts
	log      *slog.Logger
	source   string // the directory that is mirrored
	exclude  transfer.Exclusions
	hasLinks bool          // symbolic links are copied
	adopts   bool          // identical files of the user become copies
	adopted  int           // how many of them compare has found
	isNew    bool          // the directory was empty
	deleting atomic.Int32  // number of deletions in progress
	mounts   *mounts.Watch // for source
	openings openings
	warned   sync.Map // the names that warnOnce has logged
	copied   sync.Map // for each name, the digest of the last source version that was stored or found in this run
	followed sync.Map // for each name, the disk.Access of the source that its copy last got in this run

	request func(name string)               // has the server send a file; set before the client subscribes
	src     atomic.Pointer[filestore.Store] // the store of source, whose first scan may begin before this is set

	// inherited contains the files that an early release, which wrote no receipts, may have copied.
	inherited map[string]filemq.SHA256
	outdated  map[string]filemq.SHA256 // see noteOutdated
	differing map[string]bool          // see findSettled
	firstScan *firstScan               // nil without Mirror.Once

	// These are nil without Mirror.Prune.
	pruner *pruner
	mirror *fileguard.Mirror
}

func (t *Mirror) openCopy(log *slog.Logger) (*trackedCopy, error) {
	dir := t.Dest
	c := &trackedCopy{log: log, source: t.Source, exclude: t.Exclude, hasLinks: t.Archive, adopts: t.Adopt, outdated: map[string]filemq.SHA256{}}
	c.isNew = disk.IsEmptyDir(dir)
	c.mounts, _ = mounts.Open(t.Source) // the source's store reports the error
	if t.Once {
		c.firstScan = &firstScan{}
	}
	if t.Prune {
		present, _ := mounts.Open("") // Without a directory, it cannot fail.
		c.pruner = &pruner{dst: c, source: transfer.MirrorSource{Dir: t.Source, Exclude: t.Exclude, Mounts: present}}
	}
	// Read the files immediately, so that the client knows them when it subscribes.
	cfg := t.storeConfig(dir, log)
	cfg.Quiet = -time.Nanosecond
	cfg.Preserve = filestore.ExactModes
	cfg.KeepDir = c.keepsDir
	c.inherited = map[string]filemq.SHA256{}
	if _, err := os.Stat(filepath.Join(dir, transfer.ReceiptsName)); errors.Is(err, fs.ErrNotExist) {
		cfg.FirstDigests = c.inherited
	}
	store, err := filestore.Open(cfg)
	if err != nil {
		return nil, err
	}
	receipts, err := fileguard.Open(dir, filepath.FromSlash(transfer.ReceiptsName), nil)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	store.RestoreSpellings(receipts)
	limitGarbage(store.Status().Files)
	c.Store = store
	c.receipts = receipts
	if t.Prune {
		c.mirror = c.pruner.view()
	}
	receipts.Damage().Report(log, transfer.LostReceipts)
	var known []fileguard.Receipt
	for name, digest := range c.inherited {
		known = append(known, transfer.ReceiptOf(name, digest))
	}
	if err := receipts.Put(known...); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close closes the store and the receipts.
func (c *trackedCopy) Close() error { return errors.Join(c.Store.Close(), c.receipts.Close()) }

// isFile reports whether entries with this mode are copied like files.
func (c *trackedCopy) isFile(mode fs.FileMode) bool {
	return mode.IsRegular() || (c.hasLinks && mode.Type() == fs.ModeSymlink)
}

// rule returns the rule of ownership: a file belongs to the mirror if it has a receipt.
func (c *trackedCopy) rule() fileguard.Rule {
	return fileguard.Rule{Receipts: c.receipts, AwaitFlushed: c.Store.AwaitFlushed}
}

// compare notes the files that are already identical in src, since they will not be copied. It warns
// about copies of which src has no record, and about the user's files that src has deleted.
func (c *trackedCopy) compare(ctx context.Context, src filemq.Source) error {
	theirs, err := src.Snapshot(ctx)
	if err != nil {
		return err
	}
	ours, err := transfer.EntriesOf(ctx, unsettled{c.Store, c.differing})
	if err != nil {
		return err
	}
	var changes []fileguard.Receipt
	var updated, kept []string
	for _, e := range theirs.Entries {
		have, isThere := ours[e.Path]
		delete(ours, e.Path)
		if isThere && e.Deleted && c.receipts.Get(e.Path).IsTombstone() {
			kept = append(kept, e.Path)
		}
		if !isThere || have.SHA256 != e.SHA256 {
			continue
		}
		c.copied.Store(e.Path, e.SHA256)
		_, isInherited := c.inherited[e.Path]
		old := c.receipts.Get(e.Path)
		if isOwn := c.adopts || isInherited || !old.Digest().IsZero(); isOwn && !c.hasReceipt(e.Path, e.SHA256) {
			next := transfer.ReceiptOf(e.Path, e.SHA256)
			next.WasLinked = c.adopts && c.receipts.HasHardLinks(e.Path)
			changes = append(changes, next)
			updated = append(updated, e.Path)
		}
	}
	if c.adopts {
		c.noteAdoption(updated, ours)
	}
	if len(kept) > 0 {
		c.log.Warn("keeping files that were deleted at the source, because track did not copy them", "files", transfer.ShortList(kept))
	}
	var orphans []string
	for name := range ours {
		if !c.isOrphan(name) {
			continue
		}
		if _, isInherited := c.inherited[name]; isInherited { // The journal also lists the user's files.
			changes = append(changes, fileguard.Receipt{Name: name})
		} else {
			orphans = append(orphans, name)
		}
	}
	if len(orphans) > 0 && c.pruner == nil {
		slices.Sort(orphans)
		c.log.Warn("keeping the copies of files that are missing from the source, because the source has no record of their deletion", "files", transfer.ShortList(orphans))
	}
	if err := c.Store.AwaitFlushed(updated...); err != nil {
		return err
	}
	return c.receipts.Put(changes...)
}

// noteAdoption counts the adopted files, and warns about the user's among those that the source does not have.
func (c *trackedCopy) noteAdoption(adopted []string, others map[string]filemq.Entry) {
	c.adopted = len(adopted)
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(others)), func(name string) bool { return !c.receipts.Get(name).IsTombstone() })
	if len(names) > 0 {
		c.log.Warn("these files were not adopted, and stay, because the source does not have them", "files", transfer.ShortList(names))
	}
}

// Snapshot implements filemq.Source. It omits the user's files, unless they need no copy, so that the
// source sends no deletions for them.
func (c *trackedCopy) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := unsettled{c.Store, c.differing}.Snapshot(ctx)
	st.Entries = slices.DeleteFunc(st.Entries, func(e filemq.Entry) bool {
		return c.receipts.Get(e.Path).IsTombstone() && c.lastCopied(e.Path) != e.SHA256
	})
	return st, err
}

// lastCopied returns the digest in c.copied, or zero.
func (c *trackedCopy) lastCopied(name string) filemq.SHA256 {
	value, _ := c.copied.Load(name)
	digest, _ := value.(filemq.SHA256)
	return digest
}

// forget drops what this run knows about a copy that is being deleted.
func (c *trackedCopy) forget(name string) {
	c.copied.Delete(name)
	c.followed.Delete(name)
}

// isOrphan reports whether a file was copied earlier but is no longer in the source.
func (c *trackedCopy) isOrphan(name string) bool {
	if r := c.receipts.Get(name); r.Digest().IsZero() {
		return false
	}
	info, err := c.sourceInfo(name)
	// Only --mirror keeps the copy of a file that has become something that is not copied, such as a pipe.
	isSkipped := err == nil && !info.IsDir() && !c.isFile(info.Mode()) && c.pruner == nil
	return isSkipped || errors.Is(err, fs.ErrNotExist)
}

// Delete implements filemq.Store.
func (c *trackedCopy) Delete(ctx context.Context, name string, at time.Time) error {
	c.deleting.Add(1)
	defer c.deleting.Add(-1)
	c.forget(name)
	if err := c.rule().Delete(ctx, c.Store, name, at, filemq.ErrDeclined); err != nil {
		return err
	}
	if info, err := c.sourceInfo(name); err == nil && info.IsDir() {
		c.mirrorTree(name)
	}
	return nil
}

// isPublished reports whether the source's store offers a file. If its copy were removed, and the file returned
// before the store has published its deletion, nothing would send it again.
func (c *trackedCopy) isPublished(name string) (isPublished bool) {
	if src := c.src.Load(); src != nil { // Otherwise, the client has yet to list the copies.
		_, isPublished = src.Indexed(name)
	}
	return isPublished
}

// makeWay removes the copies that prevent the creation of name, because they are of the other kind. The
// source does not report their deletion if it has lost its journal, or has none. Only another attempt
// shows whether the name is free, because a concurrent operation may remove the same copies.
// isEarly means that the source's store has yet to publish the deletion of one.
func (c *trackedCopy) makeWay(ctx context.Context, name string, isDir bool) (isEarly bool) {
	o, err := c.rule().Obstacles(name, isDir)
	isExcluded := func(name string) bool { return c.exclude.Match(name, c.receipts.IsDir(name)) }
	if err != nil || slices.ContainsFunc(slices.Concat(o.Files, o.Dirs), isExcluded) {
		return false
	}
	if c.pruner != nil && !c.pruner.mayClear(o.Files) {
		return false
	}
	if info, err := c.sourceInfo(name); !isDir && err == nil && info.IsDir() {
		return false // The file is outdated, and nothing would create the directory again.
	}
	if slices.ContainsFunc(o.Files, c.isPublished) {
		return true
	}
	release := func(dir string) { c.Store.ReleaseDir(ctx, dir) }
	_ = c.rule().Clear(ctx, o, release, func(file string) error {
		if info, err := c.sourceInfo(file); err == nil && c.isFile(info.Mode()) {
			return fs.ErrExist // the source has changed again, or has names that differ only in case
		}
		c.forget(file)
		err := c.rule().Remove(ctx, c.Store, file)
		if err == nil && c.pruner != nil {
			c.pruner.deleted.Add(1)
		}
		return err
	})
	return false
}

// Create implements filemq.Store.
func (c *trackedCopy) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	ctx = fileguard.WithRename(ctx, c.receipts.Follow)
	p, err := c.Store.Create(ctx, want)
	if errors.Is(err, fs.ErrExist) {
		if treeentry.IsLink(c.receipts.Get(want.Path).Digest()) && !c.hasLinks { // An earlier run has copied a link.
			_ = c.rule().Remove(ctx, c.Store, want.Path) // The next attempt shows the result.
		}
		if isEarly := c.makeWay(ctx, want.Path, false); isEarly && c.src.Load().Settle(ctx) == nil {
			c.makeWay(ctx, want.Path, false)
		}
		p, err = c.Store.Create(ctx, want)
	}
	if err != nil {
		return nil, err
	}
	return trackedPartial{p, c}, nil
}

// A trackedPartial is a file that is being received into a trackedCopy.
type trackedPartial struct {
	filemq.Partial
	to *trackedCopy
}

// Commit implements filemq.Partial.
func (p trackedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	c := p.to
	got, err := c.receipts.Commit(c.context(ctx), p.Partial, c.withParents(is), fileguard.Receipt{}, func(next filemq.SHA256, isFree bool) (filemq.SHA256, error) {
		if isFree {
			return filemq.SHA256{}, nil
		}
		present, err := c.rule().MakeRoom(ctx, is.Path, next, c.log)
		if c.adopts && errors.Is(err, fileguard.ErrIdentical) {
			return present, nil
		}
		return present, err
	})
	if errors.Is(err, fileguard.ErrIdentical) {
		c.Store.DropPart(is.Path)
		got = is
		err = nil
	}
	if err == nil {
		c.copied.Store(is.Path, got.SHA256)
		c.noteFollowed(&is)
	}
	if c.pruner != nil && c.pruner.isUnpublished(is.Path) { // It has vanished during the transfer.
		c.pruner.isDue.Store(true)
	}
	return got, err
}
