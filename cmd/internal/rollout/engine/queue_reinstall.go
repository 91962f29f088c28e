package engine

// A query with Reinstall is not answered by an earlier success. The journal stores the publication that each
// result belongs to, so the command runs once for it, regardless of reconnections and reboots.

// notReinstalledReason answers a request to reinstall whose offer was not accepted.
const notReinstalledReason = "conflict: the command was not run again, because the receiver's copy belongs to " +
	"another publication that may be newer; publish again with --reinstall"

// rejectsSuccess reports whether file i of q asks to reinstall, and j, which may be nil, has succeeded only
// for other publications.
func (q *Query) rejectsSuccess(j *Job, i int) bool {
	asked := &q.asked[i]
	if !q.Reinstall || !j.isFor(asked.File) || j.result.State != OK {
		return false
	}
	isSamePublication := asked.Offer != nil && asked.Offer.Stamp == j.publication
	return !isSamePublication && !j.owners.hasQueried(q)
}

// awaitsReinstall reports whether an open query waits for the command of j, which has succeeded, to run again.
func (e *Queue) awaitsReinstall(j *Job) bool {
	for _, q := range e.queries {
		if i, isAsked := q.index[j.path]; isAsked && q.rejectsSuccess(j, i) && e.isNewest(&q.asked[i]) {
			return true
		}
	}
	return false
}
