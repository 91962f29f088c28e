package appendfile

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// compactionSlack is how many lines may be appended between two compactions, in addition to two
// for each live record. It keeps a small table from being rewritten all the time.
const compactionSlack = 1000

// fileMode keeps other users from reading the records, which may describe private files.
const fileMode = 0o600

// table is the records of a Log, as its file sees them.
type table interface {
	// applyJSON applies one record, and reports whether text is one. liveKey is "" for a tombstone.
	applyJSON(text []byte) (liveKey string, ok bool)
	// writeAll writes a line for each live record.
	writeAll(to io.Writer) error
}

// logFile is the part of a Log that does not depend on the type of its records.
type logFile struct {
	lineFile
	root     *os.Root
	name     string // the file's path, relative to root
	damage   Damage
	table    table  // guarded by mu
	appended int    // guarded by mu; lines since the last compaction
	queued   []byte // guarded by mu; lines that are in the table, but not written yet
}

// maxQueued limits the lines that wait for a Sync, in bytes.
const maxQueued = 64 << 10

// writeAfterQueue adds lines to the queue, and writes it if it then exceeds limit bytes. After an error,
// the queue is unchanged. The caller must hold mu.
func (l *logFile) writeAfterQueue(lines []byte, limit int) error {
	all := append(l.queued, lines...)
	if len(all) <= limit {
		l.queued = all
		return nil
	}
	err := l.write(all)
	if err == nil {
		l.queued = nil
	}
	return err
}

// openForAppending continues or compacts the file, after it has been read. It does not compact a
// file if that would change nothing, which spares flash memory a rewrite at every start.
func (l *logFile) openForAppending(isCompact bool) error {
	if err := l.open(); err != nil {
		return err
	}
	canReuse := isCompact && l.flush(l.file) == nil // an earlier process may not have flushed its records
	if !canReuse && l.compact() != nil {
		// There may be no room for a second copy. Continue the old file, so that a program can
		// start on a full disk and free some space.
		l.mayBeTorn = true
		l.written++
	}
	return cmp.Or(l.flushErr, disk.FlushDirIn(l.root, filepath.Dir(l.name)))
}

func (l *logFile) open() (err error) {
	l.file, err = disk.OpenFile(l.root, l.name, os.O_RDWR|os.O_APPEND|os.O_CREATE, fileMode)
	return err
}

// compact replaces the file with one that has a line for each live record, and appends to the new
// file from then on.
func (l *logFile) compact() error {
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = l.file.Close() // Windows cannot replace an open file
	err := disk.Replace(l.root, l.name, fileMode, l.table.writeAll)
	if openErr := l.open(); openErr != nil || errors.Is(err, syscall.EIO) {
		l.flushErr = cmp.Or(openErr, err) // a power cut may bring back the old file without later records
		return l.flushErr
	}
	if err == nil {
		l.flushErr = nil
		l.flushed = l.written
		l.queued = nil
	}
	return err
}

// Root returns the directory that was passed to Open. Close closes it.
func (l *logFile) Root() *os.Root { return l.root }

// Sync returns once every record that was put before the call is on stable storage. Concurrent
// calls share one flush, and a call with nothing to flush does no I/O. After an error, the
// records stay in the table, and the next call tries again by rewriting the file.
func (l *logFile) Sync() error {
	l.mu.Lock()
	hasFailed := l.flushErr != nil
	err := l.writeAfterQueue(nil, 0)
	l.mu.Unlock()
	switch {
	case hasFailed:
		return l.compact()
	case err != nil:
		return err
	}
	return l.lineFile.Sync()
}

// Close flushes the records, and closes the file and its directory.
func (l *logFile) Close() error {
	err := l.Sync()
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flushErr = os.ErrClosed // makes Sync fail from now on
	return errors.Join(err, l.file.Close(), l.root.Close())
}
