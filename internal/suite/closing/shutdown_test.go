//go:build long

package closing

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// isRegistered reports whether Shutdown would close the instance.
func (tr *trial) isRegistered() bool {
	return slices.ContainsFunc(hooks.LayersOf(tr.node).All(), func(l *hooks.Layer) bool {
		return strings.HasPrefix(l.Name, tr.layer)
	})
}

// shutDown closes the instance through its node.
func (tr *trial) shutDown(ctx context.Context) {
	if err := tr.node.Shutdown(ctx); err != nil {
		tr.Error(err)
	}
	tr.checkErrClosed()
}

// checkErrClosed checks that every method that can fail returns zyre.ErrClosed.
func (tr *trial) checkErrClosed() {
	for _, method := range tr.methods() {
		if canFail, err := tr.call(context.Background(), method); canFail && !errors.Is(err, zyre.ErrClosed) {
			tr.Errorf("%s returned %v, want ErrClosed", method, err)
		}
	}
}

func TestLayersCloseWithTheirMesh(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := check.Must(service.Of(zyretest.Start(t, zyre.Config{})))
	defer m.Node().Shutdown(t.Context())
	ctx := meshtest.Context(t)
	box := check.Must(letters.Open(m, filepath.Join(t.TempDir(), "box.db"), letters.Options{}))
	key := check.Must(box.Post(ctx, letters.Letter{Service: "print"}))
	l := check.Must(lease.Open(m, "job", lease.Options{Voters: []zyre.ID{{1}}}))
	waits := map[string]func() error{
		"Answer": func() error { _, err := box.Answer(ctx, key); return err },
		"Hold":   func() error { _, err := l.Hold(ctx); return err },
	}
	results := map[string]chan error{}
	start := func(name string, wait func() error) {
		result := make(chan error, 1)
		results[name] = result
		go func() { result <- wait() }()
	}
	for name, wait := range waits {
		start(name, wait)
	}
	sm := check.Must(shared.Open(ctx, m, "m", shared.Options{}))
	watching := make(chan struct{})
	start("Watch", func() (last error) {
		for change, err := range sm.Watch(ctx, "") {
			if last = err; change.Ready {
				close(watching)
			}
		}
		return last
	})
	<-watching

	check.Must(0, m.Close(ctx))
	start("Set", func() error { return sm.Set(ctx, "key", nil) })
	start("Post", func() error { _, err := box.Post(ctx, letters.Letter{Service: "print"}); return err })
	start("letters.Open", func() error {
		_, err := letters.Open(m, filepath.Join(t.TempDir(), "late.db"), letters.Options{})
		return err
	})
	start("lease.Open", func() error { _, err := lease.Open(m, "late", lease.Options{Voters: []zyre.ID{{1}}}); return err })
	for name, result := range results {
		if err := <-result; !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("%s returned %v, want ErrClosed", name, err)
		}
	}
}

// logLines is an io.Writer that passes each line to a channel.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func newLog() (logLines, *slog.Logger) {
	lines := make(logLines, 1000)
	return lines, slog.New(slog.NewTextHandler(lines, nil))
}

// await waits for a line that contains text.
func (l logLines) await(t *testing.T, text string) {
	t.Helper()
	for ctx := meshtest.Context(t); ; {
		select {
		case line := <-l:
			if strings.Contains(line, text) {
				return
			}
		case <-ctx.Done():
			t.Fatalf("no log line contains %q", text)
		}
	}
}

func TestLayersLogToTheirNode(t *testing.T) {
	t.Parallel()
	for want, provoke := range map[string]func(*testing.T, *service.Mesh){
		"map=m": func(t *testing.T, m *service.Mesh) {
			file := filepath.Join(t.TempDir(), "m.map")
			sm := check.Must(shared.Open(t.Context(), m, "m", shared.Options{File: file}))
			check.Must(0, errors.Join(sm.Set(t.Context(), "a", []byte("first")), sm.Set(t.Context(), "b", nil), sm.Close(t.Context())))
			damaged := strings.Replace(string(check.Must(os.ReadFile(file))), "first", "fault", 1)
			check.Must(0, os.WriteFile(file, []byte(damaged), 0o600))
			check.Must(shared.Open(t.Context(), m, "m", shared.Options{File: file}))
		},
		"lease=job": func(t *testing.T, m *service.Mesh) {
			go check.Must(lease.Open(m, "job", lease.Options{Voters: []zyre.ID{{1}}})).Hold(t.Context())
		},
		"cannot report to this collector": func(t *testing.T, m *service.Mesh) {
			zrelog.Attach(m.Node(), zrelog.Options{})
			zyretest.Start(t, zyre.Config{Headers: map[string]string{zrelog.Header: "not an endpoint"}}, m.Node())
		},
		"returned a nil *fs.PathError": func(t *testing.T, m *service.Mesh) {
			box := check.Must(letters.Open(m, filepath.Join(t.TempDir(), "box.db"), letters.Options{}))
			check.Must(0, box.Receive("print", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, (*os.PathError)(nil) }))
			check.Must(box.Post(t.Context(), letters.Letter{Service: "print"}))
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			lines, log := newLog()
			node := zyretest.Start(t, zyre.Config{Logger: log})
			defer node.Shutdown(context.Background())
			provoke(t, check.Must(service.Of(node)))
			lines.await(t, want)
		})
	}
}

func TestContentSurvivesItsCallbacks(t *testing.T) {
	t.Parallel()
	for name, opt := range map[string]content.Options{
		"Notify": {Notify: func(content.Event) { runtime.Goexit() }},
		"Accept": {Accept: func(zyre.Peer) bool { panic("broken") }},
		"Ask":    {Ask: func(context.Context, content.Event) bool { panic("broken") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines, log := newLog()
			receiver := zyretest.Start(t, zyre.Config{Logger: log})
			publisher := check.Must(content.Attach(zyretest.Start(t, zyre.Config{}, receiver), content.Options{}))
			meshtest.Close(t, publisher)
			opt.Inbox = t.TempDir()
			check.Must(content.Attach(receiver, opt))
			check.Must(0, publisher.Publish(writeFile(t), "a.txt"))
			lines.await(t, "callback="+name)
			check.Must(0, receiver.Shutdown(t.Context()))
			if _, err := os.Stat(filepath.Join(opt.Inbox, "a.txt")); name != "Notify" && err == nil {
				t.Error("the file was received although the callback did not allow it")
			}
		})
	}
}

func TestCollectorRetriesAfterItsSinkPanics(t *testing.T) {
	t.Parallel()
	lines, log := newLog()
	calls := 0
	c := check.Must(collector.Start(t.Context(), collector.Config{
		Node: zyre.Config{Interface: "lo", BeaconPort: -1, Logger: log},
		Sink: sink(func() {
			if calls++; calls == 1 {
				panic("broken")
			}
		}),
	}))
	c.Reporter().Log(zrelog.Info, "text", nil)
	lines.await(t, "panicked: broken")
	check.Must(0, c.Node().Shutdown(t.Context()))
	if s := c.Stats(); s.Failures != 1 || s.Stored != s.Received {
		t.Errorf("the collector ended with %+v", s)
	}
}
