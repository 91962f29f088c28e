//go:build long

package closing

import (
	"context"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/page"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func openReporter(t *testing.T, _ func()) instance {
	node := zyretest.Start(t, zyre.Config{})
	r := zrelog.Attach(node, zrelog.Options{})
	return instance{value: r, node: node, layer: "log reporter", args: map[string]func() []any{
		"Log":    fixed(zrelog.Info, "text"),
		"Switch": fixed(true),
	}}
}

// sink calls a function for each batch of records.
type sink func()

func (s sink) Append(context.Context, []zrelog.Record) error {
	s()
	return nil
}

func (sink) SpoolDelayed([]zrelog.Record) error { return nil }

func openCollector(t *testing.T, hook func()) instance {
	c := check.Must(collector.Start(t.Context(), collector.Config{
		Node: zyre.Config{Interface: "lo", BeaconPort: -1}, Sink: sink(hook),
	}))
	return instance{value: c, node: c.Node(), layer: "log collector", provoke: func() { c.Reporter().Log(zrelog.Info, "text", nil) }}
}

func newLogStore(t *testing.T) *sqlite.Store {
	return check.Must(sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "log.db"), sqlite.Options{}))
}

func record() []zrelog.Record {
	return []zrelog.Record{{Node: zyre.ID{1}, Time: time.Now().UnixMicro(), Level: zrelog.Info}}
}

func openLogStore(t *testing.T, _ func()) instance {
	return instance{value: newLogStore(t), args: map[string]func() []any{
		"Append":   fixed(record()),
		"Counts":   fixed(time.Now(), time.Now().Add(time.Hour), 10),
		"Snapshot": fixed(time.Now()),
		"Prune":    fixed(store.Retention{Before: time.Now()}),
	}}
}

func openPage(t *testing.T, _ func()) instance {
	s := newLogStore(t)
	t.Cleanup(func() { s.Close() })
	return instance{value: page.New(page.Options{Store: s}), args: map[string]func() []any{
		"Stored": fixed(record()),
		"ServeHTTP": func() []any {
			return []any{httptest.NewRecorder(), httptest.NewRequest("GET", "http://127.0.0.1/api/entries", nil)}
		},
	}}
}
