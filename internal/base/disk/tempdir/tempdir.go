// Package tempdir lists the temporary directories and files of this process, so that a program can remove
// them when it must exit without waiting for their owners. Its functions are safe for concurrent use.
package tempdir

import (
	"errors"
	"os"
	"sync"
)

// removeAttempts limits how often RemoveAll tries a directory in which its owner still creates files.
const removeAttempts = 5

var errExiting = errors.New("cannot create a temporary file: the program is exiting")

// A list contains the paths that have been created and not yet removed.
type list struct {
	mu        sync.Mutex
	paths     map[string]bool // guarded by mu
	isExiting bool            // guarded by mu
}

var process list

// Make is like os.MkdirTemp. The caller must pass the result to Remove.
func Make(parent, prefix string) (string, error) {
	dir, err := os.MkdirTemp(parent, prefix)
	if err == nil {
		err = Add(dir)
	}
	if err != nil {
		return "", err
	}
	return dir, nil
}

// Add lists a file or directory that the caller has just created, until it is passed to Remove or Keep.
// After RemoveAll, it removes path instead, and returns an error.
func Add(path string) error { return process.add(path) }

// Keep takes path off the list without removing it.
func Keep(path string) { process.keep(path) }

// Remove is like os.RemoveAll, and takes path off the list if it succeeds.
func Remove(path string) error {
	err := os.RemoveAll(path)
	if err == nil {
		Keep(path)
	}
	return err
}

// RemoveAll removes everything that is listed, as far as it can. Call it only when the process is about to
// exit: Make and Add fail afterwards.
func RemoveAll() { process.removeAll() }

func (l *list) add(path string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isExiting {
		return errors.Join(errExiting, os.Remove(path))
	}
	if l.paths == nil {
		l.paths = map[string]bool{}
	}
	l.paths[path] = true
	return nil
}

func (l *list) keep(path string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.paths, path)
}

// removeAll holds the lock throughout, so that a second caller cannot end the process before the first has
// finished.
func (l *list) removeAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isExiting = true
	for path := range l.paths {
		for range removeAttempts {
			if os.RemoveAll(path) == nil {
				break
			}
		}
	}
	clear(l.paths)
}
