package engine

import (
	"slices"
	"strings"
)

// A file belongs to its command until that ends. The inbox announces each change of a path with BeginWrite,
// and waits while IsLocked. The next version is then blocked. Its queries stay Absent, so that the rules for
// transfers apply, but their publishers are told Waiting, which has no timeout.

// Lock reserves the path of a job for its command. It fails while the inbox is changing one that overlaps it.
func (e *Queue) Lock(j *Job) (ok bool) {
	if e.locked == j {
		return true // Restore has locked it, so all those changes are waiting.
	}
	for path := range e.writes { // in any order
		if overlaps(path, j.path) {
			return false
		}
	}
	e.locked = j
	e.reviewOverlapping(j.path)
	return true
}

// awaitsSecondAttempt reports whether the command was interrupted once. That is how an install reboots the
// device, and the next version must not be installed from firmware that the second attempt has not verified.
func (j *Job) awaitsSecondAttempt() bool { return j.result.State == Waiting && j.starts == 1 }

// relock restores the lock of a job that awaits its second attempt, and makes it the next one.
func (e *Queue) relock() {
	if i := slices.IndexFunc(e.queue, func(path string) bool { return e.jobs[path].awaitsSecondAttempt() }); i >= 0 {
		e.locked = e.jobs[e.queue[i]]
		copy(e.queue[1:], e.queue[:i])
		e.queue[0] = e.locked.path
	}
}

// Unlock undoes Lock, unless the job awaits its second attempt.
func (e *Queue) Unlock() {
	if e.locked.awaitsSecondAttempt() && e.jobs[e.locked.path] == e.locked {
		return
	}
	path := e.locked.path
	e.locked = nil
	for _, q := range e.queries {
		for i, result := range q.results {
			if q.isBusy && result.State == Absent {
				e.set(q, i, result)
			}
		}
		q.isBusy = false
	}
	e.reviewOverlapping(path)
}

// overlaps reports whether two paths are equal, or one is below the other, so that storing one displaces the other.
func overlaps(a, b string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	rest, isPrefix := strings.CutPrefix(b, a)
	return isPrefix && (rest == "" || rest[0] == '/')
}

// IsLocked reports whether a command is using some version of a file, or a file that it would displace.
func (e *Queue) IsLocked(f File) bool {
	return e.locked != nil && overlaps(e.locked.path, e.inbox.Path(f))
}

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

// isBeingOverwritten reports whether the inbox is storing the next version of f. Its receipt covers both meanwhile.
func (e *Queue) isBeingOverwritten(f File) bool {
	isNext := func(other File) bool { return other.SHA256 != f.SHA256 && e.IsAdmitted(other) }
	return slices.ContainsFunc(e.writes[e.inbox.Path(f)], isNext) && !e.IsLocked(f)
}

// isBlocked reports whether f is the next version of a file whose command is running.
func (e *Queue) isBlocked(f File) bool { return e.IsLocked(f) && e.locked.File != f && e.IsAdmitted(f) }

// reviewOverlapping calls reviewBlocked for the paths that the lock of a job covers.
func (e *Queue) reviewOverlapping(locked string) {
	e.reviewBlocked(locked)
	for _, q := range e.queries {
		for path := range q.index { // in any order
			if path != locked && overlaps(path, locked) {
				e.reviewBlocked(path)
			}
		}
	}
}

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
