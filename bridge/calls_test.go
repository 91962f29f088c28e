package bridge_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// office is a mesh with one bridge, and a member that has services.
type office struct {
	*service.Mesh
	bridge *bridge.Bridge
	node   *zyre.Node // of the bridge

	mu  sync.Mutex
	log bytes.Buffer
}

func (o *office) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.Write(line)
}

func (o *office) awaitLog(t *testing.T, text string) {
	t.Helper()
	zyretest.Wait(t, func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		return strings.Contains(o.log.String(), text)
	}, "the log lacks %q", text)
}

// startOffice starts an office, which offers the service "print" if it has a handler.
func startOffice(t *testing.T, cfg bridge.Config, h service.Handler) *office {
	t.Helper()
	o := &office{Mesh: meshtest.Attach(t, zyretest.Start(t, zyre.Config{Discard: true}))}
	if h != nil {
		check.Must(o.Serve("print", h))
		cfg.Export = []string{"print"}
	} else {
		cfg.Import = []string{"print"}
	}
	cfg.Logger = slog.New(slog.NewTextHandler(o, nil))
	o.node = zyretest.Start(t, zyre.Config{}, o.Node())
	o.bridge = check.Must(bridge.Connect(t.Context(), o.node, cfg))
	t.Cleanup(func() { _ = o.bridge.Close(t.Context()) })
	return o
}

// startOffices starts one office that exports "print", and one that imports it.
func startOffices(t *testing.T, hub *server.Server, h service.Handler) (exporter, importer *office) {
	t.Helper()
	exporter = startOffice(t, bridge.Config{URL: hub.ClientURL(), Site: "a"}, h)
	importer = startOffice(t, bridge.Config{URL: hub.ClientURL(), Site: "b"}, nil)
	zyretest.Wait(t, func() bool { return len(importer.Instances("print")) > 0 }, "the service is not imported")
	return exporter, importer
}

func says(text string) service.Handler {
	return func(context.Context, *service.Request) ([]byte, error) { return []byte(text), nil }
}

// codeOf returns the code of a failure, or 0.
func codeOf(err error) int {
	if failure, ok := errors.AsType[*service.Failure](err); ok {
		return failure.Code
	}
	return 0
}

func TestClustersKeepServicesApart(t *testing.T) {
	long.Only(t)
	t.Parallel()
	url := startServer(t, 0).ClientURL()
	startOffice(t, bridge.Config{URL: url, Cluster: "production", Site: "a"}, says("production"))
	staging := startOffice(t, bridge.Config{URL: url, Cluster: "staging", Site: "b"}, nil)
	staging.awaitLog(t, "only other clusters export it")
	ctx := meshtest.Context(t)
	if answer, err := staging.Call(ctx, "print", nil, service.NoWait()); !errors.Is(err, service.ErrNoInstance) {
		t.Fatalf("got %q, %v, want no instance", answer, err)
	}
	startOffice(t, bridge.Config{URL: url, Cluster: "staging", Site: "a"}, says("staging"))
	for range 20 {
		if answer, err := staging.Call(ctx, "print", nil); string(answer) != "staging" {
			t.Fatalf("got %q, %v", answer, err)
		}
	}
}

// Two sites export a service, and two import it. Each key runs once, whichever site repeats it.
func TestIdempotencyKeysWorkAcrossSites(t *testing.T) {
	t.Parallel()
	url := startServer(t, 0).ClientURL()
	var runs atomic.Int32
	for _, site := range []string{"a", "b"} {
		startOffice(t, bridge.Config{URL: url, Site: site}, func(_ context.Context, r *service.Request) ([]byte, error) {
			if r.Key != "" {
				runs.Add(1)
			}
			return []byte(site), nil
		})
	}
	const keys = 20
	ctx := meshtest.Context(t)
	for _, site := range []string{"c", "d"} {
		caller := startOffice(t, bridge.Config{URL: url, Site: site}, nil)
		answers := map[string]bool{}
		for len(answers) < 2 {
			answers[string(check.Must(caller.Call(ctx, "print", nil)))] = true
		}
		for i := range keys {
			check.Must(caller.Call(ctx, "print", nil, service.Key(fmt.Sprintf("%016d", i))))
		}
	}
	if runs.Load() != keys {
		t.Errorf("%d keys have run %d times", keys, runs.Load())
	}
}

