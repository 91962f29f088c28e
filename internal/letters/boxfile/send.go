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

const selectContent = "SELECT key, state, last, posted, expires, " + selectShifts + ", body FROM letters WHERE seq = ?"

// Content reads a letter. If the letter does not exist, its State is empty.
func (f *File) Content(seq int64) (c Content, err error) {
	var posted int64
	row := f.stmtCache[selectContent].QueryRow(seq)
	err = row.Scan(&c.Key, &c.State, idColumn{&c.Last}, &posted, &c.Expires, shiftColumn{&seq, &posted, &c.Expires}, &c.Body)
	if errors.Is(err, sql.ErrNoRows) {
		return c, nil
	}
	return c, err
}

// rewrite runs a statement that changes up to one pending letter, and ends with rewritten. It returns the
// letter's sequence number, or zero.
func (t *Tx) rewrite(text string, args ...any) (seq int64, err error) {
	var size int64
	err = t.stmt(text).QueryRow(args...).Scan(&seq, &size)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	t.logged += size
	return seq, err
}

const (
	rewritten = " RETURNING seq, size"
	markSent  = "UPDATE letters SET state = 'sent', last = ? WHERE seq = ? AND " + unsettled + rewritten
	markLast  = "UPDATE letters SET last = ? WHERE seq = ? AND " + unsettled + rewritten
	markNext  = "UPDATE letters SET state = 'sent', last = ? WHERE state = 'waiting' AND seq = " +
		"(SELECT seq FROM letters WHERE " + unsettled + " AND chain = ? ORDER BY seq LIMIT 1)" + rewritten
)

// MarkSent records that a letter is being sent to a peer, and which other peers may have handled it. It
// reports false if the letter is settled.
func (t *Tx) MarkSent(seq int64, to zre.ID, doubts []zre.ID) (bool, error) {
	if err := t.makeRoomForDelivery(0); err != nil {
		return false, err
	}
	marked, err := t.rewrite(markSent, formatIDs(to), seq)
	if err == nil && marked > 0 && len(doubts) > 0 {
		_, err = t.tx.Exec("INSERT INTO letters_notes(seq, doubts) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET doubts = ?2",
			seq, formatIDs(doubts...))
	}
	return marked > 0, err
}

// MarkNext is like MarkSent for the head of a chain, provided that it has never been sent. It returns
// that letter's sequence number, or zero. It only saves a commit, so it does nothing on a full disk.
func (t *Tx) MarkNext(chain string, to zre.ID) (seq int64, err error) {
	if t.squeeze > 0 {
		return 0, nil
	}
	return t.rewrite(markNext, formatIDs(to), chain)
}

// NoteFailure records a failed attempt, and all peers that may have handled the letter. On a full disk,
// it records only the peers.
func (t *Tx) NoteFailure(seq int64, text string, doubts []zre.ID) error {
	fits, err := t.makeRoom(int64(len(text))+rowBytes, 0, forUpkeep)
	if err != nil {
		return err
	}
	last := doubts[max(0, len(doubts)-1):]
	if marked, err := t.rewrite(markLast, formatIDs(last...), seq); err != nil || marked == 0 {
		return err
	}
	if !fits && len(doubts) == len(last) {
		_, err = t.tx.Exec("UPDATE letters_notes SET doubts = '' WHERE seq = ?", seq)
		return err
	}
	_, err = t.tx.Exec("INSERT INTO letters_notes(seq, failures, error, doubts) VALUES (?1, 1, ?2, ?3)"+
		" ON CONFLICT DO UPDATE SET failures = failures + 1, error = ?2, doubts = ?3", seq, text, formatIDs(doubts...))
	return err
}

// NoteUnsent records why a letter could not be marked as sent. That may succeed because it does not copy
// the letter's body.
func (t *Tx) NoteUnsent(seq int64, why error) error {
	if err := t.requireRoom(0); err != nil {
		return err
	}
	_, err := t.tx.Exec("INSERT INTO letters_notes(seq, error) SELECT seq, ?2 FROM letters WHERE seq = ?1 AND "+unsettled+
		" ON CONFLICT DO UPDATE SET error = ?2", seq, unwritable+why.Error())
	return err
}

