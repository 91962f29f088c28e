package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/sourcedirs"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// publishedDirs contains the directories of hooks.Content.PublishDirs, and of Options.Outbox.
type publishedDirs struct {
	outbox sourcedirs.Dirs
	copies sync.Map // a set of the names whose files are private copies, so that their modes mean nothing

	current atomic.Pointer[dirList] // nil before the first call of publishDirs
}

// dirList is one version of the published directories. It is never modified.
type dirList struct {
	modes  map[string]disk.Access // by name in the outbox
	empty  []string
	outbox *sourcedirs.Dirs // has the directories that modes lacks
}

func (d *publishedDirs) get() *dirList { return cmp.Or(d.current.Load(), &dirList{outbox: &d.outbox}) }

// publishDirs implements hooks.Content.PublishDirs. A new snapshot makes the servers send the changed modes.
func (c *Content) publishDirs(groups []string, dirs []hooks.Dir) {
	next := &dirList{modes: map[string]disk.Access{}, outbox: &c.dirs.outbox}
	for _, group := range groups {
		for _, dir := range dirs {
			name, err := storeName(group, dir.Name)
			if err != nil {
				continue // publishing a file in it reports the error
			}
			access := disk.AccessOf(dir.Info)
			if other, isMerged := next.modes[name]; isMerged {
				access.Mode &= other.ModeFor(access.Group) // two sources have this name
			}
			next.modes[name] = access
			if dir.IsEmpty && !dir.IsGone {
				next.empty = append(next.empty, name)
			}
		}
	}
	c.dirs.current.Store(next)
	if out := c.outbox.get(); out != nil {
		out.Outdate()
	}
}

// withParents adds the modes of the published directories to those of name.
func (l *dirList) withParents(name, modes string) string {
	return disk.WithParentModes(name, modes, func(dir string) (disk.Access, bool) {
		if access, isKnown := l.modes[dir]; isKnown {
			return access, true
		}
		return l.outbox.Get(dir)
	})
}

// emptyEntries returns an entry for each empty directory.
func (l *dirList) emptyEntries() (entries []filemq.Entry) {
	for _, name := range l.empty {
		entries = append(entries, filemq.Entry{Path: name, Modes: l.withParents(name, disk.DirModes(l.modes[name]))})
	}
	return entries
}

func (s *servedSource) addParents(entries []filemq.Entry) {
	for i := range entries {
		e := &entries[i]
		e.Modes = s.list.withParents(e.Path, s.dirs.ownModes(e))
		if parents := e.Modes[:strings.LastIndexByte(e.Modes, '/')+1]; parents != "" {
			s.parents[path.Dir(e.Path)] = parents
		}
	}
}

// limitOutdated restricts the files that have changed together with the modes of their directories. The outbox notices
// such a change later, and until then, an old secret would be announced as part of an open directory.
func (s *servedSource) limitOutdated(ctx context.Context, entries []filemq.Entry) {
	hasChanged := map[string]bool{}
	for dir, before := range s.parents {
		const anyMode = "0"
		hasChanged[dir] = s.list.withParents(dir+"/x", anyMode) != before+anyMode
	}
	wasLimited := s.limited
	s.parents = map[string]string{}
	s.limited = map[string]bool{}
	for i := range entries {
		e := &entries[i]
		if !hasChanged[path.Dir(e.Path)] && !wasLimited[e.Path] {
			continue
		}
		if modes := disk.ParseModes(e.Modes); modes != nil {
			if lost := modes[0].Mode & 0o077 &^ s.presentMode(ctx, e.Path); lost != 0 {
				modes[0].Mode &^= lost
				e.Modes = disk.FileModes(modes[0])
				s.limited[e.Path] = true
			}
		}
	}
}

// presentMode returns the permissions that a published version has now, or none if it has been replaced or removed.
func (s *servedSource) presentMode(ctx context.Context, name string) fs.FileMode {
	f, err := s.Open(ctx, name)
	if err != nil {
		return 0
	}
	defer f.Close() // opened read-only
	file, isFile := f.(interface{ Stat() (fs.FileInfo, error) })
	if !isFile {
		return fs.ModePerm
	}
	info, err := file.Stat()
	if err != nil {
		return 0
	}
	return info.Mode()
}

