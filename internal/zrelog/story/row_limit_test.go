package story

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestEveryRowIsKeptOrDroppedOnce(t *testing.T) {
	s := New()
	s.MarkFiltered()
	dropped := 0
	s.OnDrop(func(*Row) { dropped++ })
	s.Add(&Change{At: 1, Node: zre.ID{1}, Event: zrelog.Gap, Lost: 1})
	for i := range 2 * maxRows {
		s.Add(&Change{At: int64(i), Node: zre.ID{1}, Text: "repeated"})
		s.Add(&Change{At: int64(i), Node: zre.ID{1}, Text: string(rune('一' + i))})
	}
	rows := s.Rows()
	check.Equal(t, "the rows are limited", len(rows) <= maxRows, true)
	check.Equal(t, "kept and dropped rows", len(rows)+dropped, 2*maxRows+2)
	check.Equal(t, "the oldest event", rows[0].Kind, Lost)
	check.Equal(t, "repeats of the oldest line", rows[1].Lines, 2*maxRows)
}
