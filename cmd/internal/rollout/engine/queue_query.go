package engine

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// A Query is a publisher's request for the results of some files. It stays open, and receives
// updates, until none of them is pending.
type Query struct {
	// OrderOnly asks only for conflicts. All other files are OK, whether or not they have arrived.
	// The driver may set it before it calls Examine.
	OrderOnly bool
	// Reinstall asks to run the command again where it has succeeded. The driver may set it likewise.
	Reinstall bool
	// IsPreview means that the sender may ask for the results later. The driver may set it likewise.
	IsPreview bool

	owner  string // identifies one run of the publisher, across all its queries
	sender Sender
	asked  []Asked
	isBusy bool // the command that was running for another file when the query began has not ended
	// index maps a path to its position in asked. Declined files are left out, so that the sender
	// can neither learn about them nor start their command.
	index map[string]int

	// These are parallel to asked.
	results   []Result
	unsent    []bool
	isBlocked []bool    // Absent is sent as Waiting
	conflicts []error   // why the file would not be received
	seen      []History // for the publisher of a fresh offer to learn from
	since     []Stamp   // likewise
}

// Asked is a file of a new query.
type Asked struct {
	File File
	// Declined is the reason why the sender may not publish the file here, or empty if it may.
	Declined string
	// Offer is nil if the sender does not number its publications, or may not replace the file.
	Offer *Offer
}

// Open registers a query, or returns an error if it is invalid. The driver then calls Examine for
// each file, and finally Close.
func (e *Queue) Open(run string, from Sender, files []Asked) (*Query, error) {
	q := &Query{owner: ownerOf(run, from), sender: from, asked: files, index: map[string]int{}}
	for i, asked := range files {
		result := Result{State: Declined, Reason: asked.Declined}
		if asked.Declined == "" {
			path := e.inbox.Path(asked.File)
			if _, isDuplicate := q.index[path]; isDuplicate {
				return nil, fmt.Errorf("duplicate file %q", asked.File.Name)
			}
			q.index[path] = i
			result = Result{State: Absent}
		}
		q.results = append(q.results, result.Sanitized())
		q.unsent = append(q.unsent, true)
	}
	q.conflicts = make([]error, len(files))
	q.isBlocked = make([]bool, len(files))
	q.seen = make([]History, len(files))
	q.since = make([]Stamp, len(files))
	for i := range files {
		if files[i].Declined != "" {
			continue
		}
		q.conflicts[i] = e.judge(from, &files[i])
		q.isBlocked[i] = e.isBlocked(files[i].File)
		if e.isNewest(&files[i]) && files[i].Offer.Fresh {
			q.seen[i] = e.recordOf(files[i].File).Seen
			q.since[i] = e.recordOf(files[i].File).Since
		}
	}
	if e.locked != nil {
		_, isAsked := q.index[e.locked.path]
		q.isBusy = !isAsked
	}
	e.queries = append(e.queries, q)
	delete(e.isServed, from.ID)
	return q, nil
}

// TakeUpdates returns the results that have changed since the last call; the first call returns all
// of them. isComplete means that no result is pending, so that the query can be closed.
func (q *Query) TakeUpdates() (updates []Update, isComplete bool) {
	updates = []Update{} // encoded as [], not as null
	isComplete = true
	for i, result := range q.results {
		result.Blocked = result.State == Absent && (q.isBlocked[i] || q.isBusy)
		if result.State == Absent && q.isBlocked[i] {
			result.State = Waiting
		}
		if q.unsent[i] {
			updates = append(updates, Update{Index: i, Result: result, Seen: string(q.seen[i]), Since: q.since[i]})
		}
		if result.State.IsPending() {
			isComplete = false
		}
	}
	clear(q.unsent)
	clear(q.seen)
	clear(q.since)
	return updates, isComplete
}

// Close ends a query. connected lists the current peers; all other publishers are forgotten.
func (e *Queue) Close(q *Query, connected []zre.ID) {
	e.queries = slices.DeleteFunc(e.queries, func(other *Query) bool { return other == q })
	e.abandonArrivals(q)
	e.noteOrphans(q, connected)
	e.isServed[q.sender.ID] = len(q.asked) < MaxFiles && !q.IsPreview // another query may follow a full one
	wasServed := e.isServed
	e.isServed = map[zre.ID]bool{}
	for _, id := range connected {
		if wasServed[id] {
			e.isServed[id] = true
		}
	}
}

// IsServed reports whether a publisher has finished querying. A receiver that shuts down waits
// briefly for the others.
func (e *Queue) IsServed(publisher zre.ID) bool { return e.isServed[publisher] }

//go:noinline // saves space
func (e *Queue) set(q *Query, i int, result Result) {
	q.results[i] = result.Sanitized()
	q.unsent[i] = true
	e.effects.Updated = append(e.effects.Updated, q)
}

// broadcast gives a result to all queries about that version of the file.
func (e *Queue) broadcast(f File, result Result) {
	path := e.inbox.Path(f)
	for _, q := range e.queries {
		if i, isAsked := q.index[path]; isAsked && q.asked[i].File == f {
			e.answer(q, i, result)
			if j := e.jobs[path]; j.isFor(f) && result.State == Waiting {
				e.claim(j, q, i)
			}
		}
	}
}

// answer is like set, but never confirms a version that another one is replacing, or that must be reinstalled.
func (e *Queue) answer(q *Query, i int, result Result) {
	if result.State == OK && q.rejectsSuccess(e.jobs[e.inbox.Path(q.asked[i].File)], i) {
		if e.isNewest(&q.asked[i]) {
			return // the check of the disk or a delivery starts the command
		}
		e.refuseAsked(q, i, Result{State: Conflict, Reason: notReinstalledReason})
		return
	}
	if result.State == OK {
		if err := e.inbox.CheckLatest(q.asked[i].File); err != nil {
			result = Result{State: Refused, Reason: err.Error()}
		} else if e.isBeingOverwritten(q.asked[i].File) {
			result = Result{State: Refused, Reason: "another version is replacing it"}
		}
	}
	if result.State != Refused {
		e.Confirm(q.asked[i].File)
	}
	e.set(q, i, result)
}
