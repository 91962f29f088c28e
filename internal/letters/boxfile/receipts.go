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

	LacksAnswer bool // the response was dropped to save space; stored as an empty text instead of a blob
}

const selectReceipt = "SELECT number, answer, used, typeof(answer) = 'text' FROM lanes WHERE lane = ?"

// Receipt returns the last receipt of a lane.
func (f *File) Receipt(lane string) (Receipt, error) {
	r := Receipt{Lane: lane}
	err := f.stmtCache[selectReceipt].QueryRow(lane).Scan(&r.Number, &r.Answer, &r.Used, &r.LacksAnswer)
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

// PutReceipt replaces the receipt of a lane. It omits a response that does not fit, because a receipt that
// cannot be written stops all deliveries to the box.
func (t *Tx) PutReceipt(r Receipt) error {
	size := int64(len(r.Answer))
	fits, err := t.makeRoom(size+rowBytes, 0, forReplies)
	if err != nil {
		return err
	}
	var answer any = r.Answer
	if isFull := !fits || t.squeeze == lastSqueeze; isFull && size > 0 {
		answer = ""
		t.logged -= size
		if err := t.makeRoomForDelivery(0); err != nil {
			return err
		}
	} else if size > 0 {
		t.tally.lacksReplies = false
	}
	_, err = t.stmt(insertReceipt).Exec(r.Lane, r.Number, r.Used, answer)
	return err
}

// A storedReply describes the response in a receipt.
type storedReply struct {
	lane       string
	used, size int64
}

// oldestReplies returns up to a batch of replies, oldest first. It scans all lanes, unless none has a reply.
func (t *Tx) oldestReplies() ([]storedReply, error) {
	if t.tally.lacksReplies {
		return nil, nil
	}
	rows, err := t.tx.Query("SELECT lane, used, length(answer) FROM lanes WHERE length(answer) > 0 ORDER BY used LIMIT ?", t.batchRows())
	all, err := collect(rows, err, func(r *storedReply) []any { return []any{&r.lane, &r.used, &r.size} })
	t.tally.lacksReplies = err == nil && len(all) == 0 && t.file.role == owner // A guest does not learn of new ones.
	return all, err
}

// dropRepliesBefore removes the oldest replies from their receipts, unless the settled letters are older.
// A sender that never uses its lane again would otherwise occupy the space for good.
func (t *Tx) dropRepliesBefore(settled Batch) (dropped bool, _ error) {
	replies, err := t.oldestReplies()
	if err != nil || len(replies) == 0 {
		return false, err
	}
	var isOlder bool
	row := t.tx.QueryRow("SELECT NOT EXISTS (SELECT 1 FROM letters WHERE posted < ? AND "+settled.where+")", replies[0].used)
	if err := row.Scan(&isOlder); err != nil || !isOlder {
		return false, err
	}
	t.warning = dropsReplies
	var freed int64
	for _, r := range replies {
		if _, err := t.tx.Exec("UPDATE lanes SET answer = '' WHERE lane = ?", r.lane); err != nil {
			return false, err
		}
		if freed += r.size; freed >= t.batchBytes() {
			break
		}
	}
	return true, nil
}

// OldestLanes returns the least recently used lanes, without their numbers and responses.
func (f *File) OldestLanes(count int) ([]Receipt, error) {
	rows, err := f.read.Query("SELECT lane, used FROM lanes ORDER BY used LIMIT ?", count)
	return collect(rows, err, func(r *Receipt) []any { return []any{&r.Lane, &r.Used} })
}

// ForgetLane deletes a lane that OldestLanes has returned, unless it has been used since.
func (t *Tx) ForgetLane(r Receipt) error {
	_, err := t.tx.Exec("DELETE FROM lanes WHERE lane = ? AND used = ?", r.Lane, r.Used)
	return err
}
