package boxfile

import "math"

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

// postAt begins a statement that sets the posting time of letters to ?1, preserving their lifetime.
const postAt = "UPDATE letters SET posted = ?1, expires = ?1 + expires - posted WHERE "

// Shift adds jump to the times of the letters up to sequence number known, without moving a posting
// time past wall. Later letters are treated as posted at wall. It returns the highest sequence number.
func (t *Tx) Shift(wall, jump, known int64) (highest int64, err error) {
	const posted = "CASE WHEN seq <= ?3 THEN min(posted + ?2, ?1) ELSE ?1 END"
	if _, err := t.tx.Exec("UPDATE letters SET posted = "+posted+", expires = "+posted+" + expires - posted", wall, jump, known); err != nil {
		return 0, err
	}
	err = t.tx.QueryRow("SELECT " + newest).Scan(&highest)
	return highest, err
}

// RedateOverdue resets the posting time to wall for pending letters that are overdue by more than
// margin. It returns how many it changed.
func (t *Tx) RedateOverdue(wall, margin int64) (int, error) {
	return t.affected(postAt+unsettled+" AND expires < ?2", wall, wall-margin)
}

// RedateAll is like RedateOverdue, but also covers settled letters and letters dated in the far future.
// A letter is in the far future if, reposted at wall, it would be overdue by more than margin at its
// original posting time.
func (t *Tx) RedateAll(wall, margin int64) (int, error) {
	return t.affected(postAt+"expires < ?1 - ?2 OR posted > ?1 + ?2 + expires - posted", wall, margin)
}

// Forget deletes the letters that were settled before the given time. A letter's settlement time is
// capped at margin after its expiry.
func (t *Tx) Forget(before, margin int64) error {
	n, err := t.affected("DELETE FROM letters WHERE NOT "+unsettled+" AND (state <> 'expired' OR expires < ?1)"+
		" AND min(posted + coalesce((SELECT waited FROM letters_notes n WHERE n.seq = letters.seq), 0), expires + ?2) < ?1", before, margin)
	if err == nil && n > 0 {
		_, err = t.tx.Exec("DELETE FROM letters_notes WHERE seq NOT IN (SELECT seq FROM letters)")
	}
	return err
}
