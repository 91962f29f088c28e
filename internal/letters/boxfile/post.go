package boxfile

import (
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// A Letter is a new row of the letters table. Its times are Unix milliseconds.
type Letter struct {
	Key, Chain      string
	To              zre.ID
	Service         string
	Posted, Expires int64
	Body            []byte
}

// Load is the number and total size of the pending letters.
type Load struct {
	Letters int
	Bytes   int64
}

// A tally caches the load of the letters up to a sequence number, so that Post need not scan the table.
type tally struct {
	Load
	upTo    int64
	cancels int64 // the value of the setting "cancels" that the load reflects

	largest       int64 // no pending letter is larger
	largestIsGone bool  // largest may be far too high
	pendingUpTo   int64 // no letter up to this one is settled
	lacksReplies  bool  // no receipt has a reply
}

// remove accounts for a letter that has been settled.
func (t *tally) remove(seq, size int64) {
	t.pendingUpTo = min(t.pendingUpTo, seq-1)
	if seq > t.upTo {
		return
	}
	t.Letters--
	t.Bytes -= size
	switch {
	case t.Letters == 0:
		t.largest = 0
		t.largestIsGone = false
	case size == t.largest && size > minReserve/8: // A small one is not worth counting again.
		t.largestIsGone = true
	}
}

const insertLetter = "INSERT INTO letters(key, chain, peer, service, posted, expires, state, size, body)" +
	" VALUES (?, ?, ?, ?, ?, ?, 'waiting', ?, ?)"

// Insert adds a letter.
func (t *Tx) Insert(l *Letter) error {
	r, err := t.stmt(insertLetter).Exec(l.Key, l.Chain, formatIDs(l.To), l.Service, l.Posted, l.Expires, len(l.Body), l.Body)
	if err != nil || !t.counted {
		return err
	}
	t.tally.Letters++
	t.tally.Bytes += int64(len(l.Body))
	t.tally.largest = max(t.tally.largest, int64(len(l.Body)))
	t.tally.upTo, err = r.LastInsertId()
	return err
}

const (
	newest   = "(SELECT coalesce(max(seq), 0) FROM letters)"
	added    = "coalesce((SELECT CAST(value AS INTEGER) FROM settings WHERE name = 'added'), 0)"
	cancels  = "coalesce((SELECT CAST(value AS INTEGER) FROM settings WHERE name = 'cancels'), 0)"
	countNew = "SELECT count(*), coalesce(sum(size), 0), coalesce(max(size), 0), " + newest + ", " + cancels +
		" FROM letters NOT INDEXED WHERE seq > ? AND " + unsettled
)

// Load returns the exact load. The first call on a File scans the whole table.
func (t *Tx) Load() (Load, error) {
	for !t.counted {
		var more tally
		err := t.stmt(countNew).QueryRow(t.tally.upTo).Scan(&more.Letters, &more.Bytes, &more.largest, &more.upTo, &more.cancels)
		if err != nil {
			return Load{}, err
		}
		if t.tally.upTo > 0 && more.cancels != t.tally.cancels {
			t.tally = tally{}
			continue
		}
		more.Letters += t.tally.Letters
		more.Bytes += t.tally.Bytes
		more.largest = max(more.largest, t.tally.largest)
		more.largestIsGone = t.tally.largestIsGone
		more.pendingUpTo = t.tally.pendingUpTo
		more.lacksReplies = t.tally.lacksReplies
		t.tally = more
		t.counted = true
	}
	return t.tally.Load, nil
}

// EstimateLoad quickly returns an upper bound of the load.
func (t *Tx) EstimateLoad() (l Load, err error) {
	err = t.tx.QueryRow("SELECT "+newest+" - (SELECT coalesce(min(seq), 1) FROM letters) + 1, "+
		"(SELECT page_count FROM pragma_page_count) * (SELECT page_size FROM pragma_page_size)").Scan(&l.Letters, &l.Bytes)
	return l, err
}

// MarkAdded signals the program that has the box open to check for new letters.
func (t *Tx) MarkAdded() error {
	_, err := t.tx.Exec("INSERT OR REPLACE INTO settings VALUES ('added', " + newest + ")")
	return err
}

// Limits are the limits with which the box was last opened. A zero field selects the default.
type Limits struct {
	Letters int
	Bytes   int64
	Life    time.Duration
}

// Limits returns what SetLimits has stored.
func (f *File) Limits() (l Limits, err error) {
	const value = "coalesce((SELECT CAST(value AS INTEGER) FROM settings WHERE name = ?), 0)"
	row := f.read.QueryRow("SELECT "+value+", "+value+", "+value, "limit letters", "limit bytes", "limit life")
	err = row.Scan(&l.Letters, &l.Bytes, &l.Life)
	return l, err
}

// SetLimits stores limits for the programs that add letters.
func (t *Tx) SetLimits(l Limits) error {
	_, err := t.tx.Exec("INSERT OR REPLACE INTO settings VALUES ('limit letters', ?), ('limit bytes', ?), ('limit life', ?)",
		l.Letters, l.Bytes, int64(l.Life))
	return err
}
