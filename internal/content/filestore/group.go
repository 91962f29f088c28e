package filestore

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
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// maxFlushes limits the concurrent flushes of a group. Each one occupies a thread. Concurrent flushes
// share commits of the file system's journal, and flushes of the disk's cache.
const maxFlushes = 8

// A pendingCommit is a verified file that waits for its name. Without a part, it is a name that only waits
// for the flush of its directories.
type pendingCommit struct {
	ctx       context.Context // nil without a part
	terms     fileguard.Terms
	part      *partial
	entry     *filemq.Entry
	wasSeen   func(stamp) bool // see askGuard
	isFlushed bool             // the content was flushed before the file joined its group
	copy      *os.File         // gets the name instead of the part, if it is not nil: see commitCopy

	record   *record   // becomes durable with the group; may be nil
	dir      *groupDir // contains the name
	isStored bool      // the file has its name, even if err is set
	err      error
}

// gatherTime is how long a group waits for more files while commits overlap. A group costs as much CPU time
// as several small files, even on a disk that flushes quickly.
const gatherTime = 4 * time.Millisecond

// A commitQueue collects the commits that arrive while a group is being flushed. They form the next
// group. A caller that commits one file at a time never waits for others. The zero value is ready to use.
type commitQueue struct {
	// A group passes through two stages, each of which admits one group at a time.
	flushing sync.Mutex // locked while a group flushes its content
	naming   sync.Mutex // locked until a group has flushed its names, so the next can rely on its directories

	mu        sync.Mutex
	next      *group // guarded by mu; nil if no commit is waiting
	active    int    // guarded by mu; number of groups that have not ended
	wasShared bool   // guarded by mu; the last group that ended had several files
}

// A group is a set of files that share the flushes of their receipts and directories.
type group struct {
	files []*pendingCommit
	dirs  map[string]*groupDir // by name
	done  chan struct{}        // closed when all files have their results

	batch     disk.Batch // finished after the content, and again after the directories
	lastModes dirModes
}

// A groupDir is a directory that a group has changed. It stays open until the group has flushed it, so
// the flush reaches it even if it is renamed meanwhile. The next group looks it up again.
type groupDir struct {
	name   string
	file   *os.File    // nil if the group has stored no file in it, or cannot open it
	info   fs.FileInfo // as of the time when file was opened
	parent *groupDir   // nil unless the name of this directory has to be flushed too
	err    error       // why it could not be flushed
}

// commitInGroup adds files to the next group, and returns when that has been committed. The first member
// of a group does the work.
func (s *Store) commitInGroup(files ...*pendingCommit) {
	q := &s.commits
	q.mu.Lock()
	if q.next == nil {
		q.next = &group{dirs: map[string]*groupDir{}, done: make(chan struct{})}
	}
	g := q.next
	isFirst := len(g.files) == 0
	isStream := q.active > 0 || q.wasShared
	if isFirst {
		q.active++
	}
	g.files = append(g.files, files...)
	q.mu.Unlock()
	if !isFirst {
		<-g.done
		return
	}
	defer q.end(g)
	if isStream && !virtual.Active() {
		time.Sleep(gatherTime)
	}
	q.flushing.Lock()
	q.mu.Lock()
	q.next = nil
	q.mu.Unlock()
	g.flushContent()

	q.naming.Lock()
	defer q.naming.Unlock()
	q.flushing.Unlock()
	s.renameFiles(g)
	s.flushDirs(g)
}

// end reports the results of a group to its members.
func (q *commitQueue) end(g *group) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.active--
	q.wasShared = len(g.files) > 1
	close(g.done)
}

// awaitGroup waits for the group that is giving files their names, if there is one.
func (s *Store) awaitGroup() {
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
			receipts := c.terms.Receipts
			if _, isFlushed := results[receipts]; !isFlushed {
				results[receipts] = receipts.Flush()
			}
		}
	})
	flushEach(g.files, func(c *pendingCommit) {
		if !c.isFlushed {
			c.err = g.batch.Add(c.part.file)
		}
	})
	err := g.batch.Finish()
	flushed.Wait()
	for _, c := range g.files {
		c.err = cmp.Or(c.err, err, results[c.terms.Receipts])
	}
}

