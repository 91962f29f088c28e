package logcmd

import (
	"context"
	"fmt"
	"io"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zyre"
)

// onePage is a log that costs nothing to read.
type onePage struct {
	store.Store
	entries []store.Entry
}

func (s onePage) Query(context.Context, store.Filter) (store.Page, error) {
	return store.Page{Entries: s.entries}, nil
}

// BenchmarkPrinting measures the work per record outside the store. Half of the lines have attributes.
func BenchmarkPrinting(b *testing.B) {
	s := onePage{entries: make([]store.Entry, 50_000)}
	for i := range s.entries {
		at := 1_772_366_400_123_456_789 + int64(i)*50e6
		r := &s.entries[i].Record
		*r = zrelog.Record{Time: at, Received: at + 1e6, Node: zyre.ID{byte(i%20 + 1)}, Name: fmt.Sprint("node-", i%20), Run: 1, Seq: uint64(i + 1), Level: zrelog.Info}
		r.Text = fmt.Sprintf("dfs.DataNode$PacketResponder: Received block blk_%d of size %d from /10.250.%d.%d, and it is stored", i*7919, i*31, i%256, i%199)
		if i%2 == 0 {
			r.Attrs = map[string]any{"status": int64(200), "path": "/orders", "ms": 1.5}
		}
	}
	for name, work := range map[string]func() error{
		"json": func() error { return (&recordForm{json: true}).printer(io.Discard).page(s.entries) },
		"csv":  func() error { return (&recordForm{csv: true}).printer(io.Discard).page(s.entries) },
		"text": func() error { return (&recordForm{}).printer(io.Discard).page(s.entries) },
		"fold": func() error {
			_, err := foldLog(b.Context(), s, store.Filter{}, 100, false, io.Discard)
			return err
		},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				check.NoError(b, work())
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(s.entries)), "ns/record")
		})
	}
}
