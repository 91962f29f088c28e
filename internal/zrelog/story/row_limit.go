package story

import (
	"cmp"
	"maps"
	"slices"
)

// maxRows is the number of rows that a Story keeps.
const maxRows = 5000

// OnDrop sets a function that receives each row that the Story removes to limit its memory. The row
// does not change afterwards. The function must not call the Story.
func (s *Story) OnDrop(dropped func(*Row)) { s.dropped = dropped }

// limitRows removes the rows that have been unchanged for the longest time, if there are too many. It
// takes them from the log lines or from the other rows, whichever are more, so that neither displaces
// the other.
func (s *Story) limitRows() {
	if len(s.rows) <= maxRows {
		return
	}
	var lines, others []*Row
	for _, r := range s.rows[:len(s.rows)-1] { // The caller is still filling the last one.
		if r.Kind == Line {
			lines = append(lines, r)
		} else {
			others = append(others, r)
		}
	}
	most := lines
	if len(others) > len(lines) {
		most = others
	}
	slices.SortStableFunc(most, func(a, b *Row) int { return cmp.Compare(a.Last, b.Last) })
	for _, r := range most[:maxRows/10] {
		r.isDropped = true
		if s.dropped != nil {
			s.dropped(new(*r)) // A node may still refer to r.
		}
	}
	s.rows = slices.DeleteFunc(s.rows, func(r *Row) bool { return r.isDropped })
	maps.DeleteFunc(s.open, func(_ rowKey, r *Row) bool { return r.isDropped })
	if s.visits != nil && s.visits.isDropped {
		s.visits = nil
	}
}
