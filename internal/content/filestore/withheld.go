package filestore

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// This file applies Config.Admit. Asking once for each version is enough, because the store hashes and
// sends only a file that still has the stamp of that version.

// admit asks about the file with the state at. The error is errFileChanged if the name has another state by now.
func (s *Store) admit(name string, at fileState) error {
	ask := s.cfg.Admit
	if ask == nil && at.link != "" {
		ask = func(_, path string, _ fs.FileInfo) error { return fileguard.CheckPath(path) }
	}
	if ask == nil || at.stamp.isLink {
		return nil
	}
	path := cmp.Or(at.link, s.pathOf(name))
	info, err := os.Stat(path)
	if err != nil || stampOf(info) != at.stamp {
		return errFileChanged
	}
	if err := ask(name, path, info); err != nil {
		return &fs.PathError{Op: "publish", Path: path, Err: err}
	}
	return nil
}

// withhold reports whether a version must not be published now. r is what was published. That is withdrawn only if
// no deletion is sent, because the receivers' copies must stay.
func (l *scanner) withhold(name string, at fileState, r *record) bool {
	err := l.s.admit(name, at)
	now := time.Now()
	switch {
	case err == nil:
		return false
	case errors.Is(err, errFileChanged):
		l.postpone(name, pendingFile{at: at, due: l.quietAt(at, now)}, now)
		return true
	}
	delete(l.pending, name)
	l.withheld[name] = at
	l.logProblem(name, "file is not published", errors.Unwrap(err))
	if l.s.cfg.KeepsCopies {
		l.replace(name, r, &record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: now}})
	}
	return true
}

// staysWithheld reports whether a version is withheld once more. If it became pending at each check, the store might
// never be idle.
func (l *scanner) staysWithheld(name string, at fileState) bool {
	if last, wasWithheld := l.withheld[name]; wasWithheld && last == at && l.s.admit(name, at) != nil {
		return true
	}
	delete(l.withheld, name)
	return false
}

// dropWithheld forgets the record that the journal has for a withheld file. A store with other settings has written it.
func (l *scanner) dropWithheld(name string, at fileState) {
	if r := l.s.index.get(name); r == nil || r.entry.Deleted {
		return
	}
	if err := l.s.admit(name, at); err != nil && !errors.Is(err, errFileChanged) {
		l.s.index.drop(name)
	}
}
