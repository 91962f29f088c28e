package bridge_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var flood = flag.Int("flood", 10_000, "number of shouts in the test of a flood")

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

// startServer starts a NATS server on loopback. port 0 means any.
func startServer(t testing.TB, port int) *server.Server {
	t.Helper()
	if port == 0 {
		port = server.RANDOM_PORT
	}
	return startServerWith(t, serverOptions(port, 0))
}

// serverOptions returns the options of a server. maxPayload 0 means the default.
func serverOptions(port int, maxPayload int32) *server.Options {
	return &server.Options{Host: "127.0.0.1", Port: port, MaxPayload: maxPayload, NoSigs: true, NoLog: true}
}

func startServerWith(t testing.TB, opts *server.Options) *server.Server {
	t.Helper()
	s, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(time.Minute) {
		t.Fatal("the server does not start")
	}
	return s
}

func connectNATS(t testing.TB, url string) *nats.Conn {
	t.Helper()
	nc, err := nats.Connect(url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}

// site is a mesh with a member and two bridges.
type site struct {
	member  *zyre.Node
	bridges []*bridge.Bridge

	mu    sync.Mutex
	heard []string
}

func startSite(t testing.TB, cfg bridge.Config) *site {
	t.Helper()
	s := &site{member: zyretest.Start(t, zyre.Config{Name: cfg.Site, Groups: []string{"CHAT"}})}
	nodes := []*zyre.Node{s.member}
	for range 2 {
		node := zyretest.Start(t, zyre.Config{Name: cfg.Site + "-bridge"}, nodes...)
		nodes = append(nodes, node)
		br, err := bridge.Connect(t.Context(), node, cfg)
		if err != nil {
			t.Fatal(err)
		}
		// A graceful Close can take seconds. The test's context has ended by then, so a quick run aborts.
		t.Cleanup(func() { _ = br.Close(long.Pick(t.Context(), context.Background())) })
		s.bridges = append(s.bridges, br)
	}
	return s
}

// listen records the shouts that the member receives.
func (s *site) listen(t testing.TB) {
	ctx, stop := context.WithCancel(context.Background())
	var done sync.WaitGroup
	t.Cleanup(func() { stop(); done.Wait() })
	done.Go(func() {
		for ev, err := range s.member.Events(ctx) {
			if err != nil {
				return
			}
			if from, ok := bridge.Origin(ev); ok {
				s.mu.Lock()
				s.heard = append(s.heard, fmt.Sprintf("%s/%s: %s", from.Site, from.Name, ev.Frames[0]))
				s.mu.Unlock()
			}
		}
	})
}

func (s *site) all() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.heard)
}

func (s *site) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.heard)
}

func (s *site) say(t testing.TB, text string) {
	t.Helper()
	if err := s.member.Shout(t.Context(), "CHAT", []byte(text)); err != nil {
		t.Fatal(err)
	}
}

func (s *site) acts() bool {
	return slices.ContainsFunc(s.bridges, (*bridge.Bridge).Acting)
}

