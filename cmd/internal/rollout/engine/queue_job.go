package engine

import (
	"errors"
	"fmt"
)

// maxStarts limits how often the command starts for one version without running to completion.
// It keeps a command that reboots the device from doing so forever.
const maxStarts = 10

// ErrJobReplaced means that another version has replaced a job since Next returned it, or is about to.
var ErrJobReplaced = errors.New("the job was replaced")

// A Job is the execution of the command for one version of a file. Its exported fields never change.
type Job struct {
	File   File
	Sender Sender
	// IsRestored means that the job dates from before the last restart.
	IsRestored bool

	path   string
	result Result // Absent for a held job whose result is unknown
	time   int64  // when result last changed
	starts int    // attempts since the command last ran to completion
	// The result answers this publication and these publishers; any other retries a failure.
	publication Stamp
	owners      owners
	// installed is the digest of the last version at this path for which the command succeeded.
	installed string
}

func (e *Queue) newJob(f File, from Sender) *Job {
	j := &Job{File: f, Sender: from, path: e.inbox.Path(f), result: Result{State: Absent}}
	if e.IsAdmitted(f) { // otherwise a newer publication has been accepted since the file arrived
		j.publication = e.recordOf(f).Stamp
	}
	return j
}

// isHeld reports whether the file predates the command or the journal. The command may have failed
// for it, so it runs only for a new publication.
func (j *Job) isHeld() bool { return j.result.State == Absent }

// isFor reports whether j is the job of exactly this version. j may be nil.
func (j *Job) isFor(f File) bool { return j != nil && j.File == f }

// replace queues a job in place of the current one for its path.
func (e *Queue) replace(next *Job) {
	e.reviveJob(next.File)
	old := e.jobs[next.path]
	if old != nil {
		next.installed = old.installed
	}
	if old.isFor(next.File) {
		next.starts = old.starts // publishing the same version again does not reset maxStarts
		next.owners = old.owners
	} else {
		e.abandon(old, "another version replaced it before its command finished")
	}
	next.owners = next.owners.withProcess(next.Sender)
	e.enqueue(next)
}

// forget drops the job and the journal entry of a deleted file.
func (e *Queue) forget(path string) {
	e.abandon(e.jobs[path], "it was deleted before its command finished")
	delete(e.jobs, path)
	delete(e.started, path)
	delete(e.deleted, path)
	e.effects.Store = append(e.effects.Store, JournalEntry{Path: path})
}

// abandon notifies waiting publishers that a job will have no result. j may be nil.
func (e *Queue) abandon(j *Job, reason string) {
	if j != nil && j.result.State == Waiting {
		e.broadcast(j.File, Result{State: Refused, Reason: reason})
	}
}

// enqueue makes j the job of its path. If the path is already queued, j takes over its position.
func (e *Queue) enqueue(j *Job) {
	e.jobs[j.path] = j
	e.record(j, Result{State: Waiting})
	if !e.isQueued[j.path] {
		e.isQueued[j.path] = true
		e.queue = append(e.queue, j.path)
	}
	e.effects.Queued = true
}

// record stores the state of a job and reports it to the publishers.
func (e *Queue) record(j *Job, result Result) {
	if e.jobs[j.path] != j {
		// The file was replaced or deleted while the command ran. The entry would overwrite that
		// of the new version, and the publishers have already been told.
		return
	}
	j.result = result.Sanitized()
	j.time = e.inbox.Now()
	delete(e.started, j.path)
	if result.State == Waiting && j.starts > 0 {
		e.started[j.path] = true
	}
	e.effects.Store = append(e.effects.Store, j.entry())
	e.broadcast(j.File, result)
}

// Queued returns the number of jobs that Next has yet to return.
func (e *Queue) Queued() (n int) {
	for _, path := range e.queue {
		if e.jobs[path] != nil {
			n++
		}
	}
	return n
}

// Next removes the oldest job from the queue, or returns nil if there is none. The driver verifies
// the file, and then calls Unusable or Start.
func (e *Queue) Next() *Job {
	for len(e.queue) > 0 {
		path := e.queue[0]
		e.queue = e.queue[1:]
		delete(e.isQueued, path)
		if j := e.jobs[path]; j != nil { // otherwise the file was deleted while it was queued
			return j
		}
	}
	return nil
}

// Unusable records that the command of a job cannot start: its file is missing or modified, its
// publisher has lost the permission, or the journal cannot be written.
func (e *Queue) Unusable(j *Job, reason string) {
	e.record(j, Result{State: Refused, Reason: reason})
}

// Start counts an attempt and returns its number, starting at 1. The driver must flush the journal
// before it runs the command, which may cut the power. If Start returns an error, the command
// must not run, and the driver passes any error but ErrJobReplaced to Fail.
//
// The attempt ends with Succeed or Fail. If it is interrupted, the driver calls neither, and the
// command runs again after the restart.
func (e *Queue) Start(j *Job) (attempt int, err error) {
	if e.jobs[j.path] != j {
		return 0, ErrJobReplaced
	}
	if j.starts >= maxStarts {
		return 0, fmt.Errorf("the command was interrupted %d times", j.starts)
	}
	if j.starts > 1 && e.arrivals[j.path] != nil && !e.IsAdmitted(j.File) { // A reboot loop must not delay its rollback.
		e.Unusable(j, "its command was interrupted repeatedly, and another version is replacing it")
		return 0, ErrJobReplaced
	}
	e.dropKeptResults()
	j.starts++
	e.record(j, Result{State: Waiting})
	return j.starts, nil
}

// Unstart withdraws an attempt whose command was not started after all, and calls Unusable.
func (e *Queue) Unstart(j *Job, reason string) {
	j.starts--
	e.Unusable(j, reason)
}

// Succeed records that the command of a job succeeded.
func (e *Queue) Succeed(j *Job) {
	e.dropKeptResults()
	j.starts = 0
	j.installed = j.File.SHA256
	e.record(j, Result{State: OK})
	if next := e.jobs[j.path]; next != nil && next != j { // it arrived while the command ran
		next.installed = j.installed
		e.effects.Store = append(e.effects.Store, next.entry())
	}
}

// Fail records that the command of a job failed. exit is zero if there is no exit code.
func (e *Queue) Fail(j *Job, exit int, reason string) {
	e.dropKeptResults()
	j.starts = 0
	e.record(j, Result{State: Failed, Exit: exit, Reason: reason})
}

// IsInstalled reports whether the command has succeeded for a file, or has started and has no result
// yet. It may have deleted the file, which is then neither downloaded again nor needed for the next attempt.
func (e *Queue) IsInstalled(f File) bool {
	j := e.jobs[e.inbox.Path(f)]
	if !j.isFor(f) {
		return false
	}
	return e.started[j.path] || (j.result.State == OK && !e.awaitsReinstall(j))
}

// HasCommandFailed reports whether the command has failed for a file, or could not start.
func (e *Queue) HasCommandFailed(f File) bool {
	j := e.jobs[e.inbox.Path(f)]
	return j.isFor(f) && (j.result.State == Failed || j.result.State == Refused)
}
