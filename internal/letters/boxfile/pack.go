package boxfile

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

// A letter that was delivered at the first attempt and has no response differs from its neighbors in the lane
// only by a few numbers. Such letters are packed into the otherwise unused body of a later one, their carrier.
// Their times are relative to the carrier's, which was also the last to be settled. Whatever redates or
// forgets that row therefore does the same to them, even in a release that cannot unpack them.
//
// A pack stays within one span and one block. These two sizes are part of the stored format.
const (
	packSpan  = 4096 // sequence numbers; lets List restore the order
	packBlock = 512  // numbers in a lane; lets Status find the carrier

	// packEvery is the number of deliveries after which letters are packed again.
	packEvery = 1024
)

const (
	laneOfKey   = "substr(key, 1, instr(key, '-'))"
	numberOfKey = "CAST(substr(key, instr(key, '-') + 1) AS INTEGER)"
	// selectPackable lists the letters of each pack. They are from one day, so that none is kept much too long.
	selectPackable = "SELECT group_concat(seq, ',' ORDER BY seq) FROM letters LEFT JOIN letters_notes USING (seq)" +
		" WHERE seq BETWEEN ? AND ? AND state = 'done' AND coalesce(length(answer), 0) = 0" +
		" AND coalesce(failures = 0 AND error = '', true) AND instr(key, '-') AND key = " + laneOfKey + " || " + numberOfKey +
		" GROUP BY chain, " + laneOfKey + ", " + numberOfKey + " / ?, posted / 86400000 HAVING count(*) > 1"
	selectCarriers = selectStatus + "key IN (WITH RECURSIVE later(n) AS" +
		" (SELECT ?2 UNION ALL SELECT n + 1 FROM later WHERE n < ?3) SELECT ?1 || '-' || n FROM later)" +
		" AND state = 'done' AND body IS NOT NULL"
)

// packing records which letters may have become packable. Its zero value means all of them.
type packing struct {
	upTo       int64          // later letters have not been examined
	spans      map[int64]bool // the spans with a delivery since then, by their first sequence number
	deliveries int
	isCurrent  bool // the last run has succeeded
}

// NoteDelivered records that a delivery has been committed, and reports whether Compact is due.
func (f *File) NoteDelivered(seq int64) (isDue bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p := &f.packing
	if p.spans == nil {
		p.spans = map[int64]bool{}
	}
	p.spans[seq-seq%packSpan] = true
	p.deliveries++
	return p.deliveries >= packEvery
}

// Compact packs delivered letters, and returns unused space to the file system, if either is worth the writes.
// The box can be used meanwhile, and is correct wherever Compact is interrupted. Calls must not overlap.
func (f *File) Compact(ctx context.Context) error {
	if err := f.pack(ctx); err != nil {
		return err
	}
	return f.shrink(ctx)
}

