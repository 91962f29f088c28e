// Package jsonlog stores a small table in an append-only file of JSON lines.
//
// Each line is one record, and the last line with a given key wins. The whole table is also kept
// in memory. Lines that are not valid JSON are skipped, so a crash or a full disk loses at most
// the records that were being written. The file is compacted when it is opened, and whenever
// outdated lines dominate it.
//
// Put does not flush. Call Sync before relying on a record to survive a power cut.
package jsonlog

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
	"syscall"
)

// compactionSlack is how many lines may be appended between two compactions, in addition to two
// for each live record. It keeps a small table from being rewritten all the time.
const compactionSlack = 1000

// A Record is one line of a Log. It must be a struct that encoding/json can encode.
type Record interface {
	comparable
	// Key identifies the row of the table that the record replaces.
	Key() string
	// IsTombstone reports whether the record deletes its row.
	IsTombstone() bool
}

// A Log is a table of records and the file that stores it. It is safe for concurrent use, but
// the caller must ensure that no other Log has the same file open.
type Log[R Record] struct {
	root *os.Root
	name string // of the file, relative to root

	mu        sync.Mutex
	records   map[string]R // guarded by mu; by key, without tombstones
	file      *os.File     // guarded by mu
	appended  int          // guarded by mu; lines since the last compaction
	mayBeTorn bool         // guarded by mu; the file may end in the middle of a line
}

// Open reads and compacts the file with the given name in dir, or creates it. If upgrade is not
// nil, it converts each live record to the current format first. It must not change the key.
func Open[R Record](dir, name string, upgrade func(R) R) (*Log[R], error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	l := &Log[R]{root: root, name: name, records: map[string]R{}}
	if err := l.load(upgrade); err != nil {
		_ = l.file.Close() // it is usually nil
		return nil, errors.Join(fmt.Errorf("%s in %s: %w", name, dir, err), root.Close())
	}
	return l, nil
}

func (l *Log[R]) load(upgrade func(R) R) error {
	if err := l.read(); err != nil {
		return err
	}
	if upgrade != nil {
		for key, r := range l.records {
			l.records[key] = upgrade(r)
		}
	}
	err := l.compact()
	if err != nil && l.file == nil {
		// There may be no room for a second copy. Continue the old file, so that a program can
		// start on a full disk and free some space.
		l.mayBeTorn = true
		l.file, err = l.root.OpenFile(l.name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	}
	return err
}

// read applies all intact lines of the file, including a last one without a newline.
func (l *Log[R]) read() error {
	info, err := l.root.Lstat(l.name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("the name belongs to something that is not a file: %w", fs.ErrExist)
	}
	file, err := l.root.Open(l.name)
	if err != nil {
		return err
	}
	defer file.Close() // it was only read
	lines := bufio.NewReader(file)
	for {
		line, err := lines.ReadBytes('\n')
		var r R
		if json.Unmarshal(line, &r) == nil {
			l.apply(r)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (l *Log[R]) apply(r R) {
	if r.IsTombstone() {
		delete(l.records, r.Key())
	} else {
		l.records[r.Key()] = r
	}
}

// compact replaces the file with one that has a line for each live record, and appends to the new
// file from then on.
func (l *Log[R]) compact() error {
	temp := l.name + ".new"
	file, err := l.root.Create(temp)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	enc := json.NewEncoder(w)
	for _, r := range l.sorted() {
		_ = enc.Encode(r) // Flush returns the error of a failed write
	}
	if err := errors.Join(w.Flush(), flush(file), file.Close()); err != nil {
		_ = l.root.Remove(temp) // if this fails, the next compaction overwrites it
		return err
	}
	_ = l.file.Close() // Windows cannot replace an open file; it is nil during Open
	renameErr := l.root.Rename(temp, l.name)
	l.file, err = l.root.OpenFile(l.name, os.O_WRONLY|os.O_APPEND, 0)
	return errors.Join(renameErr, err)
}

func (l *Log[R]) sorted() []R {
	all := make([]R, 0, len(l.records))
	for _, key := range slices.Sorted(maps.Keys(l.records)) {
		all = append(all, l.records[key])
	}
	return all
}

// Root returns the directory that was passed to Open. Close closes it.
func (l *Log[R]) Root() *os.Root { return l.root }

// Get returns the record with the given key, and whether there is one.
func (l *Log[R]) Get(key string) (R, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.records[key]
	return r, ok
}

// All returns the live records, sorted by key.
func (l *Log[R]) All() []R {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sorted()
}

// Put appends a record, unless it would change nothing. After an error the table is unchanged,
// and the Log remains usable.
func (l *Log[R]) Put(r R) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	old, exists := l.records[r.Key()]
	deletesNothing := !exists && r.IsTombstone()
	if old == r || deletesNothing {
		return nil
	}
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if l.mayBeTorn {
		line = append([]byte{'\n'}, line...) // otherwise the fragment would corrupt this line too
	}
	_, err = l.file.Write(append(line, '\n'))
	l.mayBeTorn = err != nil
	if err != nil {
		return err
	}
	l.apply(r)
	l.appended++
	if l.appended > 2*len(l.records)+compactionSlack {
		l.appended = 0
		_ = l.compact() // the old file contains the record too
	}
	return nil
}

// Sync flushes the records to stable storage.
func (l *Log[R]) Sync() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return flush(l.file)
}

// flush is like file.Sync, but succeeds on file systems that do not support it.
func flush(file *os.File) error {
	err := file.Sync()
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return err
}

// Close closes the file and its directory, without flushing.
func (l *Log[R]) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return errors.Join(l.file.Close(), l.root.Close())
}
