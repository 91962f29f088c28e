package page

import (
	"math"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestHugeLostCountsDoNotOverflowTheSeries(t *testing.T) {
	s := serve(t, Options{})
	for _, lost := range []any{int64(math.MaxInt64), 1e300, int64(-5)} {
		s.add(time.Second, 1, zrelog.Record{Event: zrelog.Exit, Peer: id(2), Attrs: map[string]any{zrelog.AttrLost: lost}})
	}
	c := ask[timeline](s, "/api/v1/series?steps=1&from="+formatMilli(now.Add(-time.Minute))+"&to="+formatMilli(now))
	if c.Lost[0] != 2*math.MaxInt32 {
		t.Errorf("lost %v, want twice the limit", c.Lost)
	}
}
