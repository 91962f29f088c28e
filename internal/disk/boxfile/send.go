package boxfile

import (
	"context"
	"database/sql"
	"errors"

	"github.com/zyremesh/go-zyre/zre"
)

// States of letters.
const (
	Waiting  = "waiting"
	Sent     = "sent"
	Done     = "done"
	Failed   = "failed"
	Expired  = "expired"
	Canceled = "canceled"
)

// Errors for operations on a letter's key.
var (
	ErrUnknown = errors.New("the box has no letter with this key")
	ErrSettled = errors.New("the letter is no longer pending")
)

// Waits reports whether a letter in the given state is still pending.
func Waits(state string) bool { return state == Waiting || state == Sent }

// Content is the data needed to send a letter.
type Content struct {
	Key, State string
	Last       zre.ID
	Expires    int64
	Body       []byte
}

const selectContent = "SELECT key, state, last, expires, body FROM letters WHERE seq = ?"

// Content reads a letter. If the letter does not exist, its State is empty.
func (f *File) Content(seq int64) (c Content, err error) {
	err = f.stmtCache[selectContent].QueryRow(seq).Scan(&c.Key, &c.State, idColumn{&c.Last}, &c.Expires, &c.Body)
	if errors.Is(err, sql.ErrNoRows) {
		return c, nil
	}
	return c, err
}

const markSent = "UPDATE letters SET state = 'sent', last = ? WHERE seq = ? AND " + unsettled

// MarkSent records that a letter is being sent to a peer, and which other peers may have handled it. It
// reports false if the letter is settled.
func (t *Tx) MarkSent(seq int64, to zre.ID, doubts []zre.ID) (bool, error) {
	r, err := t.stmt(markSent).Exec(formatIDs(to), seq)
	if err != nil {
		return false, err
	}
	n, err := r.RowsAffected()
	if err == nil && n > 0 && len(doubts) > 0 {
		_, err = t.tx.Exec("INSERT INTO letters_notes(seq, doubts) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET doubts = ?2",
			seq, formatIDs(doubts...))
	}
	return n > 0, err
}

const markNext = "UPDATE letters SET state = 'sent', last = ? WHERE state = 'waiting' AND seq = " +
	"(SELECT seq FROM letters WHERE " + unsettled + " AND chain = ? ORDER BY seq LIMIT 1) RETURNING seq"

// MarkNext is like MarkSent for the head of a chain, provided that it has never been sent. It returns
// that letter's sequence number, or zero.
func (t *Tx) MarkNext(chain string, to zre.ID) (seq int64, err error) {
	err = t.stmt(markNext).QueryRow(formatIDs(to), chain).Scan(&seq)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return seq, err
}

// NoteFailure records a failed attempt, and all peers that may have handled the letter.
func (t *Tx) NoteFailure(seq int64, text string, doubts []zre.ID) error {
	last := doubts[max(0, len(doubts)-1):]
	n, err := t.affected("UPDATE letters SET last = ? WHERE seq = ? AND "+unsettled, formatIDs(last...), seq)
	if err != nil || n == 0 {
		return err
	}
	_, err = t.tx.Exec("INSERT INTO letters_notes(seq, failures, error, doubts) VALUES (?1, 1, ?2, ?3)"+
		" ON CONFLICT DO UPDATE SET failures = failures + 1, error = ?2, doubts = ?3", seq, text, formatIDs(doubts...))
	return err
}

// NoteCrowded records that letters are waiting for other large ones. The record is an empty row in
// letters_notes, which unsent letters otherwise do not have.
func (t *Tx) NoteCrowded(seqs []int64) error {
	for _, seq := range seqs {
		if _, err := t.tx.Exec("INSERT OR IGNORE INTO letters_notes(seq) VALUES (?)", seq); err != nil {
			return err
		}
	}
	return nil
}

// An Ending describes how letters are settled.
type Ending struct {
	State  string
	Reason string // why the receiver rejected the letter
	Answer []byte
	Wall   int64 // the current time
	// Promptly is a duration in milliseconds. The settlement time is stored only for letters that
	// waited longer.
	Promptly int64
}

// Ended describes a letter that has just been settled.
type Ended struct {
	Key, Chain, Service, Reason string
	To                          zre.ID

	seq, size, posted int64
}

const (
	settle = "UPDATE letters SET state = ?1, answer = ?2, body = NULL, reason = CASE WHEN ?1 IN ('done', 'failed') THEN ?3" +
		" WHEN state = 'sent' THEN 'it was sent, and may have been handled' ELSE 'it was never sent' END WHERE " + unsettled + " AND "
	returning  = " RETURNING key, chain, service, reason, peer, seq, size, posted"
	noteWaited = "INSERT INTO letters_notes(seq, waited) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET waited = ?2"
	settleOne  = settle + "seq = ?4" + returning
)

// Settle settles a letter, unless it is already settled.
func (t *Tx) Settle(seq int64, end *Ending) ([]Ended, error) {
	rows, err := t.stmt(settleOne).Query(end.State, end.Answer, end.Reason, seq)
	return t.ended(rows, err, end)
}

// Expire settles up to limit letters that have expired by end.Wall.
func (t *Tx) Expire(end *Ending, limit int) ([]Ended, error) {
	const due = "seq IN (SELECT seq FROM letters WHERE " + unsettled + " AND expires <= ?4 ORDER BY expires LIMIT ?5)"
	rows, err := t.tx.Query(settle+due+returning, Expired, nil, "", end.Wall, limit)
	return t.ended(rows, err, end)
}

func (t *Tx) ended(rows *sql.Rows, err error, end *Ending) ([]Ended, error) {
	all, err := collect(rows, err, func(l *Ended) []any {
		return []any{&l.Key, &l.Chain, &l.Service, &l.Reason, idColumn{&l.To}, &l.seq, &l.size, &l.posted}
	})
	for _, l := range all {
		if l.seq <= t.tally.upTo {
			t.tally.Letters--
			t.tally.Bytes -= l.size
		}
		if waited := end.Wall - l.posted; err == nil && waited > end.Promptly {
			_, err = t.stmt(noteWaited).Exec(l.seq, waited)
		}
	}
	return all, err
}

const markCanceled = "INSERT OR REPLACE INTO settings VALUES ('cancels', " + cancels + " + 1)"

// Withdraw cancels a letter if it has never been sent, and reports whether it did.
func (f *File) Withdraw(ctx context.Context, key string) (withdrawn bool, err error) {
	err = f.Commit(ctx, func(t *Tx) error {
		n, err := t.affected(settle+"state = 'waiting' AND key = ?4", Canceled, nil, "", key)
		withdrawn = n > 0
		if err == nil {
			_, err = t.tx.Exec(markCanceled)
		}
		return err
	})
	return withdrawn, err
}

// Cancel cancels a letter at the time wall. It returns ErrUnknown or ErrSettled if the letter is not
// pending. If another program has the box open, that program notices within a second.
func (f *File) Cancel(ctx context.Context, key string, wall int64) (Ended, error) {
	var ended []Ended
	err := f.Commit(ctx, func(t *Tx) error {
		rows, err := t.tx.Query(settle+"key = ?4"+returning, Canceled, nil, "", key)
		ended, err = t.ended(rows, err, &Ending{Wall: wall})
		if err == nil && f.role == guest && len(ended) > 0 {
			_, err = t.tx.Exec(markCanceled)
		}
		return err
	})
	if err != nil {
		return Ended{}, err
	}
	if len(ended) > 0 {
		return ended[0], nil
	}
	if _, err := f.Status(key); err != nil {
		return Ended{}, err
	}
	return Ended{}, ErrSettled
}
