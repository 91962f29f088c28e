package logcmd

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// TestFold stops one of ten nodes. The 18 records about it must become one line.
func TestFold(t *testing.T) {
	s, err := sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const nodes = 10
	id := func(n int) zre.ID { return zre.ID{0xA0, 15: byte(n)} }
	begin := time.Date(2026, 3, 1, 12, 0, 0, 0, time.Local)
	var records []zrelog.Record
	each := func(after time.Duration, e zrelog.Event, peers ...int) {
		for n := 1; n <= nodes; n++ {
			for _, peer := range peers {
				if n == peer || e != zrelog.Enter && n == 4 {
					continue
				}
				at := begin.Add(after + time.Duration(n)*time.Millisecond).UnixNano()
				records = append(records, zrelog.Record{
					Time: at, Received: at, Node: id(n), Name: "node-" + string(rune('a'+n-1)), Run: 1, Level: zrelog.Info,
					Event: e, Peer: id(peer), Text: "node-" + string(rune('a'+peer-1)), Attrs: map[string]any{zrelog.AttrReason: "expired"},
				})
			}
		}
	}
	each(0, zrelog.Enter, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)
	each(time.Minute, zrelog.Silent, 4)
	each(80*time.Second, zrelog.Exit, 4)
	if err := s.Append(t.Context(), records); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		limit int
		first bool
		want  string
	}{
		{100, false, "-- 2026-03-01 --\n12:00:00 10 nodes connected\n12:01:00 node-d went missing  Seen by all 9\n"},
		{1, false, "-- 2026-03-01 --\n12:01:00 node-d went missing  Seen by all 9\n"},
		{1, true, "-- 2026-03-01 --\n12:00:00 10 nodes connected\n"},
	} {
		var out strings.Builder
		if err := foldLog(t.Context(), s, store.Filter{}, c.limit, c.first, &out); err != nil || out.String() != c.want {
			t.Errorf("limit %d, first %t: %q, %v; want %q", c.limit, c.first, out.String(), err, c.want)
		}
	}
}
