package dirstore

import (
	"path"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

// isStorable reports whether a time is in the range of nanoseconds since 1970.
func isStorable(t time.Time) bool { return t.Year() >= 1970 && t.Year() < 2262 }

// setModTime sets the modification time of a partial file.
func (s *Store) setModTime(p *partial, t time.Time) error {
	if s.partFile != nil && setTimeAt(s.partFile, p.data, t) {
		return nil
	}
	return s.partDir.root.Chtimes(p.data, time.Time{}, t)
}

// setTime sets the modification time of a file, or of a link itself, and reports whether it could.
func (f directory) setTime(name string, t time.Time) bool {
	if !isStorable(t) {
		return false
	}
	if dir := f.openForRenames(path.Dir(name)); dir != nil {
		defer dir.Close() // opened read-only
		return setTimeAt(dir, path.Base(name), t)
	}
	st, err := f.stamp(name)
	return err == nil && !st.isLink && f.root.Chtimes(filepath.FromSlash(name), time.Time{}, t) == nil
}

// followTime gives the file of r the modification time t, if the store copies times. had is its stamp before
// any change by the caller, who must hold names.
func (s *Store) followTime(r *record, had stamp, t time.Time) {
	if !hooks.Of(&s.cfg).Archive || !isStorable(t) || t.UnixNano() == had.mtime {
		return
	}
	name := r.entry.Path
	if !s.files.setTime(name, t) {
		s.log.Warn("cannot set the modification time", "file", name)
		return
	}
	if now, err := s.files.stamp(name); err == nil && now.size == had.size { // The new record saves reading the file.
		next := &record{entry: r.entry, at: fileState{stamp: now}, exact: r.exact && r.at.stamp == had}
		next.entry.ModTime = time.Unix(0, now.mtime)
		s.index.put(next)
	}
}
