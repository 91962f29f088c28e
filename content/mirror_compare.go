package content

import (
	"cmp"
	"context"
	"io/fs"
	"iter"
	"path"
	"runtime"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// This file answers the questions with which a sender compares a copy with its source. They change nothing in the tree.

func (t mirroredTree) Sums(ctx context.Context) (*mirror.Sums, error) {
	var sums mirror.Sums
	modes := &t.rights.makeTrees().modes
	for c := range t.mirror.Copies(t.asOwner(ctx), t.prefix, func(string) bool { return false }) {
		sums.Add(c.Name, c.SHA256, modes.of(path.Join(t.top, c.Name)))
	}
	return &sums, cmp.Or(ctx.Err(), t.Moved())
}

func (t mirroredTree) Buckets(ctx context.Context, buckets []byte) iter.Seq2[mirror.Copy, error] {
	return func(yield func(mirror.Copy, error) bool) {
		modes := &t.rights.makeTrees().modes
		for c := range t.mirror.Copies(t.asOwner(ctx), t.prefix, func(string) bool { return false }) {
			if !slices.Contains(buckets, mirror.BucketOf(c.Name)) {
				continue
			}
			name := path.Join(t.top, c.Name)
			c.Mode = modes.of(name)
			if c.State != mirror.Directory {
				c.State = t.presumedState(name)
			}
			if !yield(c, nil) {
				return
			}
		}
		if err := cmp.Or(ctx.Err(), t.Moved()); err != nil {
			yield(mirror.Copy{}, err)
		}
	}
}

// presumedState returns the state of a copy. It relies on the store to know the content.
func (t mirroredTree) presumedState(name string) mirror.State {
	if info, err := t.senders.Lstat(name); err != nil || info.IsDir() {
		return mirror.Removed
	}
	if known, _ := t.Store.Indexed(name); !t.senders.Get(name).Covers(known.Entry.SHA256) {
		return mirror.Modified
	}
	return mirror.Intact
}

func (t mirroredTree) Examine(ctx context.Context, originals []mirror.Original) ([]mirror.Finding, error) {
	findings := make([]mirror.Finding, len(originals))
	isNamed := map[string]bool{} // Otherwise, one request could have the largest file read thousands of times.
	var hasWrongRecord atomic.Bool
	_, isWaiting := t.dueHandOver(t.top)
	var readers errgroup.Group
	readers.SetLimit(min(runtime.GOMAXPROCS(0), mirror.MaxReaders))
	for i, o := range originals {
		findings[i] = mirror.Undisclosed
		name := path.Join(t.top, o.Name)
		if !isValidOriginal(t.top, &o) || isNamed[name] || t.rights.refusal(name) != nil {
			continue
		}
		isNamed[name] = true
		readers.Go(func() error {
			findings[i] = t.examine(ctx, name, o.SHA256, &hasWrongRecord)
			if o.IsSurplus && o.SHA256 == "" && findings[i] == mirror.Same && !t.hasOnlyCopies(t.asOwner(ctx), name) {
				findings[i] = mirror.OtherContent
			}
			if modes := disk.ParseModes(o.Modes); isWaiting && findings[i] == mirror.Same && len(modes) > 0 {
				findings[i] = t.foreseeAdoption(name, modes[0])
			}
			return ctx.Err()
		})
	}
	err := readers.Wait()
	if err == nil && hasWrongRecord.Load() { // The next run must see the corrected records.
		err = t.Settle(ctx)
	}
	return findings, cmp.Or(err, t.Moved())
}

// examine compares an entry with the digest want, which is "" for a directory. It has the store read a file again
// whose record is wrong, and then sets hasWrongRecord.
func (t mirroredTree) examine(ctx context.Context, name, want string, hasWrongRecord *atomic.Bool) mirror.Finding {
	store := t.Store
	known, isKnown := store.Indexed(name)
	correctRecord := func() {
		store.Reread(name)
		hasWrongRecord.Store(true)
	}
	info, err := t.senders.Lstat(name)
	if err != nil && isKnown {
		correctRecord()
	}
	switch {
	case err == nil:
	case !t.senders.Missing(name):
		return mirror.Unreadable
	case t.senders.Get(name).IsTombstone():
		return mirror.Missing
	case t.ask != nil && !t.owns(name):
		return mirror.Undisclosed
	default:
		return mirror.WasRemoved
	}
	isLink := info.Mode().Type() == fs.ModeSymlink
	switch {
	case want == "" && info.IsDir():
		return mirror.Same
	case want == "" || isLink != treeentry.IsLinkHex(want) || !(isLink || info.Mode().IsRegular()):
		return mirror.OtherType
	case !t.mayCompare(name):
		return mirror.Undisclosed
	}
	present, err := t.senders.ReadDigest(ctx, name)
	if err != nil {
		return mirror.Unreadable
	}
	if isKnown && known.Entry.SHA256 != present {
		correctRecord()
	}
	if present.String() != want {
		return mirror.OtherContent
	}
	return mirror.Same
}

// foreseeAdoption returns the finding for an identical entry that a run would adopt. A directory may gain nothing by that.
func (t mirroredTree) foreseeAdoption(name string, source disk.Access) mirror.Finding {
	info, err := t.senders.Lstat(name)
	if err != nil || !disk.HasModes || info.Mode().Type() == fs.ModeSymlink {
		return mirror.Adoptable
	}
	has, limit := disk.AccessOf(info), t.Store.Limit(t.top)
	limit.IsAdopted = true
	wanted := limit.Of(source, has).ModeFor(has.Group) | has.Mode&0o600
	if info.IsDir() {
		wanted = has.Mode & (wanted | 0o700)
	}
	if wanted.Perm() != has.Mode.Perm() {
		return mirror.OtherMode
	}
	return mirror.Adoptable
}

// hasOnlyCopies reports whether a directory and its entries are the sender's. A run would reveal that by deleting them.
func (t mirroredTree) hasOnlyCopies(owner context.Context, dir string) bool {
	ownsDir := func(name string) bool {
		isOwn, _ := t.Store.OwnsDir(owner, name)
		return isOwn
	}
	if !ownsDir(dir) {
		return false
	}
	entries, err := fs.ReadDir(t.senders.Root().FS(), dir)
	return err == nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		if e.IsDir() {
			return !ownsDir(dir + "/" + e.Name())
		}
		return !t.isOwnCopy(t.senders.SpellingOf(dir + "/" + e.Name()))
	})
}