// noteSource records whether a name is about to be published from a copy in a private directory.
func (d *publishedDirs) noteSource(name string, isCopy bool) {
	if isCopy {
		d.copies.Store(name, true)
	} else {
		d.copies.Delete(name)
	}
}

// noteVersion records where a file in a published directory leads. A link that is published by itself stands for its
// target, whose directories count as little as those of any other such file.
func (d *publishedDirs) noteVersion(name, file string) {
	if _, inDir := d.get().modes[path.Dir(name)]; inDir {
		d.outbox.NoteTarget(name, file, file)
	}
}

// ownModes returns the modes to announce for a file, without those of its directories.
func (d *publishedDirs) ownModes(e *filemq.Entry) string {
	if _, isCopy := d.copies.Load(e.Path); isCopy {
		return ""
	}
	return d.outbox.FileModes(e.Path, e.Modes)
}

// PreservesModes reports whether the inbox follows changes of modes, and creates empty directories.
func (b *inbox) PreservesModes() bool { return hooks.Of(&b.rights.c.opt).Preserve }

// SetModes creates an empty directory, or changes the modes of a file that the sender has delivered.
func (b *inbox) SetModes(ctx context.Context, e filemq.Entry) error {
	name, err := b.name(e.Path)
	if err != nil {
		return err
	}
	if err := b.rights.identify(ctx); err != nil {
		return err
	}
	e.Path = name
	e.Modes = b.limitModes(name, e.Modes)
	if !b.PreservesModes() {
		return b.limitCopy(ctx, e)
	}
	if !disk.AreDirModes(e.Modes) {
		if b.rights.check(name) != nil {
			return nil // the transfer reports why the file is missing
		}
		if !b.owns(name) || !b.senders.Get(name).Covers(e.SHA256) {
			return b.setParentModes(ctx, e)
		}
		return b.Store.SetModes(ctx, e, b.terms(e.Path))
	}
	if err := b.admitDir(ctx, e); err != nil {
		return err
	}
	err = b.Store.SetModes(ctx, e, b.terms(e.Path))
	if !errors.Is(err, fs.ErrExist) || b.mirror != nil {
		return err
	}
	refusal := b.makeWay(ctx, name, true) // it also fails if a concurrent operation has been faster
	err = b.Store.SetModes(ctx, e, b.terms(e.Path))
	if err != nil && refusal != nil {
		return errtext.New(refusal.Error(), err, refusal)
	}
	return err
}

// limitCopy restricts the sender's copy of a file that has become private. It leaves the mode of an installed file
// to its command, which would not run again to repair it.
func (b *inbox) limitCopy(ctx context.Context, e filemq.Entry) error {
	r := b.senders.Get(e.Path)
	isCopy := b.owns(e.Path) && r.Covers(e.SHA256)
	if !framing.IsPrivateFile(e.Modes) || !isCopy || b.rights.check(e.Path) != nil || b.isInstalled(ctx, r) {
		return nil
	}
	return b.Store.SetModes(ctx, e, b.terms(e.Path))
}

// setParentModes changes the modes of the directories of a file that is not the sender's, if the sender has
// created them.
func (b *inbox) setParentModes(ctx context.Context, e filemq.Entry) error {
	dir := filemq.Entry{Path: path.Dir(e.Path), Modes: e.Modes[:strings.LastIndexByte(e.Modes, '/')+1]}
	if dir.Modes == "" || !b.senders.IsDir(dir.Path) {
		return nil
	}
	return b.Store.SetModes(ctx, dir, b.terms(e.Path))
}

// admitDir returns an error unless the sender may create an empty directory.
func (b *inbox) admitDir(ctx context.Context, e filemq.Entry) error {
	if err := b.rights.check(e.Path); err != nil {
		return err
	}
	mustAsk := b.ask != nil && !b.senders.IsDir(e.Path)
	if mustAsk && !b.ask(ctx, filemq.Entry{Path: e.Path + "/"}) {
		return fmt.Errorf("content: %q: %w", e.Path, filemq.ErrDeclined)
	}
	return b.rights.check(e.Path) // the rules may have changed during Ask
}

// clipModes drops the modes of directories that are not part of the published name, such as that of a group.
func clipModes(name, modes string) string {
	_, published := splitPath(name)
	extra := strings.Count(strings.TrimSuffix(modes, "/"), "/") - strings.Count(published, "/")
	for range extra {
		_, modes, _ = strings.Cut(modes, "/")
	}
	return modes
}