func TestAKeyDoesNotStayWithAStandbyAtAnotherSite(t *testing.T) {
	t.Parallel()
	var declined, runs atomic.Int32
	exporter, importer := startOffices(t, startServer(t, 0), func(context.Context, *service.Request) ([]byte, error) {
		declined.Add(1)
		return nil, service.ErrBusy
	})
	holder := meshtest.Attach(t, zyretest.Start(t, zyre.Config{Discard: true}, exporter.node))
	check.Must(holder.Serve("print", func(context.Context, *service.Request) ([]byte, error) {
		runs.Add(1)
		return nil, nil
	}))
	ctx := meshtest.Context(t)
	check.Must(importer.Call(ctx, "print", nil)) // The bridge knows the holder now.
	declined.Store(0)
	runs.Store(0)
	for i := 0; declined.Load() < 3; i++ {
		for range 2 {
			check.Must(importer.Call(ctx, "print", nil, service.Key(fmt.Sprintf("%016d", i)), service.NoWait()))
		}
		check.Equal(t, "runs", int(runs.Load()), i+1)
	}
}

// cable is a dialer whose connection can be cut permanently.
type cable struct {
	mu   sync.Mutex
	conn net.Conn
}

func (c *cable) Dial(network, address string) (conn net.Conn, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		return nil, errors.New("the cable is pulled")
	}
	c.conn, err = net.Dial(network, address)
	return c.conn, err
}

func (c *cable) pull() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conn.Close()
}

// A bridge exits, or silently loses its link, during a call that has no deadline.
func TestADeadBridgeEndsItsCalls(t *testing.T) {
	t.Parallel()
	for _, dead := range []string{"exporter", "importer", "link of the exporter", "link of the importer"} {
		t.Run(dead, func(t *testing.T) {
			if dead != "exporter" && dead != "importer" {
				long.Only(t) // a dead link is noticed after a timeout
			}
			t.Parallel()
			var runs atomic.Int32
			var canceled atomic.Bool
			url := startServer(t, 0).ClientURL()
			var a, b cable
			importer := startOffice(t, bridge.Config{URL: url, Site: "b", Options: []nats.Option{nats.SetCustomDialer(&b)}}, nil)
			cfg := bridge.Config{URL: url, Site: "a", Options: []nats.Option{nats.SetCustomDialer(&a)}}
			exporter := startOffice(t, cfg, func(ctx context.Context, _ *service.Request) ([]byte, error) {
				runs.Add(1)
				<-ctx.Done()
				canceled.Store(true)
				return nil, ctx.Err()
			})
			result := make(chan error)
			go func() {
				_, err := importer.Call(t.Context(), "print", nil)
				result <- err
			}()
			zyretest.Wait(t, func() bool { return runs.Load() > 0 }, "the call does not begin")
			switch dead {
			case "exporter":
				_ = exporter.bridge.Close(endedContext())
			case "importer":
				_ = importer.bridge.Close(endedContext())
			case "link of the exporter":
				a.pull()
				defer exporter.bridge.Close(endedContext())
			case "link of the importer":
				b.pull()
			}
			if err := <-result; codeOf(err) != 502 || runs.Load() != 1 {
				t.Errorf("got %v after %d runs, want a doubt after one", err, runs.Load())
			}
			if dead != "link of the exporter" { // There the handler continues, because the link may return.
				zyretest.Wait(t, canceled.Load, "the handler still runs")
			}
		})
	}
}

// Callers that do not read their answers leave room for a large answer to another one.
func TestStuckCallersDoNotBlockOthers(t *testing.T) {
	long.Only(t)
	hub := startServer(t, 0)
	_, stuck := startOffices(t, hub, func(ctx context.Context, r *service.Request) ([]byte, error) {
		for len(r.Body) > 0 {
			if err := r.Send(ctx, make([]byte, 64<<10)); err != nil {
				return nil, err
			}
		}
		return make([]byte, 3<<20), nil
	})
	ctx, cancel := context.WithCancel(meshtest.Context(t))
	var callers sync.WaitGroup
	defer callers.Wait()
	defer cancel()
	var reading atomic.Int32
	for range 40 {
		callers.Go(func() {
			for range stuck.Stream(ctx, "print", []byte("endless")) {
				reading.Add(1)
				<-ctx.Done()
				return
			}
		})
	}
	zyretest.Wait(t, func() bool { return reading.Load() >= 16 }, "the streams do not begin")
	other := startOffice(t, bridge.Config{URL: hub.ClientURL(), Site: "c"}, nil)
	if answer, err := other.Call(ctx, "print", nil); len(answer) != 3<<20 {
		t.Errorf("got %d bytes, %v", len(answer), err)
	}
}

// A piece is forwarded although the handler neither sends another one nor returns.
func TestAPieceDoesNotWaitForTheNext(t *testing.T) {
	t.Parallel()
	_, importer := startOffices(t, startServer(t, 0), func(ctx context.Context, r *service.Request) ([]byte, error) {
		err := r.Send(ctx, []byte("first"))
		<-ctx.Done()
		return nil, err
	})
	for piece, err := range importer.Stream(meshtest.Context(t), "print", nil) {
		if string(piece) != "first" {
			t.Errorf("got %q, %v", piece, err)
		}
		return
	}
	t.Error("the stream has ended without a piece")
}