// renameFiles gives the files of a group their names, except those that have failed.
func (s *Store) renameFiles(g *group) {
	s.names.Lock()
	defer s.names.Unlock()
	defer s.index.batch()()
	err := s.checkOpen()
	if err == nil {
		err = s.Moved()
	}
	for _, c := range g.files {
		switch {
		case c.err != nil:
		case c.part == nil:
			c.dir = g.nearestDir(s.files, path.Dir(c.entry.Path))
		case err != nil:
			c.err = err
		default:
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

// nearestDir is like dir, but returns a parent if the directory no longer exists.
func (g *group) nearestDir(files directory, name string) *groupDir {
	for name != "." && g.dirs[name] == nil && !files.isDirectory(name) {
		name = path.Dir(name)
	}
	return g.dir(name)
}

// openDirOf creates and opens the directory of a file, unless the group has it open. modes are the file's
// filemq.Entry.Modes.
func (s *Store) openDirOf(terms *fileguard.Terms, g *group, name, modes string) (dir *groupDir, err error) {
	dir = g.dir(path.Dir(name))
	if dir.file != nil {
		if s.hasItsName(dir) {
			return dir, nil
		}
		// It may be outside the store by now, but it contains earlier files of the group.
		dir.flush(s.files, &g.batch)
	}
	dir.file = s.files.finder.Open(dir.name+"/.", os.O_RDONLY) // fails unless it is a directory
	if dir.file == nil {
		if err := s.makeDirs(terms, name, disk.ParseModes(modes)); err != nil {
			return nil, err
		}
		dir.file = s.files.openForRenames(dir.name)
	}
	if dir.file != nil {
		dir.info, err = dir.file.Stat()
	} else {
		dir.info, err = s.files.lstat(dir.name)
	}
	return dir, err
}

// hasItsName reports whether an open directory has not been moved or removed. The lookup need not be
// confined, because it can only confirm the directory that was opened below the root.
func (s *Store) hasItsName(d *groupDir) bool {
	named, err := os.Lstat(s.pathOf(d.name))
	return err == nil && os.SameFile(d.info, named)
}

// flushDirs flushes and closes the directories, and fails the files that depend on a failed flush. It also
// flushes the parents of a directory that is new, or that an earlier process may have left unflushed.
func (s *Store) flushDirs(g *group) {
	for _, c := range g.files {
		for dir := c.dir; dir != nil && dir.name != "." && !s.flushed.has(dir.name); dir = dir.parent {
			dir.parent = g.dir(path.Dir(dir.name))
		}
	}
	var dirs []*groupDir
	for _, dir := range g.dirs {
		dirs = append(dirs, dir)
	}
	flushEach(dirs, func(dir *groupDir) { dir.flush(s.files, &g.batch) })
	driveErr := g.batch.Finish()
	for _, c := range g.files {
		if c.err != nil {
			continue
		}
		if err := cmp.Or(c.dir.pathError(), driveErr); err != nil {
			c.err = fmt.Errorf("the change may not survive a crash: %w", err)
			continue
		}
		for dir := c.dir; dir != nil; dir = dir.parent {
			s.flushed.add(dir.name)
		}
		s.index.markFlushed(c.record)
	}
}

// flush flushes and closes the directory, and adds any error to d.err. If the directory has been removed,
// it flushes that removal.
func (d *groupDir) flush(files directory, batch *disk.Batch) {
	if d.file != nil {
		d.err = errors.Join(d.err, batch.Add(d.file), d.file.Close())
		d.file = nil
		return
	}
	for name := d.name; ; name = path.Dir(name) {
		if err := files.sync(name); err == nil || name == "." || files.isDirectory(name) {
			d.err = errors.Join(d.err, err)
			return
		}
	}
}

// pathError returns the first failure to flush the directory, or a parent on which it depends.
func (d *groupDir) pathError() error {
	for ; d != nil; d = d.parent {
		if d.err != nil {
			return d.err
		}
	}
	return nil
}

// moveInto moves the file of c to its name, which must be in dir.
func (s *Store) moveInto(dir *groupDir, c *pendingCommit) error {
	p, name := c.part, c.entry.Path
	if c.copy != nil {
		return s.renameCopy(c)
	}
	if dir.file == nil || s.partFile == nil {
		return s.files.root.Rename(filepath.FromSlash(partDirName+"/"+p.data), filepath.FromSlash(name))
	}
	if err := renameAt(s.partFile, p.data, dir.file, path.Base(name)); err != nil {
		return &os.LinkError{Op: "rename", Old: partDirName + "/" + p.data, New: name, Err: err}
	}
	return nil
}

// flushEach calls flush for all items, up to maxFlushes at a time.
func flushEach[T any](items []T, flush func(T)) { Each(context.Background(), items, maxFlushes, flush) }

// Each calls do for the items in order, up to limit at a time, until ctx is done.
func Each[T any](ctx context.Context, items []T, limit int, do func(T)) {
	var taken atomic.Int64
	work := func() {
		for n := taken.Add(1); n <= int64(len(items)) && ctx.Err() == nil; n = taken.Add(1) {
			do(items[n-1])
		}
	}
	var helpers sync.WaitGroup
	for range min(len(items), limit) - 1 {
		helpers.Go(work)
	}
	work()
	helpers.Wait()
}
