package boxfile

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// A View holds the values that the program with the box open polls, because they can change without its
// involvement.
type View struct {
	Newest  int64 // the highest sequence number
	Added   int64 // changes when another program adds a letter
	Cancels int64 // changes when another program cancels a letter
	Due     int64 // when the next letter expires
}

const selectView = "SELECT " + newest + ", " + added + ", " + cancels +
	", coalesce((SELECT min(expires) FROM letters WHERE " + unsettled + "), ?)"

// View reads the current view. It fails while the file is moved.
func (f *File) View() (v View, err error) {
	if err := f.CheckPath(); err != nil {
		return v, err
	}
	err = f.stmtCache[selectView].QueryRow(int64(math.MaxInt64)).Scan(&v.Newest, &v.Added, &v.Cancels, &v.Due)
	return v, err
}

// Chains returns the chains that have a pending letter with a sequence number above after.
func (f *File) Chains(after int64) ([]string, error) {
	table := "letters"
	if after > 0 {
		table += " NOT INDEXED" // There are few new letters, so a range scan is faster.
	}
	rows, err := f.read.Query("SELECT DISTINCT chain FROM "+table+" WHERE seq > ? AND "+unsettled, after)
	return collect(rows, err, func(chain *string) []any { return []any{chain} })
}

// A Sweep holds the parameters of the steps that age letters. A step changes one Batch, and gets the
// Last of the previous one, or zero. The box is correct after any number of steps.
type Sweep struct {
	Wall     int64 // the current time
	Newest   int64 // later letters are left alone, because the clock may have jumped since Wall
	Misdated int64 // a letter that is overdue by more than this was dated by a wrong clock
	Before   int64 // Forget deletes the letters that were settled before this time
	Promptly int64 // see Ending
}

// A Batch is a set of letters that one transaction can change, even on a nearly full disk.
type Batch struct {
	More  bool // the step must be repeated
	Rows  int
	Last  int64   // the sequence number of the last letter
	Ended []Ended // the letters that have expired

	where string // selects the letters
	bytes int64  // the sum of their costs
}

// The costs of a letter in a batch.
const (
	bodyBytes = "coalesce(length(body), 0) + coalesce(length(answer), 0)" // changing a row may copy it
	freeBytes = "(" + bodyBytes + ") / 64"                                // freeing pages lists them
)

// batchRows returns the number of rows whose pages fit in the log, even if they are scattered.
func (t *Tx) batchRows() int64 {
	return max(1, t.disk.reserve()/(pagesPerRow*t.file.pageBytes)>>(4*t.squeeze))
}

// batchBytes limits the total cost of a batch.
func (t *Tx) batchBytes() int64 { return t.batchRows() * t.file.pageBytes / 2 }

// takesMore reports whether a transaction that has changed some rows can change another one.
func (t *Tx) takesMore(rows int) bool {
	return int64(rows) < t.batchRows() && t.logged < t.disk.reserve()/8
}

// batch returns the first letters that a condition with an ORDER BY clause selects.
func (t *Tx) batch(cost, where string, args ...any) (b Batch, _ error) {
	type row struct{ seq, cost int64 }
	rows, err := t.tx.Query(fmt.Sprintf("SELECT seq, %s FROM letters WHERE %s LIMIT %d", cost, where, t.batchRows()), args...)
	all, err := collect(rows, err, func(r *row) []any { return []any{&r.seq, &r.cost} })
	var seqs []string
	for _, r := range all {
		if b.Rows > 0 && b.bytes+r.cost > t.batchBytes() {
			break
		}
		seqs = append(seqs, strconv.FormatInt(r.seq, 10))
		b.More = true
		b.Rows++
		b.Last = r.seq
		b.bytes += r.cost
	}
	b.where = "seq IN (" + strings.Join(seqs, ",") + ")"
	return b, err
}

// onScale selects the letters whose stored times are on the scale of a Sweep's Wall.
const onScale = "+seq <= ?5 AND seq NOT BETWEEN ?6 AND ?7 AND "

