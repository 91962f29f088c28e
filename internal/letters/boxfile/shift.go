package boxfile

import (
	"encoding/json"
	"slices"
)

// A shift is a clock jump that the letters from First to Last do not reflect yet. Their real posting time
// is the stored one plus By, but at most Cap. The setting "shifts" lists the shifts for adjacent ranges
// of letters. Readers apply it, so the box is correct however far ApplyShift has got.
type shift struct{ First, Last, By, Cap int64 }

const (
	selectShifts = "(SELECT value FROM settings WHERE name = 'shifts')"
	// toCap is a value of By that moves any posting time to Cap.
	toCap = 1 << 60
)

type shifts []shift

func (s *shifts) Scan(value any) error {
	if text, ok := value.(string); ok {
		return json.Unmarshal([]byte(text), s)
	}
	return nil
}

// shiftColumn scans selectShifts, and corrects the times that earlier columns have set.
type shiftColumn struct{ seq, posted, expires *int64 }

func (c shiftColumn) Scan(value any) error {
	var all shifts
	err := all.Scan(value)
	for _, s := range all {
		if s.First <= *c.seq && *c.seq <= s.Last {
			step := min(s.By, s.Cap-*c.posted)
			*c.posted += step
			*c.expires += step
		}
	}
	return err
}

// span returns the range of letters that the shifts cover, which may be empty.
func (s shifts) span() (first, last int64) {
	if len(s) == 0 {
		return 1, 0
	}
	return s[0].First, s[len(s)-1].Last
}

func (t *Tx) shifts() (all shifts, err error) {
	err = t.tx.QueryRow("SELECT " + selectShifts).Scan(&all)
	return all, err
}

func (t *Tx) putShifts(all shifts) error {
	all = slices.DeleteFunc(all, func(s shift) bool { return s.First > s.Last })
	if len(all) == 0 {
		_, err := t.tx.Exec("DELETE FROM settings WHERE name = 'shifts'")
		return err
	}
	text, err := json.Marshal(all)
	if err == nil {
		_, err = t.tx.Exec("INSERT OR REPLACE INTO settings VALUES ('shifts', ?)", string(text))
	}
	return err
}

// Shift adds jump to the times of the letters up to sequence number known, without moving a posting
// time past wall. Later letters are treated as posted at wall. It returns the highest sequence number.
// It only records the jump, and leaves the rows to ApplyShift.
func (t *Tx) Shift(wall, jump, known int64) (highest int64, err error) {
	if err := t.makeRoomForDelivery(0); err != nil {
		return 0, err
	}
	if err := t.tx.QueryRow("SELECT " + newest).Scan(&highest); err != nil {
		return 0, err
	}
	earlier, err := t.shifts()
	if err != nil {
		return 0, err
	}
	first, last := earlier.span()
	known = max(known, last)
	all := shifts{{1, first - 1, jump, wall}}
	for _, s := range earlier {
		all = append(all, shift{s.First, s.Last, s.By + jump, min(s.Cap+jump, wall)})
	}
	return highest, t.putShifts(append(all, shift{last + 1, known, jump, wall}, shift{known + 1, highest, toCap, wall}))
}

// ApplyShift is the step that writes recorded clock jumps into the rows.
func (t *Tx) ApplyShift(*Sweep, int64) (Batch, error) {
	all, err := t.shifts()
	if err != nil || len(all) == 0 {
		return Batch{}, err
	}
	s := &all[0]
	b, err := t.batch(bodyBytes, "seq BETWEEN ? AND ? ORDER BY seq", s.First, s.Last)
	if err != nil {
		return b, err
	}
	if b.Rows == 0 {
		return Batch{More: true}, t.putShifts(all[1:])
	}
	if b, err = t.redate(b, s.By, s.Cap); err != nil || b.Rows == 0 {
		return b, err
	}
	s.First = b.Last + 1
	return b, t.putShifts(all)
}
