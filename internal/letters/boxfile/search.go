package boxfile

import "database/sql"

// No index serves the conditions of Forget and RedateAll. Scanning a full box in a transaction would lock out
// other programs for longer than they wait, so these steps read only a window of letters. A search, which needs
// no transaction, finds the next window that has work.
const (
	windowSize = "4096"
	windowEnd  = "(SELECT min(seq) FROM letters WHERE seq > ?4) + " + windowSize + " - 1"
	inWindow   = "seq > ?4 AND seq <= " + windowEnd + " AND "
)

// NextToForget returns the first sequence number above after that Forget would delete, or zero.
func (f *File) NextToForget(s *Sweep, after int64) (int64, error) {
	return f.search(s, after, toForget)
}

// NextToRedate is like NextToForget, for RedateAll.
func (f *File) NextToRedate(s *Sweep, after int64) (int64, error) {
	return f.search(s, after, toRedate)
}

// search reads one window at a time, because with a rollback journal, even a reader delays commits.
func (f *File) search(s *Sweep, after int64, where string) (int64, error) {
	var pending shifts
	if err := f.read.QueryRow("SELECT " + selectShifts).Scan(&pending); err != nil {
		return 0, err
	}
	query := "SELECT (SELECT seq FROM letters WHERE " + onScale + where + " LIMIT 1), " + windowEnd
	for {
		var found, end sql.NullInt64
		err := f.read.QueryRow(query, s.args(after, pending)...).Scan(&found, &end)
		if err != nil || found.Valid || !end.Valid {
			return found.Int64, err
		}
		after = end.Int64
	}
}