// args returns the parameters ?1 to ?7 of a step's condition.
func (s *Sweep) args(after int64, pending shifts) []any {
	first, last := pending.span()
	return []any{s.Wall, s.Misdated, s.Before, after, s.Newest, first, last}
}

// sweep is like batch, for the letters that onScale selects. The condition has the parameters of s.args.
func (t *Tx) sweep(s *Sweep, after int64, cost, where string) (Batch, error) {
	pending, err := t.shifts()
	if err != nil {
		return Batch{}, err
	}
	return t.batch(cost, onScale+where, s.args(after, pending)...)
}

// redate moves the posting times of letters by an amount, but not past limit, preserving their lifetimes.
// Rows may grow, so it changes nothing while the disk is full. Letters are sent regardless, which makes room.
func (t *Tx) redate(b Batch, by, limit int64) (Batch, error) {
	if b.Rows == 0 {
		return b, nil
	}
	if fits, err := t.makeRoom(rowBytes, 0, forUpkeep); err != nil || !fits {
		return Batch{}, err
	}
	t.logged += b.bytes + int64(b.Rows)*rowBytes
	const posted = "min(posted + ?1, ?2)"
	_, err := t.tx.Exec("UPDATE letters SET posted = "+posted+", expires = "+posted+" + expires - posted WHERE "+b.where, by, limit)
	return b, err
}

func (t *Tx) delete(b Batch) error {
	_, err := t.tx.Exec("DELETE FROM letters_notes WHERE " + b.where + "; DELETE FROM letters WHERE " + b.where)
	return err
}

// RedateOverdue is the step that resets the posting time of pending letters that are misdated.
func (t *Tx) RedateOverdue(s *Sweep, _ int64) (Batch, error) {
	b, err := t.sweep(s, 0, bodyBytes, unsettled+" AND expires < ?1 - ?2 ORDER BY expires")
	if err != nil {
		return b, err
	}
	return t.redate(b, toCap, s.Wall)
}

const toRedate = inWindow + "(expires < ?1 - ?2 OR posted > ?1 + ?2 + expires - posted) ORDER BY seq"

// RedateAll is like RedateOverdue, but also covers settled letters and letters dated in the far future.
// A letter is in the far future if, reposted now, it would be misdated at its original posting time.
func (t *Tx) RedateAll(s *Sweep, after int64) (Batch, error) {
	b, err := t.sweep(s, after, bodyBytes, toRedate)
	if err != nil {
		return b, err
	}
	return t.redate(b, toCap, s.Wall)
}

// Expire is the step that settles the letters that have expired, and are not misdated.
func (t *Tx) Expire(s *Sweep, _ int64) (Batch, error) {
	b, err := t.sweep(s, 0, freeBytes, unsettled+" AND expires BETWEEN ?1 - ?2 AND ?1 ORDER BY expires")
	if err != nil || b.Rows == 0 {
		return b, err
	}
	t.logged += b.bytes + int64(b.Rows)*rowBytes
	b.Ended, err = t.settle(&Ending{State: Expired, Wall: s.Wall, Promptly: s.Promptly}, b.where)
	return b, err
}

const toForget = inWindow + "NOT " + unsettled + " AND expires >= ?1 - ?2 AND (state <> 'expired' OR expires < ?3)" +
	" AND min(posted + coalesce((SELECT waited FROM letters_notes n WHERE n.seq = letters.seq), 0), expires + ?2) < ?3 ORDER BY seq"

// Forget is the step that deletes the letters that were settled before s.Before, and are not misdated. A
// letter's settlement time is capped at s.Misdated after its expiry.
func (t *Tx) Forget(s *Sweep, after int64) (Batch, error) {
	b, err := t.sweep(s, after, freeBytes, toForget)
	if err != nil || b.Rows == 0 {
		return b, err
	}
	return b, t.delete(b)
}