// NoteCrowded records that a letter is waiting for other large ones. The record is an empty row in
// letters_notes, which unsent letters otherwise do not have.
func (t *Tx) NoteCrowded(seq int64) error {
	if fits, err := t.makeRoom(rowBytes, 0, forUpkeep); err != nil || !fits {
		return err
	}
	_, err := t.tx.Exec("INSERT OR IGNORE INTO letters_notes(seq) SELECT seq FROM letters WHERE seq = ?", seq)
	return err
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
	State                       string
	Answer                      []byte

	seq, size, posted int64
}

const (
	reason = "CASE WHEN ?1 IN ('done', 'failed') THEN ?3" +
		" WHEN state = 'sent' THEN 'it was sent, and may have been handled' ELSE 'it was never sent' END"
	settle     = "UPDATE letters SET state = ?1, answer = ?2, body = NULL, reason = " + reason + " WHERE " + unsettled + " AND "
	returning  = " RETURNING key, chain, service, peer, seq, size, posted, " + selectShifts + ", "
	noteWaited = "INSERT INTO letters_notes(seq, waited) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET waited = ?2"
	bySeq      = "seq = ?4"
	settleOne  = settle + bySeq + returning + "reason"
)

// Settle settles a letter, unless it is already settled.
func (t *Tx) Settle(seq int64, end *Ending) ([]Ended, error) { return t.settle(end, bySeq, seq) }

// settle settles the pending letters that a condition selects, whose parameters start at ?4. If the disk
// has no room for their outcome, it forgets them immediately.
func (t *Tx) settle(end *Ending, where string, args ...any) ([]Ended, error) {
	if err := t.makeRoomForDelivery(len(end.Answer) + len(end.Reason)); err != nil {
		return nil, err
	}
	args = append([]any{end.State, end.Answer, end.Reason}, args...)
	forgets := t.squeeze == lastSqueeze
	var rows *sql.Rows
	var err error
	switch {
	case forgets:
		t.warning = forgetsLetters
		t.logged = 0
		rows, err = t.tx.Query("DELETE FROM letters WHERE "+unsettled+" AND "+where+returning+reason, args...)
	case where == bySeq:
		rows, err = t.stmt(settleOne).Query(args...)
	default:
		rows, err = t.tx.Query(settle+where+returning+"reason", args...)
	}
	all, err := collect(rows, err, func(l *Ended) []any {
		l.State = end.State
		l.Answer = end.Answer
		return []any{&l.Key, &l.Chain, &l.Service, idColumn{&l.To}, &l.seq, &l.size, &l.posted, shiftColumn{&l.seq, &l.posted, new(int64)}, &l.Reason}
	})
	if err != nil {
		return nil, err
	}
	for _, l := range all {
		t.tally.remove(l.seq, l.size)
		if forgets {
			_, err = t.tx.Exec("DELETE FROM letters_notes WHERE seq = ?", l.seq)
		} else if waited := end.Wall - l.posted; waited > end.Promptly {
			_, err = t.stmt(noteWaited).Exec(l.seq, waited)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

const markCanceled = "INSERT OR REPLACE INTO settings VALUES ('cancels', " + cancels + " + 1)"

// Withdraw cancels a letter if it has never been sent, and reports whether it did.
func (f *File) Withdraw(ctx context.Context, key string) (withdrawn bool, err error) {
	err = f.Commit(ctx, func(t *Tx) error {
		ended, err := t.settle(&Ending{State: Canceled}, "state = 'waiting' AND key = ?4", key)
		withdrawn = len(ended) > 0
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
	err := f.Commit(ctx, func(t *Tx) (err error) {
		ended, err = t.settle(&Ending{State: Canceled, Wall: wall}, "key = ?4", key)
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
