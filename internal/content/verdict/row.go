package verdict

import (
	"cmp"
	"time"
)

// maxReasons is how many causes of failures are kept for each receiver.
const maxReasons = 16

// A cell is the latest version of a file that a receiver has, and the evidence for it. There is one for
// each file at each receiver, so it is packed into eight bytes.
type cell uint64

func newCell(revision uint64, how Kind) cell { return cell(revision<<8 | uint64(how)) }
func (c cell) revision() uint64              { return uint64(c >> 8) }
func (c cell) kind() Kind                    { return Kind(c & 0xff) }

// pageSize is how many cells are allocated at a time, so that a receiver of few files costs little.
const pageSize = 64

// An attempt is a transfer that has not succeeded.
type attempt struct {
	conn     *conn
	revision uint64
	oldest   uint64 // the first version that was offered since the last success
	state    Kind   // Offered, Sent, Failed or Declined
}

// row is what is known about one receiver.
type row struct {
	presence
	pages    map[int]*[pageSize]cell
	attempts map[*file]attempt
	reasons  map[*file]string
}

func (r *row) cell(f *file) cell {
	if page := r.pages[f.index/pageSize]; page != nil {
		return page[f.index%pageSize]
	}
	return 0
}

func (r *row) setCell(f *file, c cell) {
	if r.cell(f) == c {
		return
	}
	if r.pages[f.index/pageSize] == nil {
		r.pages[f.index/pageSize] = new([pageSize]cell)
	}
	r.pages[f.index/pageSize][f.index%pageSize] = c
}

// state returns the state of a version of a file, for which any later version also counts.
func (r *row) state(f *file, revision uint64) Kind {
	if c := r.cell(f); c.revision() >= revision {
		return c.kind()
	}
	if a := r.attempts[f]; a.revision >= revision {
		return a.state
	}
	return 0
}

func (r *row) endAttempt(f *file) {
	if a, ok := r.attempts[f]; ok {
		delete(a.conn.inFlight, f)
		delete(r.attempts, f)
		delete(r.reasons, f)
	}
}

// noteResult records a fact about one file at one receiver.
func (t *Table) noteResult(now time.Time, fact *Fact) {
	c, f := t.connOf(fact.Conn), t.files[t.split(fact.Path)]
	if f == nil || c.row == nil || c.isReplaced {
		return
	}
	r := c.row
	// A client can report only on what it was offered, and repeating a report is not progress.
	a := r.attempts[f]
	isAwaited := max(a.oldest, r.cell(f).revision()+1) <= fact.Revision && fact.Revision <= a.revision
	isLateFailure := fact.Kind == Failed && r.cell(f) == newCell(fact.Revision, Acknowledged)
	switch {
	case fact.Kind == Listed:
		t.noteListed(r, f)
	case fact.Kind == Stored && isAwaited:
		t.store(r, f, fact.Revision, Stored)
	case fact.Kind == Offered, isAwaited && c.inFlight[f], isLateFailure:
		t.noteAttempt(c, f, fact)
	default:
		return
	}
	c.lastActive = now
	r.heard = t.serial
	t.lastProgress = now
}

// noteListed records that a receiver has the current version. After a transfer, only the report was missing.
func (t *Table) noteListed(r *row, f *file) {
	switch {
	case r.attempts[f].revision == f.revision:
		t.store(r, f, f.revision, Stored)
	case r.cell(f).revision() < f.revision:
		t.store(r, f, f.revision, Listed)
	}
}

func (t *Table) noteAttempt(c *conn, f *file, fact *Fact) {
	r := c.row
	if had := r.cell(f); had.revision() == fact.Revision { // The receiver lacks the file after all.
		r.setCell(f, 0)
		*t.totalOf(had.kind())--
		if fact.Revision == f.revision {
			f.copies--
		}
	}
	next := attempt{conn: c, revision: fact.Revision, oldest: cmp.Or(r.attempts[f].oldest, fact.Revision), state: fact.Kind}
	r.endAttempt(f)
	r.attempts[f] = next
	if fact.Kind == Offered || fact.Kind == Sent {
		c.inFlight[f] = true
		c.isBusy = true
	}
	if fact.Kind == Failed && len(r.reasons) < maxReasons {
		r.reasons[f] = fact.Reason
	}
}

func (t *Table) store(r *row, f *file, revision uint64, how Kind) {
	r.setCell(f, newCell(revision, how))
	r.hasGained = true
	*t.totalOf(how)++
	if r.attempts[f].revision <= revision {
		r.endAttempt(f)
	}
	if revision == f.revision {
		f.copies++
	} else {
		f.reached = max(f.reached, revision)
	}
}

func (t *Table) totalOf(how Kind) *uint64 {
	if how == Listed {
		return &t.had
	}
	return &t.sent
}

func (t *Table) acknowledge(now time.Time, c *conn) {
	for f := range c.inFlight { // in any order
		if a := c.row.attempts[f]; a.state == Sent && !c.isReplaced {
			t.store(c.row, f, a.revision, Acknowledged)
			c.acknowledged = now
			t.lastProgress = now
		}
	}
}