func TestShoutsCrossOnce(t *testing.T) {
	t.Parallel()
	hub := startServer(t, 0)
	var sites []*site
	for _, name := range []string{"berlin", "ham burg"} {
		s := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: name, Groups: []string{"CHAT"}})
		s.listen(t)
		sites = append(sites, s)
	}
	a, b := sites[0], sites[1]
	zyretest.Wait(t, func() bool { return a.acts() && b.acts() }, "no bridge acts")
	var want []string
	say := func(text string) {
		a.say(t, text)
		want = append(want, "berlin/berlin: "+text)
	}
	arrive := func(when string) {
		t.Helper()
		zyretest.Wait(t, func() bool { return len(b.all()) >= len(want) }, "%s: %d of %d shouts arrived", when, len(b.all()), len(want))
		if got := b.all(); !slices.Equal(got, want) {
			t.Fatalf("%s: got %q, want %q", when, got, want)
		}
	}
	for i := range 100 {
		say(fmt.Sprint("first ", i))
	}
	arrive("at first")
	if !long.Wanted() {
		return // the takeover and the reconnection wait for seconds
	}

	acting := slices.IndexFunc(a.bridges, (*bridge.Bridge).Acting)
	if err := a.bridges[acting].Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	say("after the acting bridge has closed")
	arrive("one bridge closed")

	addr := hub.Addr().String()
	var port int
	if _, err := fmt.Sscanf(addr[strings.LastIndexByte(addr, ':'):], ":%d", &port); err != nil {
		t.Fatal(err)
	}
	hub.Shutdown()
	hub.WaitForShutdown()
	zyretest.Wait(t, func() bool { return !a.acts() && !b.acts() }, "the lost server is not noticed")
	say("while there is no server")
	hub = startServer(t, port)
	arrive("the server restarted")

	nc := connectNATS(t, hub.ClientURL())
	if err := nc.Publish("zyre.-.shout.office.CHAT", []byte("lunch")); err != nil {
		t.Fatal(err)
	}
	want = append(want, "office/: lunch")
	arrive("from a NATS program")
	zyretest.Wait(t, func() bool { return len(a.all()) > 0 }, "the shout of a NATS program does not reach the other site")
	if got := a.all(); len(got) != 1 {
		t.Errorf("shouts returned to their site: %q", got)
	}
}

// TestAFloodCrossesOnce sends shouts faster than they can be forwarded.
func TestAFloodCrossesOnce(t *testing.T) {
	long.Only(t)
	hub := startServer(t, 0)
	a := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "berlin", Groups: []string{"CHAT"}})
	b := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "hamburg", Groups: []string{"CHAT"}})
	b.listen(t)
	zyretest.Wait(t, func() bool { return a.acts() && b.acts() }, "no bridge acts")
	var want []string
	for i := range *flood {
		want = append(want, fmt.Sprint("berlin/berlin: ", i))
		a.say(t, fmt.Sprint(i))
	}
	zyretest.Wait(t, func() bool { return b.count() >= len(want) }, "only %d of %d shouts arrived", b.count(), len(want))
	a.say(t, "the end")
	want = append(want, "berlin/berlin: the end")
	zyretest.Wait(t, func() bool { return b.count() >= len(want) }, "the last shout is missing")
	if !slices.Equal(b.all(), want) {
		t.Errorf("%d shouts arrived, want %d, each once and in order", b.count(), len(want))
	}
}

// The burst is many times larger than a bridge's buffer.
func TestABurstOfLargeShoutsCrossesOnce(t *testing.T) {
	long.Only(t)
	const count, size = 800, 256 << 10
	hub := startServer(t, 0)
	problems := lineWriter(func(line string) { t.Error(line) })
	cfg := bridge.Config{URL: hub.ClientURL(), Site: "berlin", Groups: []string{"CHAT"}}
	cfg.Logger = slog.New(slog.NewTextHandler(problems, &slog.HandlerOptions{Level: slog.LevelError}))
	a := startSite(t, cfg)
	cfg.Site = "hamburg"
	b := startSite(t, cfg)
	zyretest.Wait(t, func() bool { return a.acts() && b.acts() }, "no bridge acts")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	var sender sync.WaitGroup
	defer sender.Wait()
	defer cancel()
	sender.Go(func() {
		for i, body := 0, make([]byte, size); i < count; i++ {
			_ = a.member.Shout(ctx, "CHAT", fmt.Append(nil, i), body) // The receiver notices a failure.
		}
	})
	for next := 0; next < count; {
		ev, err := b.member.Recv(ctx)
		check.NoError(t, err)
		if _, ok := bridge.Origin(ev); ok {
			check.Equal(t, "shout", string(ev.Frames[0]), fmt.Sprint(next))
			next++
		}
	}
}

