//go:build long

package closing

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The tests in this file replace slog.Default, so they do not run in parallel.

func setDefault(t *testing.T, logger *slog.Logger) {
	before, flags, writer := slog.Default(), log.Flags(), log.Writer()
	t.Cleanup(func() {
		slog.SetDefault(before)
		log.SetFlags(flags) // slog.SetDefault changes package log too
		log.SetOutput(writer)
	})
	slog.SetDefault(logger)
}

// failingSource is a store that cannot be read.
type failingSource struct{ filemq.Source }

func (failingSource) Snapshot(context.Context) (filemq.State, error) {
	return filemq.State{}, errors.New("broken")
}

// callPanickingHandler calls a handler of node that panics.
func callPanickingHandler(t *testing.T, node *zyre.Node, times int) {
	m := meshtest.Attach(t, node)
	check.Must(m.Serve("valve", func(context.Context, *service.Request) ([]byte, error) { panic("broken") }))
	for range times {
		if _, err := m.Call(t.Context(), "valve", nil); err == nil {
			t.Fatal("the call succeeded")
		}
	}
}

// warnings has a way to cause a warning for each package that accepts a logger. It calls wait while the
// warning is due. Layers that use their node's logger are in TestLayersLogToTheirNode.
var warnings = map[string]func(t *testing.T, logger *slog.Logger, wait func()){
	"a service handler panicked": func(t *testing.T, logger *slog.Logger, wait func()) {
		callPanickingHandler(t, zyretest.Start(t, zyre.Config{Logger: logger}), 1)
		wait()
	},
	"content callback failed": func(t *testing.T, logger *slog.Logger, wait func()) {
		receiver := zyretest.Start(t, zyre.Config{Logger: logger})
		asked := make(chan struct{}, 100)
		meshtest.Close(t, check.Must(content.Attach(receiver, content.Options{Inbox: t.TempDir(), Accept: func(zyre.Peer) bool {
			asked <- struct{}{}
			panic("broken")
		}})))
		publisher := check.Must(content.Attach(zyretest.Start(t, zyre.Config{Logger: logger}, receiver), content.Options{}))
		meshtest.Close(t, publisher)
		check.Must(0, publisher.Publish(writeFile(t), "a.txt"))
		<-asked
		wait()
	},
	"no interface for beacons": func(t *testing.T, logger *slog.Logger, wait func()) {
		b := check.Must(beacon.Open(beacon.Config{Interface: "missing0", Port: -1, Logger: logger}, nopHandler{}))
		defer b.Close()
		wait()
	},
	"store cannot be read": func(t *testing.T, logger *slog.Logger, wait func()) {
		mounts := []filemq.Mount{{Path: "/", Source: failingSource{}}}
		meshtest.Close(t, check.Must(filemq.Serve(t.Context(), filemq.ServerConfig{Listen: "127.0.0.1:0", Mounts: mounts, Logger: logger})))
		wait()
	},
	"removed the damaged end of the journal": func(t *testing.T, logger *slog.Logger, wait func()) {
		cfg := dirstore.Config{Dir: filepath.Dir(writeFile(t)), Logger: logger}
		check.Must(0, check.Must(dirstore.Open(cfg)).Close())
		journal := check.Must(filepath.Glob(filepath.Join(cfg.Dir, ".*", "journal*")))[0]
		check.Must(0, os.WriteFile(journal, append(check.Must(os.ReadFile(journal)), "torn"...), 0o600))
		check.Must(0, check.Must(dirstore.Open(cfg)).Close())
		wait()
	},
	"cannot store log records": func(t *testing.T, logger *slog.Logger, wait func()) {
		c := check.Must(collector.Start(t.Context(), collector.Config{
			Node: zyre.Config{Interface: "lo", BeaconPort: -1, Logger: logger}, Sink: sink(func() { panic("broken") }),
		}))
		c.Reporter().Log(zrelog.Info, "text", nil)
		check.Eventually(t, "the sink fails", func() bool { return c.Stats().Failures > 0 })
		wait()
		_ = c.Close(within(t, 0)) // The records cannot be stored.
	},
	"the log was moved": func(t *testing.T, logger *slog.Logger, wait func()) {
		path := filepath.Join(t.TempDir(), "log.db")
		check.Must(0, os.WriteFile(path+"-wal", []byte("records"), 0o600))
		check.Must(0, check.Must(sqlite.Open(t.Context(), path, sqlite.Options{Logger: logger})).Close())
		wait()
	},
}

func TestWarningsGoToTheDefaultLoggerUnlessDiscarded(t *testing.T) {
	for want, provoke := range warnings {
		lines, logger := newLog()
		setDefault(t, logger)
		t.Run(want+"/discarded", func(t *testing.T) { provoke(t, slog.New(slog.DiscardHandler), func() {}) })
		if len(lines) > 0 {
			t.Errorf("logged despite slog.DiscardHandler: %s", <-lines)
		}
		t.Run(want+"/nil", func(t *testing.T) { provoke(t, nil, func() { lines.await(t, "zyre: "+want) }) })
		for len(lines) > 0 {
			if line := <-lines; strings.Contains(line, "level=INFO") {
				t.Errorf("logged below level WARN: %s", line)
			}
		}
	}
}

func TestHealthyLayersLogNothingByDefault(t *testing.T) {
	lines, logger := newLog()
	setDefault(t, logger)
	for _, s := range subjects {
		if s.isLayer {
			t.Run(s.name, func(t *testing.T) {
				in := s.open(t, func() {})
				if in.provoke != nil && s.name != "shared.Map" { // That one watches until the map is closed.
					in.provoke()
				}
				check.NoError(t, in.node.Shutdown(context.Background()))
			})
		}
	}
	if len(lines) > 0 {
		t.Errorf("logged: %s", <-lines)
	}
}

func TestTheDefaultLoggerMayReportThroughTheSameNode(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	panics := make(chan string, 1000)
	r := zrelog.Attach(node, zrelog.Options{Tap: func(r *zrelog.Record) {
		if r.Event == zrelog.Text {
			panics <- r.Text
		}
	}})
	setDefault(t, slog.New(r.Handler(nil)))
	callPanickingHandler(t, node, 100)
	for range 10 {
		check.Equal(t, "the record", <-panics, "zyre: a service handler panicked")
	}
	check.NoError(t, node.Shutdown(context.Background()))
	check.Equal(t, "records beyond the rate limit", len(panics), 0)
}

// echoHandler causes another warning for each one that it handles.
type echoHandler struct {
	slog.Handler
	node *zyre.Node
}

func (h echoHandler) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h echoHandler) Handle(ctx context.Context, r slog.Record) error {
	h.node.Peers() // takes the node's lock
	h.node.Logger().Warn("again")
	return h.Handler.Handle(ctx, r)
}

func TestTheDefaultLoggerCannotCauseALoop(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	lines, logger := newLog()
	setDefault(t, slog.New(echoHandler{logger.Handler(), node}))
	inCallback(t, node, func() { node.Logger().Warn("again") })
	for range 10 {
		lines.await(t, "again")
	}
	check.NoError(t, node.Close(context.Background()))
	check.Equal(t, "further lines", len(lines), 0)
}
