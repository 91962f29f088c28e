package appendfile

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// compactionSlack is how many lines may be appended between two compactions, in addition to two
// for each live record. It keeps a small table from being rewritten all the time.
const compactionSlack = 1000

// fileMode keeps other users from reading the records, which may describe private files.
const fileMode = 0o600

// table is the records of a Log, as its file sees them.
type table interface {
	// applyJSON applies one record, and reports whether text is one.
	applyJSON(text []byte) bool
	// writeAll writes a line for each live record.
	writeAll(to io.Writer) error
}

// logFile is the part of a Log that does not depend on the type of its records.
type logFile struct {
	lineFile
	root     *os.Root
	name     string // the file's path, relative to root
	damage   Damage
	table    table // guarded by mu
	appended int   // guarded by mu; lines since the last compaction
}

// openForAppending continues or compacts the file, after it has been read.
func (l *logFile) openForAppending() error {
	if l.reuse() {
		return nil
	}
	err := l.compact()
	if err != nil && l.file == nil {
		// There may be no room for a second copy. Continue the old file, so that a program can
		// start on a full disk and free some space.
		l.mayBeTorn = true
		l.written++ // an earlier process may not have flushed its records
		l.file, err = disk.OpenFile(l.root, l.name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, fileMode)
		if err == nil {
			err = l.flushDir()
		}
	}
	return err
}

// reuse continues the file if compaction would not change it, which spares flash memory a rewrite at
// every start. It flushes the file, in case an earlier process did not.
func (l *logFile) reuse() bool {
	file, err := l.root.OpenFile(l.name, os.O_RDWR|os.O_APPEND, 0)
	if err != nil {
		return false
	}
	have, want := sha256.New(), sha256.New()
	_, err = io.Copy(have, file)
	isCompact := err == nil && l.table.writeAll(want) == nil && bytes.Equal(have.Sum(nil), want.Sum(nil))
	if !isCompact || l.flush(file) != nil || l.flushDir() != nil {
		_ = file.Close() // it was only read
		return false
	}
	l.file = file
	return true
}

// compact replaces the file with one that has a line for each live record, and appends to the new
// file from then on. The caller must hold fileMu and mu, except during Open.
func (l *logFile) compact() error {
	temp := l.name + ".new"
	file, err := disk.OpenFile(l.root, temp, os.O_RDWR|os.O_CREATE|os.O_TRUNC, fileMode)
	if err != nil {
		return err
	}
	if err := errors.Join(l.table.writeAll(file), l.flush(file), file.Close()); err != nil {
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
	l.flushErr = l.flushDir()
	l.flushed = l.written
	return l.flushErr
}

func (l *logFile) flushDir() error { return disk.FlushDirIn(l.root, filepath.Dir(l.name)) }

// Root returns the directory that was passed to Open. Close closes it.
func (l *logFile) Root() *os.Root { return l.root }

// rewrite compacts the file.
func (l *logFile) rewrite() error {
	l.fileMu.Lock()
	defer l.fileMu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.compact()
}

// Sync returns once every record that was put before the call is on stable storage. Concurrent
// calls share one flush, and a call with nothing to flush does no I/O. After an error, the
// records stay in the table, and the next call tries again by rewriting the file.
func (l *logFile) Sync() error {
	l.mu.Lock()
	hasFailed := l.flushErr != nil
	l.mu.Unlock()
	if hasFailed {
		return l.rewrite()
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
