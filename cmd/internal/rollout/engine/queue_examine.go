package engine

import "errors"

// A Check asks the driver to look for a file on the disk. Hashing takes time, so other inputs may
// arrive before the driver calls Checked.
type Check struct {
	File File

	query *Query
	index int  // position of File in the query
	job   *Job // the job of the path when the check began, or nil
}

// Finding is the outcome of a Check. The zero value means that the path has another version.
type Finding struct {
	Intact  bool   // the file was delivered, and still has that content
	Missing bool   // there is nothing at its path
	Problem string // why the sender cannot store the file there, or empty
}

// Examine determines the initial result of file i of a query. It returns nil if that is known
// without looking at the disk.
func (e *Queue) Examine(q *Query, i int) *Check {
	if q.results[i].State == Declined {
		return nil
	}
	f := q.asked[i].File
	if q.OrderOnly && q.conflicts[i] == nil {
		e.set(q, i, Result{State: OK})
		return nil
	}
	j := e.jobs[e.inbox.Path(f)]
	switch {
	case !j.isFor(f) || !e.canAnswer(j, q, i):
		return &Check{File: f, query: q, index: i, job: j}
	case j.isHeld():
		e.refuseAsked(q, i, Result{State: Failed, Reason: heldReason})
	default:
		e.answer(q, i, j.result)
	}
	e.claim(j, q, i)
	return nil
}

// heldReason answers a standing offer of a held file.
const heldReason = "the receiver has this file, but no record of running its command; " +
	"to run it, publish again without --stay, or with --force"

// canAnswer reports whether the job's result is valid for file i of a query. A failure is valid until
// the file is published again. After a success, each new run has the file checked, because it may
// have been modified since.
func (e *Queue) canAnswer(j *Job, q *Query, i int) bool {
	switch j.result.State {
	case Waiting:
		return true
	case OK:
		if q.Reinstall {
			return !q.rejectsSuccess(j, i)
		}
		return j.owners.hasRun(q)
	case Refused:
		return false
	}
	return !e.isRepublished(j, q, i)
}

// Checked completes Examine with what the driver found. If no rule applies, the file stays Absent.
func (e *Queue) Checked(c *Check, found Finding) {
	q := c.query
	path := e.inbox.Path(c.File)
	if isStale := q.results[c.index].State != Absent || e.jobs[path] != c.job; isStale {
		return // an event arrived during the check, and is more recent than the finding
	}
	hasSucceeded := c.job.isFor(c.File) && c.job.result.State == OK
	mustRerun := q.rejectsSuccess(c.job, c.index) && e.isNewest(&q.asked[c.index])
	isUnmodified := found.Intact || found.Missing // the command may have moved or deleted its file
	refusal, wasRefused := e.refusals[path]
	switch {
	case found.Intact && !e.runsFor(c.File):
		e.answer(q, c.index, Result{State: OK})
	case hasSucceeded && isUnmodified && !mustRerun:
		e.answer(q, c.index, Result{State: OK, Earlier: true})
	case errors.Is(q.conflicts[c.index], ErrPending):
		e.refuseAsked(q, c.index, Result{State: Refused, Reason: ErrPending.Error()})
	case q.conflicts[c.index] != nil:
		e.refuseAsked(q, c.index, Result{State: Conflict, Reason: q.conflicts[c.index].Error()})
	case e.isBlocked(c.File): // The disk shows only what the running command has done so far.
	case found.Intact && e.deleted[path].SHA256 == c.File.SHA256:
		e.Delivered(c.File, q.sender) // The check has overtaken that event.
	case found.Intact:
		// The inbox has the file, so there will be no transfer: the query itself starts the command.
		e.replace(e.newJob(c.File, q.sender))
	case found.Problem != "":
		e.refuseAsked(q, c.index, Result{State: Refused, Reason: found.Problem})
	case wasRefused && refusal.sender == q.sender.ID:
		e.refuseAsked(q, c.index, Result{State: Refused, Reason: refusal.reason})
	}
}
