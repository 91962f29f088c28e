package dirstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
)

// maxFlushes limits the concurrent flushes of a group. Each one occupies a thread. Concurrent flushes
// share commits of the file system's journal, and flushes of the disk's cache.
const maxFlushes = 8

// A pendingCommit is a verified file that waits for its name.
type pendingCommit struct {
	ctx       context.Context
	part      *partial
	entry     *filemq.Entry
	recheck   func() error // see askGuard
	isFlushed bool         // the content was flushed before the file joined its group

	isStored bool // the file has its name, even if err is set
	err      error
}

// A commitQueue collects the commits that arrive while a group is being flushed. They form the next
// group, so a file never waits for others to arrive. The zero value is ready to use.
type commitQueue struct {
	// A group passes through two stages, each of which admits one group at a time.
	flushing sync.Mutex // locked while a group flushes its content
	naming   sync.Mutex // locked until a group has flushed its names, so the next can rely on its directories

	mu   sync.Mutex
	next *group // guarded by mu; nil if no commit is waiting
}

// A group is a set of files that share the flushes of their receipts and directories.
type group struct {
	files []*pendingCommit
	dirs  map[string]*groupDir // by name
	done  chan struct{}        // closed when all files have their results
}

// A groupDir is a directory that a group has changed. It stays open until the group has flushed it, so
// the flush reaches it even if it is renamed meanwhile. The next group looks it up again.
type groupDir struct {
	name         string
	file         *os.File // nil if the group has stored no file in it, or cannot open it
	hasNewSubdir bool     // files further down depend on its flush too
	err          error    // why it could not be flushed
}

// commitInGroup adds c to the next group, and returns when that has been committed. The first member
// of a group does the work.
func (s *Store) commitInGroup(c *pendingCommit) {
	q := &s.commits
	q.mu.Lock()
	isFirst := q.next == nil
	if isFirst {
		q.next = &group{dirs: map[string]*groupDir{}, done: make(chan struct{})}
	}
	g := q.next
	g.files = append(g.files, c)
	q.mu.Unlock()
	if !isFirst {
		<-g.done
		return
	}
	defer close(g.done)
	q.flushing.Lock()
	q.mu.Lock()
	q.next = nil
	q.mu.Unlock()
	g.flushContent()

	q.naming.Lock()
	defer q.naming.Unlock()
	q.flushing.Unlock()
	s.renameFiles(g)
	g.flushDirs(s.files)
}

// awaitFlushed implements hooks.Store.AwaitFlushed.
func (s *Store) awaitFlushed() {
	s.commits.naming.Lock()
	defer s.commits.naming.Unlock()
}

// flushContent flushes the files and their receipts, so that a power cut cannot leave a name with
// incomplete content, or without a receipt.
func (g *group) flushContent() {
	results := map[*fileguard.Receipts]error{nil: nil}
	var flushed sync.WaitGroup
	flushed.Go(func() {
		for _, c := range g.files {
			receipts := fileguard.ReceiptsFrom(c.ctx)
			if _, isFlushed := results[receipts]; !isFlushed {
				results[receipts] = receipts.Flush()
			}
		}
	})
	flushEach(g.files, func(c *pendingCommit) {
		if !c.isFlushed {
			c.err = disk.Flush(c.part.file)
		}
	})
	flushed.Wait()
	for _, c := range g.files {
		c.err = cmp.Or(c.err, results[fileguard.ReceiptsFrom(c.ctx)])
	}
}

// renameFiles gives the files of a group their names, except those that have failed.
func (s *Store) renameFiles(g *group) {
	s.names.Lock()
	defer s.names.Unlock()
	err := s.checkOpen()
	if err == nil {
		err = s.Moved()
	}
	for _, c := range g.files {
		c.err = cmp.Or(c.err, err)
		if c.err == nil {
			c.err = s.renameFile(g, c)
			c.isStored = c.err == nil
		}
	}
}

// dir returns the entry for a directory that the group must flush.
func (g *group) dir(name string) *groupDir {
	if g.dirs[name] == nil {
		g.dirs[name] = &groupDir{name: name}
	}
	return g.dirs[name]
}

// openDirOf creates and opens the directory of a file, unless the group has it open. It also returns
// how many directories it has created.
func (g *group) openDirOf(files directory, name string) (dir *groupDir, created int, err error) {
	dir = g.dirs[path.Dir(name)]
	if dir != nil && dir.file != nil {
		if dir.hasItsName(files) {
			return dir, 0, nil
		}
		// It may be outside the store by now, but it contains earlier files of the group.
		dir.flush(files)
	}
	changed, err := files.makeDirs(name)
	for _, parent := range changed {
		g.dir(parent).hasNewSubdir = true
	}
	if err != nil {
		return nil, 0, err
	}
	dir = g.dir(path.Dir(name))
	dir.file = files.openForRenames(dir.name)
	return dir, len(changed), nil
}

// hasItsName reports whether the open directory has not been moved or removed.
func (d *groupDir) hasItsName(files directory) bool {
	opened, err := d.file.Stat()
	if err != nil {
		return false
	}
	named, err := files.lstat(d.name)
	return err == nil && os.SameFile(opened, named)
}

// flushDirs flushes and closes the directories, and fails the files that depend on a failed flush.
func (g *group) flushDirs(files directory) {
	var dirs []*groupDir
	for _, dir := range g.dirs {
		dirs = append(dirs, dir)
	}
	flushEach(dirs, func(dir *groupDir) { dir.flush(files) })
	for _, dir := range dirs {
		if dir.err == nil {
			continue
		}
		for _, c := range g.files {
			if c.err == nil && dir.leadsTo(c.entry.Path) {
				c.err = fmt.Errorf("it was stored, but may not survive a crash: %w", dir.err)
			}
		}
	}
}

// flush flushes and closes the directory, and adds any error to d.err.
func (d *groupDir) flush(files directory) {
	if d.file != nil {
		d.err = errors.Join(d.err, disk.Flush(d.file), d.file.Close())
		d.file = nil
	} else if err := files.sync(d.name); !errors.Is(err, fs.ErrNotExist) {
		d.err = errors.Join(d.err, err)
	}
}

// leadsTo reports whether a file may be lost unless the directory is flushed.
func (d *groupDir) leadsTo(name string) bool {
	isAbove := d.hasNewSubdir && within(name, map[string]bool{d.name: true})
	return isAbove || d.name == path.Dir(name)
}

// moveInto moves the data file of p to name, which must be in dir.
func (s *Store) moveInto(dir *groupDir, p *partial, name string) error {
	if dir.file == nil || s.partFile == nil {
		return s.files.root.Rename(filepath.FromSlash(partDirName+"/"+p.data), filepath.FromSlash(name))
	}
	if err := renameAt(s.partFile, p.data, dir.file, path.Base(name)); err != nil {
		return &os.LinkError{Op: "rename", Old: partDirName + "/" + p.data, New: name, Err: err}
	}
	return nil
}

// flushEach calls flush for all items, up to maxFlushes at a time.
func flushEach[T any](items []T, flush func(T)) {
	var taken atomic.Int32
	work := func() {
		for n := int(taken.Add(1)); n <= len(items); n = int(taken.Add(1)) {
			flush(items[n-1])
		}
	}
	var helpers sync.WaitGroup
	for range min(len(items), maxFlushes) - 1 {
		helpers.Go(work)
	}
	work()
	helpers.Wait()
}
