package filestore

import (
	"errors"
	"path"
	"path/filepath"
	"time"
)

// isUsual reports whether every file system can store a time. FAT begins in 1980, and 32 bits end in 2038.
func isUsual(t time.Time) bool { return t.Year() > 1980 && t.Year() < 2038 }

// checkTime warns if a file that was to get an unusual time has another, because the system has clamped or refused it.
func (s *Store) checkTime(name string, want time.Time, got stamp) {
	if !want.IsZero() && !isUsual(want) && want.Sub(got.modTime()).Abs() > coarseGranularity {
		s.warnOfTime("this system or disk cannot store the modification time", name, want)
	}
}

// warnOfTime logs a problem with a time, but not for each file of a tree.
func (s *Store) warnOfTime(problem, name string, t time.Time) {
	s.mu.Lock()
	_, isAllowed := s.timeWarnings.Allow(problem, time.Now())
	s.mu.Unlock()
	if isAllowed {
		s.log.Warn(problem, "file", name, "modified", t.UTC().Format(time.DateTime))
	}
}

// setTimeByName sets the modification time of an entry that is not a link.
func (f directory) setTimeByName(name string, t time.Time) error {
	if !time.Unix(0, t.UnixNano()).Equal(t) { // Package os would set a time of centuries ago.
		return errors.ErrUnsupported
	}
	return f.root.Chtimes(filepath.FromSlash(name), time.Time{}, t)
}

// setModTime sets the modification time of a partial file.
func (s *Store) setModTime(p *partial, t time.Time) error {
	if s.partFile != nil && setTimeAt(s.partFile, p.data, t) {
		return nil
	}
	return s.partDir.setTimeByName(p.data, t)
}

// setTime sets the modification time of a file, or of a link itself, and reports whether it could.
func (f directory) setTime(name string, t time.Time) bool {
	if t.IsZero() {
		return false
	}
	if dir := f.openForRenames(path.Dir(name)); dir != nil {
		defer dir.Close() // opened read-only
		return setTimeAt(dir, path.Base(name), t)
	}
	st, err := f.stamp(name)
	return err == nil && !st.isLink && f.setTimeByName(name, t) == nil
}

// followTime gives the file of r the modification time t, if the store copies times. had is its stamp before
// any change by the caller, who must hold names.
func (s *Store) followTime(r *record, had stamp, t time.Time) {
	if !s.cfg.Archive || t.IsZero() || t.Equal(had.modTime()) {
		return
	}
	name := r.entry.Path
	if !s.files.setTime(name, t) {
		s.log.Warn("cannot set the modification time", "file", name)
		return
	}
	if now, err := s.files.stamp(name); err == nil && now.size == had.size { // The new record saves reading the file.
		next := &record{entry: r.entry, at: fileState{stamp: now}, exact: r.exact && r.at.stamp == had, tracking: r.tracking}
		next.entry.ModTime = now.modTime()
		s.checkTime(name, t, now)
		s.index.put(next)
	}
}
