package story

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestALineHasItsRowAtItsFilingTime(t *testing.T) {
	const hour, now = int64(time.Hour), int64(1_800_000_000e9)
	for name, tt := range map[string]struct {
		line zrelog.Record
		want int64
	}{
		"from before its run": {zrelog.Record{Time: now - 50*hour, Run: now, Replayed: true, Filing: zrelog.FileByTime}, now - 50*hour},
		"from a long run":     {zrelog.Record{Time: now - 50*hour, Run: now - 60*hour, Filing: zrelog.FileByTime}, now - 50*hour},
		"from a wrong clock":  {zrelog.Record{Time: now - 50*hour, Run: now, Replayed: true}, now},
		"older than the log":  {zrelog.Record{Time: now - hour, Run: now, Replayed: true, Filing: zrelog.FileByArrival}, now},
	} {
		s := New()
		s.Advance(now)
		tt.line.Node = zre.ID{1}
		tt.line.Received = now
		c, _ := ChangeOf(&tt.line)
		s.Add(&c)
		var times []int64
		for _, row := range s.Rows() {
			times = append(times, row.At)
		}
		check.Equal(t, name, times, []int64{tt.want})
	}
}
