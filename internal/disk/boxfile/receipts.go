package boxfile

import (
	"database/sql"
	"errors"
)

// A Receipt is a row of the lanes table.
type Receipt struct {
	Lane   string
	Number int64 // zero if the lane is new
	Answer []byte
	Used   int64
}

const selectReceipt = "SELECT number, answer, used FROM lanes WHERE lane = ?"

// Receipt returns the last receipt of a lane.
func (f *File) Receipt(lane string) (Receipt, error) {
	r := Receipt{Lane: lane}
	err := f.stmtCache[selectReceipt].QueryRow(lane).Scan(&r.Number, &r.Answer, &r.Used)
	if errors.Is(err, sql.ErrNoRows) {
		return r, nil
	}
	return r, err
}

// Lanes returns the number of lanes, and the latest time at which one was used.
func (f *File) Lanes() (count int, used int64, err error) {
	err = f.read.QueryRow("SELECT count(*), coalesce(max(used), 0) FROM lanes").Scan(&count, &used)
	return count, used, err
}

const insertReceipt = "INSERT INTO lanes VALUES (?, ?, ?, ?)" +
	" ON CONFLICT DO UPDATE SET number = excluded.number, used = excluded.used, answer = excluded.answer"

// PutReceipt replaces the receipt of a lane.
func (t *Tx) PutReceipt(r Receipt) error {
	_, err := t.stmt(insertReceipt).Exec(r.Lane, r.Number, r.Used, r.Answer)
	return err
}

// ForgetLanes deletes the least recently used lanes.
func (t *Tx) ForgetLanes(count int) error {
	_, err := t.tx.Exec("DELETE FROM lanes WHERE lane IN (SELECT lane FROM lanes ORDER BY used LIMIT ?)", count)
	return err
}
