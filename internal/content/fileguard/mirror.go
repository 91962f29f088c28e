package fileguard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
)

// maxDeletions is how many copies are deleted concurrently, so that they share flushes.
const maxDeletions = 64

// A Mirror is the view that one sender with --mirror has of a directory. See package mirror.
type Mirror struct {
	Rule  // without Overwrite, and Owns accepts only the sender's own files
	Store MirrorStore
	Hooks MirrorStore // belongs to Store

	Tag    string                   // identifies the sender
	DiskOf func(name string) string // the Tag of the disk that the original is on, or "" if that is unknown

	// Check returns an error if a name must not be deleted anymore. It must not block.
	Check func(name string) error
	// Deleting must call remove, and report the deletion if that returns nil.
	Deleting func(ctx context.Context, name string, remove func() error) error
}

// MirrorStore is the part of a dirstore.Store that a Mirror uses.
type MirrorStore interface {
	Deleter
	Conflict(name string) error
	IsMisspelled(name string) bool
	Unchanged(name string) (engine.SHA256, fs.FileInfo)
	OwnedDirs(ctx context.Context, prefix string) map[string]string
	OwnsDir(ctx context.Context, name string) (isOwn, isExclusive bool)
	MarkDir(ctx context.Context, name, mark string) error
	HandOverDir(ctx context.Context, name string, isShared bool) error
	RemoveDirs(ctx context.Context, names []string) error
}

type mirrorKey struct{}

// Context returns a context with which new receipts and directories get the sender's mark. A deletion with
// that context leaves empty directories alone. If m is nil, it returns ctx.
func (m *Mirror) Context(ctx context.Context) context.Context {
	if m == nil {
		return ctx
	}
	return context.WithValue(ctx, mirrorKey{}, m)
}

// MirrorFrom returns the Mirror of a context, or nil.
func MirrorFrom(ctx context.Context) *Mirror {
	m, _ := ctx.Value(mirrorKey{}).(*Mirror)
	return m
}

// MarkOf returns the mark for a name, or "" if m is nil.
func (m *Mirror) MarkOf(name string) string {
	if m == nil {
		return ""
	}
	if tag := m.DiskOf(name); tag != "" {
		return m.Tag + tag
	}
	return ""
}

// diskIn returns the disk in a mark, or "" unless it is the sender's.
func (m *Mirror) diskIn(mark string) string {
	if tag, isOwn := strings.CutPrefix(mark, m.Tag); isOwn {
		return tag
	}
	return ""
}

// Copies yields the sender's files and then its directories, in no order. prefix is the top of the tree with a
// final slash, or "". Copies for which mustInspect is false are presumed intact, and have no time or mode. It gets
// the name of a directory with a final slash.
func (m *Mirror) Copies(ctx context.Context, prefix string, mustInspect func(name string) bool) iter.Seq[mirror.Copy] {
	return func(yield func(mirror.Copy) bool) {
		for _, name := range m.Names(prefix) {
			if !m.owns(name) {
				continue
			}
			r := m.Get(name)
			c := mirror.Copy{Name: name[len(prefix):], State: mirror.Intact, Disk: m.diskIn(r.Mirror), SHA256: r.SHA256}
			if mustInspect(name) {
				m.inspect(ctx, r, &c)
			}
			if ctx.Err() != nil || !yield(c) {
				return
			}
		}
		for name, mark := range m.Hooks.OwnedDirs(ctx, prefix) {
			c := mirror.Copy{Name: cmp.Or(name[min(len(prefix), len(name)):], "."), State: mirror.Directory, Disk: m.diskIn(mark)}
			if mustInspect(name + "/") {
				m.inspectDir(name, &c)
			}
			if !yield(c) {
				return
			}
		}
	}
}

// inspect sets the state of a copy. It reads the file unless the store knows that it is unchanged.
func (m *Mirror) inspect(ctx context.Context, r Receipt, c *mirror.Copy) {
	present, info := m.Hooks.Unchanged(r.Name)
	if info == nil {
		var err error
		if info, err = m.Lstat(r.Name); isMissing(err) || (err == nil && info.IsDir()) {
			c.State = mirror.Removed
			return
		}
		present, _ = m.digestOf(ctx, r.Name, m.ReadDigest) // An unreadable copy counts as modified.
	}
	if info == nil || present.IsZero() || !r.Covers(present) {
		c.State = mirror.Modified
		return
	}
	if r.Before != "" {
		c.SHA256 = present.String()
	}
	describe(c, info)
}

func (m *Mirror) inspectDir(name string, c *mirror.Copy) {
	if info, err := m.Lstat(name); err == nil && info.IsDir() {
		describe(c, info)
	}
}

func describe(c *mirror.Copy, info fs.FileInfo) {
	c.ModTime = framing.FileTime(info.ModTime())
	c.Mode = int64(info.Mode().Perm())
	c.Group = int64(disk.AccessOf(info).Group)
}

// Mark performs mirror.Change.Mark.
func (m *Mirror) Mark(ctx context.Context, names []string) (err error) {
	for _, name := range names {
		if dir, isDir := strings.CutSuffix(name, "/"); isDir {
			err = cmp.Or(err, m.Hooks.MarkDir(ctx, dir, m.MarkOf(dir)))
		} else if old := m.Get(name); m.owns(name) {
			next := old
			next.Mirror = m.MarkOf(name)
			err = cmp.Or(err, notSaved(m.swap(old, next)))
		}
	}
	return cmp.Or(err, m.Flush())
}

// Prune performs mirror.Change.Delete, and returns once that would survive a power cut.
func (m *Mirror) Prune(ctx context.Context, names []string) (result mirror.Result) {
	ctx = m.Context(ctx)
	var mu sync.Mutex
	var files errgroup.Group
	var dirs []string
	files.SetLimit(maxDeletions)
	for _, name := range names {
		if dir, isDir := strings.CutSuffix(name, "/"); isDir {
			dirs = append(dirs, dir)
			continue
		}
		files.Go(func() error {
			err := m.Deleting(ctx, name, func() error { return m.remove(ctx, name) })
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err == nil:
				result.Deleted++
			case errors.Is(err, ErrChanged):
				result.Kept++
			case !errors.Is(err, ErrNotSurplus):
				return fmt.Errorf("cannot delete %s: %w", name, err)
			}
			return nil
		})
	}
	err := files.Wait()
	if err = cmp.Or(err, m.Hooks.RemoveDirs(ctx, dirs)); err != nil {
		result.Failure = err.Error()
	}
	return result
}

// ErrNotSurplus means that a deletion has become unnecessary, or is not the sender's to make.
var ErrNotSurplus = errors.New("the file is not a leftover copy")

func (m *Mirror) remove(ctx context.Context, name string) error {
	r := m.Get(name)
	check := func() error {
		if m.diskIn(r.Mirror) == "" || !m.owns(name) || m.Get(name) != r {
			return ErrNotSurplus
		}
		return cmp.Or(ctx.Err(), m.Check(name))
	}
	if err := check(); err != nil {
		return err
	}
	// On a file system that ignores case, the name may lead to the file that has replaced it.
	outcome := ErrNotSurplus
	if !m.Missing(name) && !errors.Is(m.Store.Conflict(name), fs.ErrExist) {
		if outcome = m.Discard(WithPermission(ctx, check), m.Store, name); outcome != nil {
			return outcome
		}
	}
	return cmp.Or(notSaved(m.swap(r, Receipt{Name: name})), m.Flush(), outcome)
}
