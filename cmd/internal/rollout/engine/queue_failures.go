package engine

import (
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxRejections is the number of rejected versions that are listed, and that of declined ones. It is
	// small, because their senders may have no right to use the inbox.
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
	Reason  string  `json:"reason"`
	Time    int64   `json:"time,omitempty"` // in Unix seconds; only for display
	Privacy Privacy `json:"privacy,omitempty"`
	// Before is set if the version has not arrived, and is the record of the last one that has. It is never modified.
	Before *Record `json:"before,omitempty"`
}

// rejections contains versions that were not accepted.
type rejections struct {
	byPath      map[string]Refusal // at most maxRejections
	hasUnlisted bool               // another one has exceeded that limit
}

// arrival is an accepted publication whose content has not been delivered or confirmed.
type arrival struct {
	file        File
	sender      zre.ID  // who made the last offer; zero after a restart
	privacy     Privacy // likewise
	before      *Record // see lastArrived
	isAbandoned bool    // no publisher is waiting for it anymore
	isOrphan    bool    // its sender has left
}

// Refuse records a failure that a publisher is told about, and that no job describes. That of an accepted
// publication is stored with it. Others last until a restart, because a publisher that persists repeats them.
func (e *Queue) Refuse(f File, privacy Privacy, reason string) {
	r := e.recordOf(f)
	if !e.IsAdmitted(f) || r.IsTombstone() { // a directory has no digest, like a missing record
		e.reject(&e.rejected, f, privacy, reason)
		return
	}
	old := r.Refusal
	r.Refusal = e.newRefusal(f, privacy, reason)
	if a := e.arrivals[r.Path]; a != nil {
		r.Refusal.Before = a.before
	}
	switch {
	case old.isRepeatedBy(r.Refusal):
		return
	case old.File == f && isIgnoredFor(old.Reason) == isIgnoredFor(reason):
		// Each retry may report another number of free bytes. That is listed, but must not wear out the flash.
		e.records[r.Path] = r
	default:
		e.setRecord(r)
	}
	e.effects.Listed = true
}

// Decline is like Refuse for a sender that may not use the inbox. Its failures are only listed next to the
// others: they are never stored, and neither change nor displace those of other publishers.
func (e *Queue) Decline(f File, privacy Privacy, reason string) {
	e.reject(&e.declined, f, privacy, reason)
}

func (e *Queue) reject(list *rejections, f File, privacy Privacy, reason string) {
	path := e.inbox.Path(f)
	old, isListed := list.byPath[path]
	next := e.newRefusal(f, privacy, reason)
	switch {
	case path == "" || old.isRepeatedBy(next):
		return
	case isListed || len(list.byPath) < maxRejections:
		list.byPath[path] = next
	default:
		list.hasUnlisted = true
	}
	e.effects.Listed = true
}

func (e *Queue) newRefusal(f File, privacy Privacy, reason string) Refusal {
	return Refusal{File: f, Reason: Result{Reason: reason}.Sanitized().Reason, Time: e.inbox.Now(), Privacy: privacy}
}

func (r Refusal) isRepeatedBy(next Refusal) bool {
	return r.File == next.File && r.Reason == next.Reason && r.Privacy == next.Privacy
}

// Confirm records that the inbox has a version, which ends its failures.
func (e *Queue) Confirm(f File) {
	r := e.recordOf(f)
	if e.rejected.byPath[r.Path].File == f {
		e.dropFrom(&e.rejected, r.Path)
	}
	if e.declined.byPath[r.Path].File == f { // its sender may have been given a role since
		e.dropFrom(&e.declined, r.Path)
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
	e.dropFrom(&e.rejected, path)
	e.dropFrom(&e.declined, path)
}

func (e *Queue) dropFrom(list *rejections, path string) {
	e.effects.Listed = e.effects.Listed || list.byPath[path].Reason != ""
	delete(list.byPath, path)
	list.hasUnlisted = list.hasUnlisted && len(list.byPath) > 0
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
		e.arrivals[next.Path] = &arrival{file: f, sender: from.ID, privacy: from.Privacy, before: e.lastArrived(old)}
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
	isRejected := result.State == Conflict || isIgnoredFor(result.Reason)
	isOutdated := isRejected && e.recordOf(f).Process == q.sender.source().Process
	if !isOutdated {
		e.Refuse(f, q.sender.Privacy, result.Reason)
	}
}

// Listing is the inventory of an inbox.
type Listing struct {
	// Items has the delivered files, and then the versions that are refused or blocked. The latter are in no order.
	Items       []Item
	Arriving    []Item // with only the File and Privacy of the accepted versions that have neither arrived nor failed
	HasUnlisted bool   // more versions were refused than Items contains
}

// List completes the items that Describe has returned for all delivered files.
func (e *Queue) List(delivered []Item) Listing {
	l := Listing{Items: delivered, HasUnlisted: e.rejected.hasUnlisted || e.declined.hasUnlisted}
	index := map[string]int{} // by path
	for i := range delivered {
		index[e.inbox.Path(delivered[i].File)] = i
	}
	add := func(path string, r Refusal) {
		i, isDelivered := index[path]
		if !isDelivered || l.Items[i].File != r.File {
			i = len(l.Items)
			l.Items = append(l.Items, Item{File: r.File, Label: e.Label(r.File), NotStored: true, Privacy: r.Privacy})
		}
		if item := &l.Items[i]; !item.HasFailed() {
			item.State = Refused
			item.Reason = r.Reason
			item.Time = r.Time
		}
		if !isDelivered && l.Items[i].IsIgnored() { // The version that it keeps may have been deleted.
			l.Items[i].setOrder(new(e.records[path]))
		}
	}
	for path, r := range e.records { // in any order
		a := e.arrivals[path]
		i, isDelivered := index[path]
		if a != nil && isDelivered {
			l.Items[i].NextPrivacy = a.privacy
		}
		switch {
		case r.Refusal.Reason != "":
			add(path, r.Refusal)
		case a == nil, isDelivered && l.Items[i].File == a.file:
		case e.isBlocked(a.file) && (!a.isAbandoned || e.isWriting(a.file)):
			l.Items = append(l.Items, Item{File: a.file, State: Waiting, Time: r.Time, Label: e.Label(a.file), NotStored: true, Privacy: a.privacy})
		case a.isAbandoned:
			add(path, Refusal{File: a.file, Reason: abandonedReason, Time: r.Time, Privacy: a.privacy})
		case a.privacy == "" && isDelivered: // After a restart, only the stored version shows how this name is sent.
			l.Arriving = append(l.Arriving, Item{File: a.file, Privacy: l.Items[i].Privacy})
		default:
			l.Arriving = append(l.Arriving, Item{File: a.file, Privacy: a.privacy})
		}
	}
	for path, r := range e.rejected.byPath { // in any order
		add(path, r)
	}
	// These are never merged with a delivered file, which would also tell their sender what the inbox contains.
	for _, r := range e.declined.byPath { // in any order
		l.Items = append(l.Items, Item{File: r.File, State: Refused, Reason: r.Reason, Time: r.Time, NotStored: true, IsDeclined: true, Privacy: r.Privacy})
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
