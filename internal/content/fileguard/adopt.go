package fileguard

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
)

// Adopt makes a file or link the sender's marked copy if it has the content want, and reports whether it is one
// now. The caller must flush the file, and then the receipts.
func (m *Mirror) Adopt(ctx context.Context, name string, want engine.SHA256, digest Digester) (bool, error) {
	old := m.Get(name)
	if present, _ := m.digestOf(ctx, name, digest); present != want || want.IsZero() {
		return false, nil
	}
	next := Receipt{Name: name, Sender: m.Sender, SHA256: want.String(), Mirror: m.MarkOf(name), WasLinked: m.HasHardLinks(name)}
	err := notSaved(m.swap(old, next))
	return m.Get(name) == next, err
}

// HasHardLinks reports whether a file has other names.
func (s *Receipts) HasHardLinks(name string) bool {
	info, err := s.Lstat(name)
	return err == nil && disk.HasHardLinks(info)
}

// SetModes calls set, which is filestore.Store.SetModes. An adopted file keeps its time for as long as it has other names,
// which may be the user's. A new mode separates it from those.
func (s *Receipts) SetModes(ctx context.Context, e engine.Entry, set func(context.Context, engine.Entry) error) error {
	if s.Get(e.Path).WasLinked && s.HasHardLinks(e.Path) {
		modes := e
		modes.ModTime = time.Time{}
		if err := set(ctx, modes); err != nil || s.HasHardLinks(e.Path) {
			return err
		}
	}
	return set(ctx, e)
}

// AdoptDir makes an existing directory count as created for the sender, and marks it. It is shared, unless it
// contains only the sender's unmodified files and exclusive directories.
func (m *Mirror) AdoptDir(ctx context.Context, dir string) error {
	if !m.IsDir(dir) || m.Hooks.IsMisspelled(dir) {
		return nil
	}
	return cmp.Or(m.Hooks.HandOverDir(ctx, dir, m.hasOthers(ctx, dir)), m.Hooks.MarkDir(ctx, dir, m.MarkOf(dir)))
}

// Unshare makes the shared directories of a tree exclusive once the files of others are gone.
func (m *Mirror) Unshare(ctx context.Context, top string) (err error) {
	if isOwn, isExclusive := m.Hooks.OwnsDir(ctx, top); !isOwn || isExclusive {
		return nil // A directory is shared as long as any below it is.
	}
	for _, dir := range slices.Backward(slices.Sorted(maps.Keys(m.Hooks.OwnedDirs(ctx, top+"/")))) {
		if _, isExclusive := m.Hooks.OwnsDir(ctx, dir); !isExclusive && !m.hasOthers(ctx, dir) {
			err = cmp.Or(err, m.Hooks.HandOverDir(ctx, dir, false))
		}
	}
	return err
}

// hasOthers reports whether a directory may contain anything that is not the sender's.
func (m *Mirror) hasOthers(ctx context.Context, dir string) bool {
	if !m.IsDir(dir) {
		return true
	}
	entries, err := fs.ReadDir(m.root.FS(), dir)
	isForeign := func(e fs.DirEntry) bool {
		if !e.IsDir() {
			return !m.owns(m.SpellingOf(dir + "/" + e.Name()))
		}
		_, isExclusive := m.Hooks.OwnsDir(ctx, dir+"/"+e.Name())
		return !isExclusive
	}
	isModified := func(e fs.DirEntry) bool {
		var c mirror.Copy
		if !e.IsDir() {
			m.inspect(ctx, m.Get(m.SpellingOf(dir+"/"+e.Name())), &c)
		}
		return c.State == mirror.Modified
	}
	return err != nil || slices.ContainsFunc(entries, isForeign) || slices.ContainsFunc(entries, isModified)
}
