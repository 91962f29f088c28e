package engine

import (
	"slices"
)

// A file belongs to its command until that ends. The inbox announces each change of a path with BeginWrite,
// and waits while IsLocked. The next version is then blocked. Its queries stay Absent, so that the rules for
// transfers apply, but their publishers are told Waiting, for which no release has a timeout.

// Lock reserves the path of a job for its command. It fails while the inbox is changing that path.
func (e *Queue) Lock(j *Job) (ok bool) {
	if len(e.writes[j.path]) > 0 {
		return false
	}
	e.locked = j
	e.reviewBlocked(j.path)
	return true
}

// Unlock undoes Lock.
func (e *Queue) Unlock() {
	path := e.locked.path
	e.locked = nil
	e.reviewBlocked(path)
}

// IsLocked reports whether a command is using some version of a file.
func (e *Queue) IsLocked(f File) bool { return e.locked != nil && e.locked.path == e.inbox.Path(f) }

// BeginWrite records that the inbox is about to store a version, or to delete the file.
func (e *Queue) BeginWrite(f File) {
	path := e.inbox.Path(f)
	e.writes[path] = append(e.writes[path], f)
	e.reviewBlocked(path)
}

// EndWrite undoes BeginWrite. If the version was stored, it counts as waiting until Delivered follows.
func (e *Queue) EndWrite(f File, isStored bool) {
	path := e.inbox.Path(f)
	i := slices.Index(e.writes[path], f)
	if e.writes[path] = slices.Delete(e.writes[path], i, i+1); len(e.writes[path]) == 0 {
		delete(e.writes, path)
	}
	if !isStored {
		e.reviewBlocked(path)
	}
}

func (e *Queue) isWriting(f File) bool { return slices.Contains(e.writes[e.inbox.Path(f)], f) }

// isBlocked reports whether f is the next version of a file whose command is running.
func (e *Queue) isBlocked(f File) bool { return e.IsLocked(f) && e.locked.File != f && e.IsAdmitted(f) }

// reviewBlocked updates what the queries are told about the next version of a path.
func (e *Queue) reviewBlocked(path string) {
	e.effects.Listed = e.effects.Listed || e.arrivals[path] != nil
	for _, q := range e.queries {
		i, isAsked := q.index[path]
		if !isAsked || q.results[i].State != Absent {
			continue
		}
		f := q.asked[i].File
		isAboutToArrive := q.isBlocked[i] && e.isWriting(f)
		if isBlocked := e.isBlocked(f) || isAboutToArrive; isBlocked != q.isBlocked[i] {
			q.isBlocked[i] = isBlocked
			e.set(q, i, q.results[i])
		}
	}
}
