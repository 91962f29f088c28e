package filestore

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"runtime"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A visible name may still be lost in a power cut: its commit is in progress or has failed, an earlier
// process was killed before the flush, or another program has written it. So a name counts as durable only
// if this Store has flushed its directories, and its record has not changed since.

// maxFlushedDirs limits flushedDirs. Beyond it, directories are flushed again.
const maxFlushedDirs = 100_000

// flushedDirs contains the directories that this Store has flushed, along with the path that leads to
// them. The zero value is empty.
type flushedDirs struct {
	mu    sync.Mutex
	names map[string]bool // guarded by mu
}

func (f *flushedDirs) has(dir string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.names[dir]
}

func (f *flushedDirs) add(dir string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.names == nil || len(f.names) >= maxFlushedDirs {
		f.names = map[string]bool{}
	}
	f.names[dir] = true
}

// forget removes dir and its parents, up to count directories in all.
func (f *flushedDirs) forget(dir string, count int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ; count > 0 && dir != "."; count-- {
		delete(f.names, dir)
		dir = path.Dir(dir)
	}
}

// IsFlushed reports whether AwaitFlushed would have nothing to do for an unchanged file or directory.
func (s *Store) IsFlushed(name string) bool {
	r := s.index.get(name)
	isKnown := r != nil || strings.HasSuffix(name, "/")
	return isKnown && !s.index.isUnflushed(r) && s.flushed.has(path.Dir(name))
}

// AwaitFlushed returns when the files or deletions with these names would survive a power cut, and
// flushes them if necessary. Call it before confirming a state that no Commit or Delete has just returned.
// The name of a directory ends with a slash. The store then uses this Unicode normalization form for a file.
func (s *Store) AwaitFlushed(names ...string) error {
	if s.files.root == nil {
		return nil
	}
	var pending []*pendingCommit
	for _, name := range names {
		s.claimFile(name)
		c := &pendingCommit{entry: &filemq.Entry{Path: name}, record: s.index.get(name)}
		st, err := s.files.stamp(name)
		isRecorded := c.record != nil && c.record.at.stamp == st
		hasChanged := (err == nil && !isRecorded) || s.index.isUnflushed(c.record)
		c.isFlushed = err != nil || !hasChanged || st.isLink
		if hasChanged {
			s.flushed.forget(path.Dir(name), maxDepth) // its directories may be new too
		}
		if hasChanged || !s.flushed.has(path.Dir(name)) {
			pending = append(pending, c)
		}
	}
	if len(pending) == 0 {
		return nil
	}
	var batch disk.Batch
	flushEach(pending, func(c *pendingCommit) {
		if !c.isFlushed {
			c.err = s.files.flushFile(c.entry.Path, &batch)
			c.isFlushed = true
		}
	})
	if err := batch.Finish(); err != nil {
		return wrap(pending[0].entry.Path, err)
	}
	s.commitInGroup(pending...)
	var err error
	for _, c := range pending {
		err = cmp.Or(err, wrap(c.entry.Path, c.err))
	}
	return err
}

// flushName flushes the directories that lead to a name, which need not exist. r may be nil.
func (s *Store) flushName(name string, r *record) error {
	c := &pendingCommit{entry: &filemq.Entry{Path: name}, record: r, isFlushed: true}
	s.commitInGroup(c)
	return c.err
}

// flushFile flushes the content of a file, if it exists.
func (f directory) flushFile(name string, batch *disk.Batch) error {
	flag := os.O_RDONLY
	if runtime.GOOS == "windows" {
		flag = os.O_WRONLY // Windows needs that to flush, and so cannot flush a read-only or running file
	}
	file, err := f.finder.OpenFile(name, flag|nonblock, 0)
	switch {
	case err == nil:
		return errors.Join(batch.Add(file), file.Close())
	case errors.Is(err, fs.ErrNotExist), runtime.GOOS == "windows":
		return nil
	}
	return err
}
