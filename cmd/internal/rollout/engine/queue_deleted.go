package engine

// Deleting a file does not undo its command. The result stays in the journal for as long as the path has a
// Record, and applies again if the same version returns before another command has run.

// keepResult ends the job of a deleted file, and keeps its entry if the command has run to completion.
func (e *Queue) keepResult(entry JournalEntry) {
	hasCompleted := entry.Stage == Succeeded || entry.Result == Failed
	r := e.records[entry.Path]
	mayReturn := e.absent[entry.Path] && r.Seen != "" && r.SHA256 != NoContent
	if !hasCompleted || !mayReturn {
		e.forget(entry.Path)
		return
	}
	delete(e.jobs, entry.Path)
	e.deleted[entry.Path] = entry
}

// reviveJob restores the job that the path of f had before it was deleted, and reports whether there was one.
func (e *Queue) reviveJob(f File) bool {
	entry, wasDeleted := e.deleted[e.inbox.Path(f)]
	if !wasDeleted {
		return false
	}
	delete(e.deleted, entry.Path)
	f.SHA256 = entry.SHA256
	j := &Job{File: f, path: entry.Path, installed: entry.lastInstalled()}
	j.restore(&entry)
	j.owners = "" // A success is Earlier for every publisher, so that none counts an install loop.
	e.jobs[j.path] = j
	return true
}

// dropKeptResults is called when a command runs, because it may overwrite what the deleted files have installed.
func (e *Queue) dropKeptResults() {
	for path := range e.deleted { // in any order
		e.forget(path)
	}
}