// pack leaves the latest keptOutcomes letters alone. It starts with the newest of the others, so that a
// program that runs only briefly does not keep examining the same old ones.
func (f *File) pack(ctx context.Context) error {
	f.mu.Lock()
	due := f.packing
	if due.isCurrent && due.deliveries < packEvery {
		f.mu.Unlock()
		return nil
	}
	f.packing = packing{}
	f.mu.Unlock()
	var oldest, last int64
	if err := f.read.QueryRow("SELECT (SELECT coalesce(min(seq), 0) FROM letters), "+newest).Scan(&oldest, &last); err != nil {
		return err
	}
	last -= keptOutcomes
	for first := last - last%packSpan; last > 0 && first+packSpan > oldest; first -= packSpan {
		if due.spans[first] || first+packSpan > due.upTo {
			if err := f.packBetween(ctx, first, min(first+packSpan-1, last)); err != nil {
				return err
			}
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.packing.upTo = last
	f.packing.isCurrent = true
	return nil
}

// packBetween packs the letters in a part of one span.
func (f *File) packBetween(ctx context.Context, first, last int64) error {
	rows, err := f.read.Query(selectPackable, first, last, packBlock)
	lists, err := collect(rows, err, func(list *string) []any { return []any{list} })
	for len(lists) > 0 && err == nil {
		var rest []string
		err = f.Commit(ctx, func(t *Tx) (err error) {
			rest, err = t.packBatch(lists)
			return err
		})
		lists = rest
	}
	return cmp.Or(err, ctx.Err())
}

// packOldest packs a batch near the oldest settled letter, and reports whether there was one. Call Load first.
func (t *Tx) packOldest() (hasPacked bool, _ error) {
	oldest, err := t.oldestSettled()
	if err != nil {
		return false, err
	}
	rows, err := t.tx.Query(selectPackable, oldest, min(oldest|(packSpan-1), t.tally.upTo-keptOutcomes), packBlock)
	lists, err := collect(rows, err, func(list *string) []any { return []any{list} })
	if err == nil {
		_, err = t.packBatch(lists)
	}
	return len(lists) > 0, err
}

// packBatch packs as many of the listed letters as fit in a transaction, and returns the remaining lists.
func (t *Tx) packBatch(lists []string) (rest []string, _ error) {
	for room := max(int(t.batchRows()), 2); room > 1 && len(lists) > 0; lists = lists[1:] {
		seqs := strings.Split(lists[0], ",")
		count := min(len(seqs), room)
		if err := t.packInOne(seqs[:count]); err != nil {
			return nil, err
		}
		if count < len(seqs) { // The carrier joins the rest.
			return append([]string{strings.Join(seqs[count-1:], ",")}, lists[1:]...), nil
		}
		room -= count
	}
	return lists, nil
}

// packInOne makes the last of some letters the carrier of the others, unless they have been forgotten.
func (t *Tx) packInOne(seqs []string) error {
	where := "seq IN (" + strings.Join(seqs, ",") + ")"
	rows, err := t.tx.Query(selectStatus + where)
	all, err := collect(rows, err, (*Status).columns)
	if err != nil || len(all) < 2 {
		return err
	}
	all = unpackAll(all)
	carrier := all[len(all)-1].Seq
	if err := t.delete(Batch{where: fmt.Sprint(where, " AND seq < ", carrier)}); err != nil {
		return err
	}
	_, err = t.tx.Exec("UPDATE letters SET body = ? WHERE seq = ?", encodePack(all), carrier)
	return err
}

// A packEntry describes a letter: how much its sequence number, its number in the lane and its posting time
// are below those of the next one, then its lifetime and its size.
type packEntry [5]int64

// encodePack encodes all letters but the last, newest first. Each has a byte with a bit for every field that
// differs from the previous entry, followed by those differences as varints.
func encodePack(all []Status) (data []byte) {
	var previous packEntry
	for i := len(all) - 2; i >= 0; i-- {
		s := &all[i]
		next := &all[i+1]
		_, number := splitKey(s.Key)
		_, nextNumber := splitKey(next.Key)
		entry := packEntry{next.Seq - s.Seq, nextNumber - number, next.Posted - s.Posted, s.Expires - s.Posted, int64(s.Size)}
		mask := len(data)
		data = append(data, 0)
		for field := range entry {
			if entry[field] != previous[field] {
				data[mask] |= 1 << field
				data = binary.AppendVarint(data, entry[field]-previous[field])
			}
		}
		previous = entry
	}
	return data
}

// appendPacked appends the letters that s carries, up to the first damaged entry.
func appendPacked(all []Status, s Status) []Status {
	data := s.packed
	s.packed = nil
	lane, number := splitKey(s.Key)
	var entry packEntry
	for count := 1; len(data) > 0 && count < packBlock; count++ {
		mask := data[0]
		data = data[1:]
		for field := range entry {
			if mask&(1<<field) == 0 {
				continue
			}
			difference, size := binary.Varint(data)
			if size <= 0 {
				return all
			}
			entry[field] += difference
			data = data[size:]
		}
		if entry[0] <= 0 || entry[1] <= 0 {
			return all
		}
		s.Seq -= entry[0]
		number -= entry[1]
		s.Key = lane + "-" + strconv.FormatInt(number, 10)
		s.Posted -= entry[2]
		s.Expires = s.Posted + entry[3]
		s.Size = int(entry[4])
		all = append(all, s)
	}
	return all
}

// unpackAll returns the letters of some rows and those that they carry, oldest first.
func unpackAll(rows []Status) []Status {
	all := rows
	for _, row := range rows {
		all = appendPacked(all, row)
	}
	order.Sort(all, func(a, b Status) int { return cmp.Compare(a.Seq, b.Seq) })
	return all
}

// findPacked returns a letter that has no row of its own, or ErrUnknown.
func (f *File) findPacked(key string) (Status, error) {
	lane, number := splitKey(key)
	rows, err := f.read.Query(selectCarriers, lane, number, number|(packBlock-1))
	carriers, err := collect(rows, err, (*Status).columns)
	for _, carrier := range carriers {
		for _, s := range appendPacked(nil, carrier) {
			if s.Key == key {
				return s, err
			}
		}
	}
	return Status{}, cmp.Or(err, ErrUnknown)
}

// splitKey returns the lane and the number of a key. The number is zero if it is malformed.
func splitKey(key string) (lane string, number int64) {
	lane, digits, _ := strings.Cut(key, "-")
	number, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return lane, 0
	}
	return lane, number
}
