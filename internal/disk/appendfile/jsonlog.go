package appendfile

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// compactionSlack is how many lines may be appended between two compactions, in addition to two
// for each live record. It keeps a small table from being rewritten all the time.
const compactionSlack = 1000

// fileMode keeps other users from reading the records, which may describe private files.
const fileMode = 0o600

// A Record is one line of a Log. It must be a struct that encoding/json can encode.
type Record interface {
	comparable
	// Key identifies the row of the table that the record replaces.
	Key() string
	// IsTombstone reports whether the record deletes its row.
	IsTombstone() bool
}

// A Seal is a Record that marks the other records as complete. Open removes such records from a
// damaged file as it repairs it, so that a crash after the repair cannot hide the loss.
type Seal interface {
	IsSeal() bool
}

// A Log is a table of records and the file that stores it. It is safe for concurrent use, but
// the caller must ensure that no other Log has the same file open.
type Log[R Record] struct {
	root   *os.Root
	name   string // the file's path, relative to root
	damage Damage
	flush  func(*os.File) error // disk.Flush, except in tests

	// fileMu is held while the file is flushed, replaced or closed. It is locked before mu, so that
	// Get and Put do not wait for a flush.
	fileMu sync.Mutex

	mu        sync.Mutex
	records   map[string]R // guarded by mu; by key, without tombstones
	file      *os.File     // guarded by mu; replaced only with fileMu held too
	appended  int          // guarded by mu; lines since the last compaction
	mayBeTorn bool         // guarded by mu; the file may end in the middle of a line
	written   uint64       // guarded by mu; number of writes since Open
	flushed   uint64       // guarded by mu; how many of them are durable
	// mustRewrite is set after a failed flush, and guarded by mu. The kernel may have dropped the
	// data, so a second flush could succeed without storing it.
	mustRewrite bool
}

// Open reads and compacts the file with the given name in dir, or creates it. If upgrade is not
// nil, it converts each live record to the current format first. It must not change the key.
func Open[R Record](dir, name string, upgrade func(R) R) (*Log[R], error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	l := &Log[R]{root: root, name: name, flush: disk.Flush, records: map[string]R{}}
	if err := l.load(upgrade); err != nil {
		_ = l.file.Close() // it is usually nil
		return nil, errors.Join(fmt.Errorf("%s in %s: %w", name, dir, err), root.Close())
	}
	return l, nil
}

func (l *Log[R]) load(upgrade func(R) R) error {
	if err := l.read(l.noteDamage); err != nil {
		return err
	}
	if l.damage.Bytes > 0 {
		maps.DeleteFunc(l.records, func(_ string, r R) bool {
			seal, ok := any(r).(Seal)
			return ok && seal.IsSeal()
		})
	}
	if upgrade != nil {
		for key, r := range l.records {
			l.records[key] = upgrade(r)
		}
	}
	if l.reuse() {
		return nil
	}
	err := l.compact()
	if err != nil && l.file == nil {
		// There may be no room for a second copy. Continue the old file, so that a program can
		// start on a full disk and free some space.
		l.mayBeTorn = true
		l.written++ // an earlier process may not have flushed its records
		l.file, err = l.root.OpenFile(l.name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, fileMode)
		if err == nil {
			err = l.flushDir()
		}
	}
	return err
}

// reuse continues the file if compaction would not change it, which spares flash memory a rewrite at
// every start. It flushes the file, in case an earlier process did not.
func (l *Log[R]) reuse() bool {
	file, err := l.root.OpenFile(l.name, os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		return false
	}
	have, want := sha256.New(), sha256.New()
	_, err = io.Copy(have, file)
	isCompact := err == nil && l.writeAll(want) == nil && bytes.Equal(have.Sum(nil), want.Sum(nil))
	if !isCompact || l.flush(file) != nil || l.flushDir() != nil {
		_ = file.Close() // it was only read
		return false
	}
	l.file = file
	return true
}

// writeAll writes a line for each live record.
func (l *Log[R]) writeAll(to io.Writer) error {
	w := bufio.NewWriter(to)
	enc := json.NewEncoder(w)
	for _, r := range l.sorted() {
		_ = enc.Encode(r) // Flush returns the error of a failed write
	}
	return w.Flush()
}

func (l *Log[R]) apply(r R) {
	if r.IsTombstone() {
		delete(l.records, r.Key())
	} else {
		l.records[r.Key()] = r
	}
}

// compact replaces the file with one that has a line for each live record, and appends to the new
// file from then on. The caller must hold fileMu and mu, except during Open.
func (l *Log[R]) compact() error {
	temp := l.name + ".new"
	file, err := l.root.OpenFile(temp, os.O_RDWR|os.O_CREATE|os.O_TRUNC, fileMode)
	if err != nil {
		return err
	}
	if err := errors.Join(l.writeAll(file), l.flush(file), file.Close()); err != nil {
		_ = l.root.Remove(temp) // if this fails, the next compaction overwrites it
		return err
	}
	_ = l.file.Close() // Windows cannot replace an open file; it is nil during Open
	renameErr := l.root.Rename(temp, l.name)
	l.file, err = l.root.OpenFile(l.name, os.O_WRONLY|os.O_APPEND, 0)
	if err := errors.Join(renameErr, err); err != nil {
		return err
	}
	// Until the name is flushed, a power cut may bring back the old file without later records.
	err = l.flushDir()
	l.mustRewrite = err != nil
	if err == nil {
		l.flushed = l.written
	}
	return err
}

func (l *Log[R]) flushDir() error { return disk.FlushDirIn(l.root, filepath.Dir(l.name)) }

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
	mustCompact, err := l.append(r)
	if mustCompact {
		l.fileMu.Lock()
		defer l.fileMu.Unlock()
		_ = l.rewrite() // the old file contains the record too
	}
	return err
}

func (l *Log[R]) append(r R) (mustCompact bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old, exists := l.records[r.Key()]
	deletesNothing := !exists && r.IsTombstone()
	if old == r || deletesNothing {
		return false, nil
	}
	line, err := json.Marshal(r)
	if err != nil {
		return false, err
	}
	if l.mayBeTorn {
		line = append([]byte{'\n'}, line...) // otherwise the fragment would corrupt this line too
	}
	_, err = l.file.Write(append(line, '\n'))
	l.mayBeTorn = err != nil
	if err != nil {
		return false, err
	}
	l.apply(r)
	l.written++
	l.appended++
	if l.appended <= 2*len(l.records)+compactionSlack {
		return false, nil
	}
	l.appended = 0
	return true, nil
}

// rewrite compacts the file. The caller must hold fileMu.
func (l *Log[R]) rewrite() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.compact()
}

// Sync returns once every record that was put before the call is on stable storage. Concurrent
// calls share one flush, and a call with nothing to flush does no I/O. After an error, the
// records stay in the table, and the next call tries again by rewriting the file.
func (l *Log[R]) Sync() error {
	l.mu.Lock()
	needed := l.written
	l.mu.Unlock()

	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.mu.Lock()
	isDone, mustRewrite, covered := l.flushed >= needed, l.mustRewrite, l.written
	l.mu.Unlock()
	if mustRewrite {
		return l.rewrite()
	}
	if isDone {
		return nil
	}
	err := l.flush(l.file)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mustRewrite = err != nil
	if err == nil {
		l.flushed = covered
	}
	return err
}

// Close flushes the records, and closes the file and its directory.
func (l *Log[R]) Close() error {
	err := l.Sync()
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mustRewrite = true // makes Sync fail from now on
	return errors.Join(err, l.file.Close(), l.root.Close())
}
