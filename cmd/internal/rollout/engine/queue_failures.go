package engine

import (
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxRejections is the number of rejected versions that are listed. It is small, because their senders
	// may have no right to use the inbox.
	maxRejections = 32
	// maxRuns is the number of earlier runs that a receiver remembers.
	maxRuns = 16
	// runsPath is the path of the record that lists the runs. No file has that path.
	runsPath = "."

	abandonedReason = "it had not arrived when its publisher stopped waiting"
)

// Refusal is why a version of a file is not in the inbox, or cannot be used.
type Refusal struct {
	File
	Reason string `json:"reason"`
	Time   int64  `json:"time,omitempty"` // in Unix seconds; only for display
}

// arrival is an accepted publication whose content has not been delivered or confirmed.
type arrival struct {
	file        File
	sender      zre.ID // who made the last offer; zero after a restart
	isAbandoned bool   // no publisher is waiting for it anymore
}

// Refuse records a failure that a publisher is told about, and that no job describes. That of an accepted
// publication is stored with it. Others last until a restart, because a publisher that persists repeats them.
func (e *Queue) Refuse(f File, reason string) {
	r := e.recordOf(f)
	isAccepted := e.IsAdmitted(f) && !r.IsTombstone() // a directory has no digest, like a missing record
	old := r.Refusal
	if !isAccepted {
		old = e.rejections[r.Path]
	}
	// Each retry may report another number of free bytes, which must not cause a write.
	if r.Path == "" || old.File == f && withoutDigits(old.Reason) == withoutDigits(reason) {
		return
	}
	next := Refusal{File: f, Reason: Result{Reason: reason}.Sanitized().Reason, Time: e.inbox.Now()}
	switch {
	case isAccepted:
		r.Refusal = next
		e.setRecord(r)
	case old.Reason != "" || len(e.rejections) < maxRejections:
		e.rejections[r.Path] = next
	default:
		e.hasUnlisted = true
	}
	e.effects.Listed = true
}

func withoutDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, unicode.IsDigit), "")
}

// Confirm records that the inbox has a version, which ends its failures.
func (e *Queue) Confirm(f File) {
	r := e.recordOf(f)
	if e.rejections[r.Path].File == f {
		e.dropRejection(r.Path)
	}
	if e.IsAdmitted(f) {
		e.endArrival(r)
	}
}

func (e *Queue) endArrival(r Record) {
	e.effects.Listed = e.effects.Listed || e.arrivals[r.Path] != nil
	delete(e.arrivals, r.Path)
	if !r.IsTombstone() {
		r.Refusal = Refusal{}
		e.setRecord(r)
	}
}

func (e *Queue) dropRejection(path string) {
	e.effects.Listed = e.effects.Listed || e.rejections[path].Reason != ""
	delete(e.rejections, path)
	e.hasUnlisted = e.hasUnlisted && len(e.rejections) > 0
}

// expect notes an offer that has turned the record old into next. A new publication ends the failures of
// the earlier ones.
func (e *Queue) expect(f File, from Sender, old Record, next *Record) {
	if next.SHA256 != old.SHA256 || next.Stamp != old.Stamp {
		e.dropRejection(next.Path)
		next.Refusal = Refusal{}
	}
	a := e.arrivals[next.Path]
	if a != nil || next.SHA256 != old.SHA256 {
		e.effects.Listed = e.effects.Listed || a == nil || a.isAbandoned
		e.arrivals[next.Path] = &arrival{file: f, sender: from.ID}
	}
}

// abandonArrivals notes the files that only the closed query q was waiting for. This covers the failures
// that a publisher decides alone: a timeout, or a device that keeps losing its inbox.
func (e *Queue) abandonArrivals(q *Query) {
	for path, i := range q.index { // in any order
		a := e.arrivals[path]
		if a != nil && a.file == q.asked[i].File && q.results[i].State == Absent && !e.isAwaited(path) {
			a.isAbandoned = true
			e.effects.Listed = true
		}
	}
}

func (e *Queue) isAwaited(path string) bool {
	for _, q := range e.queries {
		if i, isAsked := q.index[path]; isAsked && q.results[i].State == Absent {
			return true
		}
	}
	return false
}

// refuseAsked gives file i of a query a result that is a failure, and records it.
func (e *Queue) refuseAsked(q *Query, i int, result Result) {
	e.set(q, i, result)
	f := q.asked[i].File
	// A publisher whose file has changed may still ask about the earlier version, but ignores the answer.
	isOutdated := result.State == Conflict && e.recordOf(f).Process == q.sender.source().Process
	if !isOutdated {
		e.Refuse(f, result.Reason)
	}
}

// Listing is the inventory of an inbox.
type Listing struct {
	// Items has the delivered files, and then the versions that were refused. The latter are in no order.
	Items       []Item
	Arriving    int  // number of accepted versions that have neither arrived nor failed
	HasUnlisted bool // more versions were refused than Items contains
}

// List completes the items that Describe has returned for all delivered files.
func (e *Queue) List(delivered []Item) Listing {
	l := Listing{Items: delivered, HasUnlisted: e.hasUnlisted}
	index := map[string]int{} // by path
	for i := range delivered {
		index[e.inbox.Path(delivered[i].File)] = i
	}
	add := func(path string, r Refusal) {
		i, isDelivered := index[path]
		if !isDelivered || l.Items[i].File != r.File {
			i = len(l.Items)
			l.Items = append(l.Items, Item{File: r.File, Label: e.Label(r.File), NotStored: true})
		}
		if item := &l.Items[i]; !item.HasFailed() {
			item.State = Refused
			item.Reason = r.Reason
			item.Time = r.Time
		}
	}
	for path, r := range e.records { // in any order
		a := e.arrivals[path]
		i, isDelivered := index[path]
		switch {
		case r.Refusal.Reason != "":
			add(path, r.Refusal)
		case a == nil, isDelivered && l.Items[i].File == a.file:
		case a.isAbandoned:
			add(path, Refusal{File: a.file, Reason: abandonedReason, Time: r.Time})
		default:
			l.Arriving++
		}
	}
	for path, r := range e.rejections { // in any order
		add(path, r)
	}
	return l
}

// BeginRun stores the ID of this run of the receiver, which contains no spaces. It returns the IDs of the
// last runs for which it was called, separated by spaces.
func (e *Queue) BeginRun(id string) (earlier string) {
	earlier = e.records[runsPath].Runs
	e.setRecord(Record{Path: runsPath, SHA256: NoContent, Runs: joinLast(append(strings.Fields(earlier), id), maxRuns)})
	return earlier
}
