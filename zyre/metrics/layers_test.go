package metrics_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre/metrics"
	"github.com/zyremesh/go-zyre/zyretest"
)

func echo(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil }

// awaitSeries waits until the registry has all these lines.
func awaitSeries(t *testing.T, r *prometheus.Registry, lines ...string) {
	t.Helper()
	for _, line := range lines {
		zyretest.Wait(t, func() bool { return strings.Contains(series(t, r), line+"\n") }, "no %s in\n%s", line, series(t, r))
	}
}

func TestCallsOnBothSides(t *testing.T) {
	a, b, m, r := pair(t, metrics.Options{})
	ctx := meshtest.Context(t)
	own := meshtest.Attach(t, a)
	other := meshtest.Attach(t, b)
	check.Must(own.Serve("users.get", echo))
	check.Must(other.Serve("echo", echo))
	// A second collector starts after the Mesh, and outlasts the first.
	late := metrics.New(a, metrics.Options{})
	defer late.Close()
	lateRegistry := prometheus.NewPedanticRegistry()
	lateRegistry.MustRegister(late)

	check.Must(own.Call(ctx, "echo", nil))
	check.Must(other.Call(ctx, "users.get", nil))
	_, _ = other.Call(ctx, "users.put", nil, service.NoWait())
	awaitSeries(t, r,
		`zyre_calls_total{outcome="ok",service="echo",side="caller"} 1`,
		`zyre_calls_total{outcome="failed",service="echo",side="caller"} 0`,
		`zyre_call_duration_seconds{service="echo",side="caller"} 1`,
		`zyre_calls_total{outcome="ok",service="users",side="server"} 1`,
		`zyre_calls_total{outcome="rejected",service="users",side="server"} 1`,
		`zyre_call_duration_seconds{service="users",side="server"} 1`)
	if problems, err := testutil.CollectAndLint(m); err != nil || len(problems) > 0 {
		t.Errorf("%+v, %v", problems, err)
	}

	m.Close()
	check.Must(own.Call(ctx, "echo", nil))
	awaitSeries(t, r, `zyre_calls_total{outcome="ok",service="echo",side="caller"} 1`)
	awaitSeries(t, lateRegistry, `zyre_calls_total{outcome="ok",service="echo",side="caller"} 2`)

	// Otherwise own waits four seconds for a node whose Mesh has closed.
	if err := b.Shutdown(ctx); err != nil {
		t.Error(err)
	}
}

func TestUnknownServicesShareOneSeries(t *testing.T) {
	a, b, m, r := pair(t, metrics.Options{})
	ctx := meshtest.Context(t)
	meshtest.Attach(t, a)
	for i := range 150 {
		for _, name := range []string{fmt.Sprint("unknown-", i), fmt.Sprint("not/a/name/", i)} {
			if err := b.Whisper(ctx, a.ID(), fmt.Appendf(nil, "ZSV1 CALL c%d %s\n\n", i, name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	awaitSeries(t, r,
		`zyre_calls_total{outcome="no instance",service="(other)",side="server"} 150`,
		`zyre_calls_total{outcome="rejected",service="(other)",side="server"} 150`)
	if n := testutil.CollectAndCount(m, "zyre_call_duration_seconds"); n != 1 {
		t.Errorf("%d services have series, want 1", n)
	}
}

func TestTheNumberOfCalledServicesIsLimited(t *testing.T) {
	a, _, m, r := pair(t, metrics.Options{})
	mesh := meshtest.Attach(t, a)
	for i := range 2 * 150 {
		_, _ = mesh.Call(t.Context(), fmt.Sprint("service-", i%150), nil, service.NoWait())
	}
	awaitSeries(t, r,
		`zyre_calls_total{outcome="no instance",service="service-99",side="caller"} 2`,
		`zyre_calls_total{outcome="no instance",service="(other)",side="caller"} 100`)
	if n := testutil.CollectAndCount(m, "zyre_call_duration_seconds"); n != 101 {
		t.Errorf("%d services have series, want 100 and one for the others", n)
	}
}

func TestStreams(t *testing.T) {
	a, b, _, r := pair(t, metrics.Options{})
	ctx := meshtest.Context(t)
	own := check.Must(a.Listen("tcp", ":80"))
	defer own.Close()
	other := check.Must(b.Listen("tcp", ":80"))
	defer other.Close()
	for range 2 {
		defer check.Must(a.Dial(ctx, "tcp", "b:80")).Close()
		defer check.Must(other.Accept()).Close()
	}
	incoming := check.Must(b.Dial(ctx, "tcp", "a:80"))
	defer incoming.Close()
	accepted := check.Must(own.Accept())
	for range 4 {
		_, _ = a.Dial(ctx, "tcp", "b:81")
	}
	for range 5 {
		_, _ = b.Dial(ctx, "tcp", "a:81")
	}
	awaitSeries(t, r, `zyre_open_streams{} 3`,
		`zyre_streams_total{direction="outgoing",outcome="ok"} 2`, `zyre_streams_total{direction="outgoing",outcome="failed"} 4`,
		`zyre_streams_total{direction="incoming",outcome="ok"} 1`, `zyre_streams_total{direction="incoming",outcome="failed"} 5`)
	if err := accepted.Close(); err != nil {
		t.Fatal(err)
	}
	if err := incoming.Close(); err != nil {
		t.Fatal(err)
	}
	awaitSeries(t, r, `zyre_open_streams{} 2`)
}
