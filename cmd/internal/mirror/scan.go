package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/sourcedirs"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// A scan is one call of Source.list.
type scan struct {
	*Source
	ctx    context.Context
	dir    *sourceDir
	next   *Snapshot
	found  tree.Listing
	unread []*unreadFile
}

// An unreadFile is an entry of scan.found that has no digest yet.
type unreadFile struct {
	*tree.Entry
	info   fs.FileInfo
	change change // the result; zero if the file is settled
	err    error
}

// list completes a snapshot: the last one, with the present state of some names and of everything below them.
func (s *Source) list(ctx context.Context, tops []string, next *Snapshot) error {
	dir, err := openSourceDir(s.Dir)
	if err != nil {
		return err
	}
	defer dir.close()
	c := &scan{Source: s, ctx: ctx, dir: dir, next: next}
	isFull := slices.Contains(tops, "")
	if isFull {
		err = c.addDir("")
	} else {
		tops = c.addChanged(s.last.Listing, tops)
	}
	c.readAll()
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	slices.SortFunc(c.found, tree.ByName)
	next.Listing = c.found
	if !isFull {
		next.Listing = s.last.Listing.Replace(tops, c.found)
	}
	for _, e := range next.Listing {
		if e.Kind.HasContent() {
			next.Files++
		}
	}
	if s.MaxEntries > 0 && max(next.Files, len(next.Listing)-next.Files) > s.MaxEntries {
		return fmt.Errorf("cannot mirror more than %d files or directories: leave some out with --exclude, or mirror the subdirectories separately", s.MaxEntries)
	}
	return nil
}

// addChanged adds the entries with some names, and their parents. It returns the names that it has covered.
func (c *scan) addChanged(old tree.Listing, tops []string) []string {
	names, parents := map[string]bool{}, map[string]bool{}
	for _, name := range tops {
		for dir := tree.Parent(name); dir != ""; dir = tree.Parent(dir) {
			if e := old.Get(dir); e == nil || e.Kind != tree.Dir {
				name = dir
			}
		}
		names[name] = true
	}
	tops = tree.Tops(names)
	selectIn := map[string]func(string, fs.FileInfo) fs.FileInfo{}
	for _, name := range tops {
		dir := tree.Parent(name)
		if selectIn[dir] == nil {
			selectIn[dir] = c.Select(dir)
		}
		info, err := c.dir.finder.Lstat(name)
		if err == nil {
			c.add(name, info, selectIn[dir])
		} else if !isMissing(err) {
			c.skip(name, err)
		}
		for ; !parents[dir]; dir = tree.Parent(dir) {
			parents[dir] = true
		}
	}
	for name := range parents {
		e := new(*old.Get(name))
		if info, err := c.dir.finder.Lstat(cmp.Or(name, ".")); err == nil && info.IsDir() {
			narrow(e, info)
		}
		c.found = append(c.found, e)
	}
	return tops
}

// narrow leaves a directory only the permissions that it has had both before and after its entries were listed.
// Otherwise, a secret could be listed with the mode that its directory had before or after it was there.
func narrow(e *tree.Entry, now fs.FileInfo) { e.Mode &= disk.AccessOf(now).ModeFor(e.Group) }

func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func entryOf(name string, kind tree.Kind, info fs.FileInfo) *tree.Entry {
	e := &tree.Entry{Name: name, Kind: kind, Mode: info.Mode().Perm(), Group: disk.AccessOf(info).Group}
	if kind.HasContent() {
		e.Size = info.Size()
		e.ModTime = framing.FileTime(info.ModTime())
		e.Inode = disk.VersionOf(info).Inode
	}
	return e
}

// skip adds an entry that cannot be seen, so that its copy stays.
func (c *scan) skip(name string, err error) {
	if err != nil {
		c.OnError(name, err)
	}
	c.found = append(c.found, &tree.Entry{Name: name, Kind: tree.Unknown})
}

// addDir adds a directory with its entries, or nothing after an error.
func (c *scan) addDir(name string) error {
	if c.watch != nil {
		c.watch.Add(cmp.Or(name, "."))
	}
	dir, err := c.dir.finder.OpenDir(cmp.Or(name, "."))
	if err != nil {
		return err
	}
	defer dir.Close() // opened read-only
	before, err := dir.Stat()
	if err != nil {
		return err
	}
	infos, err := dir.Readdir(0)
	if err != nil {
		return err
	}
	slices.SortFunc(infos, filestore.ByName) // The whole listing is then nearly in order.
	choose, e := c.Select(name), entryOf(name, tree.Dir, before)
	c.found = append(c.found, e)
	for _, info := range infos {
		if c.ctx.Err() != nil || (c.MaxEntries > 0 && len(c.found) > 2*c.MaxEntries) {
			break
		}
		c.add(tree.Join(name, info.Name()), info, choose)
	}
	if after, err := dir.Stat(); err == nil {
		narrow(e, after)
	}
	return nil
}

func (c *scan) add(name string, listed fs.FileInfo, choose func(string, fs.FileInfo) fs.FileInfo) {
	info := choose(name, listed)
	badName := engine.CheckName(name)
	switch {
	case info == nil:
		if badName == nil && !c.Exclude.Cover(name, listed.IsDir()) && (c.Keeps == nil || c.Keeps(name)) {
			c.skip(name, nil)
		}
	case badName != nil:
		c.OnError(name, badName)
	case info.IsDir():
		if err := c.addDir(name); isMissing(err) { // It may have moved to where the scan has been already.
			c.skip(name, nil)
			c.Doubt("")
			c.next.Replaced = append(c.next.Replaced, name)
		} else if err != nil {
			c.skip(name, err)
		}
	default:
		c.addFile(name, info, listed.Mode().Type() != info.Mode().Type())
	}
}

func (c *scan) addFile(name string, info fs.FileInfo, isFollowed bool) {
	e := entryOf(name, tree.File, info)
	e.IsFollowed = isFollowed
	if isFollowed { // The directories of its target protect it too.
		at := filepath.Join(c.Dir, filepath.FromSlash(name))
		access := disk.AccessOf(info).Behind(sourcedirs.LimitOf(at, at))
		e.Mode = access.Mode.Perm()
	}
	digest, isKnown := c.Digests.Recall(name, info)
	e.Digest = digest
	if !isKnown {
		c.unread = append(c.unread, &unreadFile{Entry: e, info: info})
	}
	c.found = append(c.found, e)
}

// readAll reads the files that have no digest.
func (c *scan) readAll() {
	filestore.Each(c.ctx, c.unread, filestore.Readers(), func(f *unreadFile) { f.change, f.err = c.read(f.Entry, f.info) })
	c.changing = map[string]change{}
	for _, f := range c.unread {
		e := f.Entry
		switch {
		case f.err == nil && e.Kind != tree.File:
			c.changing[e.Name] = f.change
		case f.err == nil || c.ctx.Err() != nil:
		case isMissing(f.err) || errors.Is(f.err, filemq.ErrChanged) || errors.Is(f.err, fileguard.ErrLink):
			c.changing[e.Name] = change{since: f.change.since}
			c.next.Replaced = append(c.next.Replaced, e.Name)
			*e = tree.Entry{Name: e.Name, Kind: tree.Unknown}
		default:
			c.OnError(e.Name, f.err)
			*e = tree.Entry{Name: e.Name, Kind: tree.Unknown}
		}
	}
}