func serve(t testing.TB, node *zyre.Node, name string, h service.Handler) *service.Mesh {
	t.Helper()
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.Close(long.Pick(t.Context(), context.Background())) }) // see startSite
	if h != nil {
		if _, err := m.Serve(name, h); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestServicesCross(t *testing.T) {
	t.Parallel()
	hub := startServer(t, 0)
	isEarly := !long.Wanted() // a bridge takes seconds to find a NATS service that starts after it
	if isEarly {
		nc := connectNATS(t, hub.ClientURL())
		addRenderService(t, nc)
		check.Must(0, nc.Flush())
	}
	names := []string{"print", "render"}
	a := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "berlin", Export: names, Import: names})
	b := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "hamburg", Export: names, Import: names})
	stopped := make(chan struct{})
	serve(t, a.member, "print", func(ctx context.Context, r *service.Request) ([]byte, error) {
		switch string(r.Body) {
		case "fail":
			return nil, service.Fail(404, "no such job")
		case "wait":
			<-ctx.Done()
			close(stopped)
			return nil, ctx.Err()
		case "long":
			for range 100 {
				if err := r.Send(ctx, make([]byte, 50_000)); err != nil {
					return nil, err
				}
			}
		}
		return append([]byte("printed "), r.Body...), nil
	})
	caller := serve(t, b.member, "", nil)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if out, err := caller.Call(ctx, "print", []byte("hello")); string(out) != "printed hello" || err != nil {
		t.Fatalf("got %q, %v", out, err)
	}
	var failure *service.Failure
	if _, err := caller.Call(ctx, "print", []byte("fail")); !errors.As(err, &failure) || failure.Code != 404 || failure.Text != "no such job" {
		t.Errorf("got %v, want failure 404", err)
	}
	if out, err := caller.Call(ctx, "print", []byte("long")); len(out) != 5_000_000+len("printed long") || err != nil {
		t.Errorf("a long answer has %d bytes, %v", len(out), err)
	}
	short, stop := context.WithTimeout(ctx, 300*time.Millisecond)
	defer stop()
	if _, err := caller.Call(short, "print", []byte("wait")); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the time to be up", err)
	}
	select {
	case <-stopped:
	case <-ctx.Done():
		t.Error("the handler at the other site still runs")
	}

	nc := connectNATS(t, hub.ClientURL())
	if m, err := nc.RequestWithContext(ctx, "zyre.-.call.print", []byte("nats")); err != nil || string(m.Data) != "printed nats" {
		t.Errorf("a NATS program got %v, %v", m, err)
	}
	if !isEarly {
		addRenderService(t, nc)
	}
	for _, name := range []string{"render", "render.scene"} {
		zyretest.Wait(t, func() bool {
			out, err := caller.Call(ctx, name, nil)
			return string(out) == "rendered" && err == nil
		}, "%s of a NATS program does not answer", name)
	}
}

func addRenderService(t *testing.T, nc *nats.Conn) {
	svc, err := micro.AddService(nc, micro.Config{Name: "render", Version: "1.0.0"})
	if err != nil {
		t.Fatal(err)
	}
	err = svc.AddEndpoint("scene", micro.HandlerFunc(func(r micro.Request) { _ = r.Respond([]byte("rendered")) }))
	if err != nil {
		t.Fatal(err)
	}
}

func TestConnectRefuses(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	for _, cfg := range []bridge.Config{
		{}, {Site: "a"}, {Site: "a", Groups: []string{"@print"}}, {Site: "a", Export: []string{"map/lobby"}}, {Site: "a", Import: []string{"a.b"}},
		{Site: strings.Repeat("a", 65), Groups: []string{"CHAT"}}, {Site: "a", Groups: []string{"CHAT"}, URL: "nats://127.0.0.1:1"},
	} {
		if br, err := bridge.Connect(t.Context(), node, cfg); err == nil {
			_ = br.Close(t.Context())
			t.Errorf("%+v is taken", cfg)
		}
	}
}

func TestALeafCannotBeABridge(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		leaf := meshtest.AddHostWith(lan, "leaf", zyre.Config{Leaf: true}).Mesh.Node()
		_, err := bridge.Connect(t.Context(), leaf, bridge.Config{URL: "nats://leaf", Site: "paris", Groups: []string{"CHAT"}})
		if err == nil || !strings.Contains(err.Error(), "a leaf cannot be a bridge") {
			t.Errorf("got %v", err)
		}
	})
}
