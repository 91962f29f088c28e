package queue

import (
	"fmt"

	"github.com/zyremesh/go-zyre/internal/app/rollout/status"
)

// maxStarts limits how often the command starts for one version without running to completion.
// It keeps a command that reboots the device from doing so forever.
const maxStarts = 10

// A Job is the execution of the command for one version of a file. Its exported fields never change.
type Job struct {
	File   status.File
	Sender Sender

	path   string
	result status.Result // Absent for a job that was restored as Held
	starts int           // attempts since the command last ran to completion
	// ownerRun is the ID of the publish run that owns the result; any other run retries a failure.
	// It is empty until the sender has queried the file.
	ownerRun string
	// awaitsDelivery means that a query found the file before its Delivered event was processed.
	// That event is then not a new publication.
	awaitsDelivery bool
}

func (e *Engine) newJob(f status.File, from Sender) *Job {
	return &Job{File: f, Sender: from, path: e.inbox.Path(f), result: status.Result{State: status.Absent}}
}

// isFor reports whether j is the job of exactly this version. j may be nil.
func (j *Job) isFor(f status.File) bool { return j != nil && j.File == f }

// replace queues a job in place of the current one for its path.
func (e *Engine) replace(next *Job) {
	old := e.jobs[next.path]
	if old.isFor(next.File) {
		next.starts = old.starts // publishing the same version again does not reset maxStarts
	} else {
		e.abandon(old, "another version replaced it before its command had ended")
	}
	e.enqueue(next)
}

// forget drops the job and the journal entry of a deleted file.
func (e *Engine) forget(path string) {
	e.abandon(e.jobs[path], "it was deleted before its command had ended")
	delete(e.jobs, path)
	e.effects.Store = append(e.effects.Store, Entry{Path: path})
}

// abandon tells the publishers that wait for a job that it will have no result. j may be nil.
func (e *Engine) abandon(j *Job, reason string) {
	if j != nil && j.result.State == status.Waiting {
		e.broadcast(j.File, status.Result{State: status.Refused, Reason: reason})
	}
}

// enqueue makes j the job of its path. If the path is already queued, j takes over its position.
func (e *Engine) enqueue(j *Job) {
	e.jobs[j.path] = j
	e.record(j, Due, status.Result{State: status.Waiting})
	if !e.isQueued[j.path] {
		e.isQueued[j.path] = true
		e.queue = append(e.queue, j.path)
	}
	e.effects.Queued = true
}

// record stores the state of a job and reports it to the publishers.
func (e *Engine) record(j *Job, stage Stage, result status.Result) {
	if e.jobs[j.path] != j {
		// The file was replaced or deleted while the command ran. The entry would overwrite that
		// of the new version, and the publishers have already been told.
		return
	}
	e.effects.Store = append(e.effects.Store, Entry{Path: j.path, Stage: stage, SHA256: j.File.SHA256, Starts: j.starts})
	j.result = result
	e.broadcast(j.File, result)
}

// Next removes the oldest job from the queue, or returns nil if there is none. The driver verifies
// the file, and then calls Unusable or Start.
func (e *Engine) Next() *Job {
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

// Unusable records that the file of a job is missing or modified, so its command cannot run.
func (e *Engine) Unusable(j *Job, reason string) {
	e.record(j, Held, status.Result{State: status.Refused, Reason: reason})
}

// Start counts an attempt and returns its number, starting at 1. The driver must flush the journal
// before it runs the command, which may cut the power. If Start returns an error, the driver
// passes it to Fail instead of running the command.
//
// The attempt ends with Succeed or Fail. If it is interrupted, the driver calls neither, and the
// command runs again after the restart.
func (e *Engine) Start(j *Job) (attempt int, err error) {
	if j.starts >= maxStarts {
		return 0, fmt.Errorf("the command was interrupted %d times", j.starts)
	}
	j.starts++
	e.record(j, Due, status.Result{State: status.Waiting})
	return j.starts, nil
}

// Succeed records that the command of a job succeeded.
func (e *Engine) Succeed(j *Job) {
	j.starts = 0
	e.record(j, Succeeded, status.Result{State: status.OK})
}

// Fail records that the command of a job failed. exit is zero if there is no exit code.
func (e *Engine) Fail(j *Job, exit int, reason string) {
	j.starts = 0
	e.record(j, Held, status.Result{State: status.Failed, Exit: exit, Reason: reason})
}
