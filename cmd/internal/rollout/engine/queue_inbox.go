package engine

import (
	"github.com/zyremesh/go-zyre/zre"
)

// maxRefusals is the number of failed transfers that are remembered for later queries.
const maxRefusals = 4096

// refusal is the reason why the last transfer to a path failed. Only its sender is told.
type refusal struct {
	sender zre.ID
	reason string
}

// Progressed records any activity on a file that the other methods do not cover. It makes the
// failure of an earlier transfer obsolete.
func (e *Queue) Progressed(f File) { delete(e.refusals, e.inbox.Path(f)) }

// Delivered records that a file has arrived. It queues the command, unless that is pending, has
// succeeded for this version, or has failed for this publication.
func (e *Queue) Delivered(f File, from Sender) {
	e.Progressed(f)
	delete(e.absent, e.inbox.Path(f))
	e.Confirm(f)
	hasReturned := e.reviveJob(f)
	j := e.jobs[e.inbox.Path(f)]
	if !e.runsFor(f) {
		if j != nil {
			e.forget(j.path) // A link has replaced its file.
		}
		e.broadcast(f, Result{State: OK})
		return
	}
	switch {
	case !j.isFor(f), j.result.State == Refused, e.awaitsReinstall(j):
		e.replace(e.newJob(f, from))
	case j.result.State == OK:
		e.broadcast(f, Result{State: OK, Earlier: !j.owners.hasProcess(from)})
	case j.result.State == Waiting:
		j.owners = j.owners.withProcess(from)
		e.broadcast(f, j.result)
	case e.isRedelivered(j, from):
		e.replace(e.newJob(f, from))
	case hasReturned:
		e.broadcast(f, j.result)
	}
}

// isRedelivered reports whether another delivery of the file of j is a new publication. A standing
// offer delivers it after each restart if the command has moved it.
func (e *Queue) isRedelivered(j *Job, from Sender) bool {
	for _, q := range e.queries {
		i, isAsked := q.index[j.path]
		if isAsked && q.asked[i].File == j.File && q.results[i].State == Absent && e.isRepublished(j, q, i) {
			return true
		}
	}
	return !from.IsNumbered && !j.owners.hasProcess(from)
}

// Retracted records that a publisher has deleted a file from the inbox.
func (e *Queue) Retracted(f File) {
	j := e.jobs[e.inbox.Path(f)]
	if j != nil && j.File.SHA256 == e.inbox.Present(f).File.SHA256 {
		return // The delivery of another sender has overtaken this event.
	}
	e.Progressed(f)
	e.dropRecord(f)
	if j != nil {
		e.keepResult(j.entry())
	}
}

// TransferFailed records why a file could not be stored, and notifies its sender.
func (e *Queue) TransferFailed(f File, from zre.ID, reason string) {
	if e.IsLocked(f) && f.SHA256 != NoContent && !e.IsAdmitted(f) {
		return // It was superseded while it was blocked, which says nothing about its successor.
	}
	e.Progressed(f)
	if len(e.refusals) >= maxRefusals {
		clear(e.refusals) // a transfer that is retried and fails again restores its reason
	}
	path := e.inbox.Path(f)
	e.refusals[path] = refusal{from, reason}
	for _, q := range e.queries {
		i, isAsked := q.index[path]
		if isAsked && q.sender.ID == from && q.results[i].State == Absent {
			e.refuseAsked(q, i, Result{State: Refused, Reason: reason})
		}
	}
	// Without a query, nothing else shows that the sender may publish the file. A large file may have no digest yet.
	if a := e.arrivals[path]; a != nil && a.sender == from && (a.file == f || f.SHA256 == NoContent) {
		e.Refuse(a.file, a.privacy, reason)
	}
}
