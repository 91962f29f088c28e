package zrelog

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

// connected returns a node whose reporter has sent its first records to a store.
func connected(t testing.TB) (*zyre.Node, *Reporter, *sub) {
	t.Helper()
	cfg := mesh(t)
	s := listen(t, "\xaa\xa2\x02", logack.Request)
	start(t, collects(cfg, s.endpoint()), "collector")
	n := start(t, cfg, "node")
	r := attach(t, n, Options{Status: -1})
	s.until(t, "ENTER", func(r *Record) bool { return r.Event == Enter })
	return n, r, s
}

func TestAnErrorIsSentBeforeHandleReturns(t *testing.T) {
	t.Parallel()
	n, r, s := connected(t)
	log := slog.New(r.Handler(nil))
	logAndCheck := func(text string) {
		for range 2 * maxBurst {
			log.Info("before")
		}
		log.Error(text)
		check.Equal(t, "records left behind "+text, r.Stats().Behind, 0)
	}
	logAndCheck("outside")
	s.text(t, "outside")
	stop := n.Observe(zyre.Observer{Event: func(*zyre.Event) { logAndCheck("in a callback") }, Present: true})
	stop()
	s.text(t, "in a callback")
}

func TestAThirdPartyCollectorGetsTimeToSubscribe(t *testing.T) {
	s := &collectorConn{subscribedAt: time.Now().Add(time.Hour)}
	check.Equal(t, "at first", s.hasAllSubscriptions(), false)
	s.isStore.Store(true)
	check.Equal(t, "a store", s.hasAllSubscriptions(), true)
	s = &collectorConn{subscribedAt: time.Now().Add(-batchDelay)}
	check.Equal(t, "later", s.hasAllSubscriptions(), true)
}

// discard is a collector's connection that reads everything.
type discard struct{}

func (discard) Receive(*link.Conn, *link.Batch) {}
func (discard) Wrote(*link.Conn, int, int)      {}
func (discard) Closed(*link.Conn, error)        {}

// BenchmarkConnectedLine measures a flood of lines of slog to a collector that keeps up.
func BenchmarkConnectedLine(b *testing.B) {
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelError} {
		b.Run(fmt.Sprint(level), func(b *testing.B) {
			l := check.Must(link.Listen(b.Context(), "127.0.0.1:0", link.Config{Socket: link.Sub}, func(c *link.Conn) {
				c.Subscribe([]byte("\xaa\xa2\x02"))
				c.Start(discard{})
			}))
			defer l.Close()
			cfg := mesh(b)
			start(b, collects(cfg, "tcp://"+l.Addr().String()), "collector")
			r := attach(b, start(b, cfg, "node"), Options{})
			check.Eventually(b, "a connection", func() bool { return r.Stats().Sent > 0 })
			log := slog.New(r.Handler(nil))
			for b.Loop() {
				log.Log(context.Background(), level, "a line of a usual length", "count", 7, "name", "value")
			}
		})
	}
}
