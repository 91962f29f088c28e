package service_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const someKey = "0123456789abcdef"

// ruled starts a Mesh for each configuration, and connects them all.
func ruled(t testing.TB, configs ...zyre.Config) []*service.Mesh {
	t.Helper()
	var nodes []*zyre.Node
	var all []*service.Mesh
	for _, cfg := range configs {
		cfg.Discard = true
		node := zyretest.Start(t, cfg, nodes...)
		nodes = append(nodes, node)
		all = append(all, meshtest.Attach(t, node))
	}
	return all
}

// whoAnswers offers a service that answers with the members that serve and call. It counts the
// runs, and returns when the callers know of it.
func whoAnswers(t testing.TB, m *service.Mesh, name string, callers ...*service.Mesh) *atomic.Int32 {
	t.Helper()
	runs := new(atomic.Int32)
	offer(t, m, name, func(_ context.Context, r *service.Request) ([]byte, error) {
		runs.Add(1)
		caller, _ := m.Node().Identity(r.Caller)
		if caller.Key != r.CallerKey {
			return nil, errors.New("the request has another key than its caller")
		}
		return []byte(m.Node().Name() + " to " + caller.Name), nil
	}, callers)
	return runs
}

func offer(t testing.TB, m *service.Mesh, name string, h service.Handler, callers []*service.Mesh, opts ...service.ServeOption) {
	t.Helper()
	if _, err := m.Serve(name, h, opts...); err != nil {
		t.Fatal(err)
	}
	group, _, _ := strings.Cut("@"+name, ".")
	for _, caller := range callers {
		zyretest.Wait(t, func() bool {
			for _, p := range caller.Node().PeersByGroup(group) {
				if p.ID == m.Node().ID() {
					return true
				}
			}
			return false
		}, "the offer of %s", name)
	}
}

func wantRefusal(t *testing.T, err error, text string) {
	t.Helper()
	f, ok := errors.AsType[*service.Failure](err)
	if !ok || f.Code != 403 || !errors.Is(err, roster.ErrDenied) || errors.Is(err, service.ErrInDoubt) || !strings.Contains(f.Text, text) {
		t.Errorf("got %v, want the refusal %s", err, text)
	}
}

func wantAnswer(t *testing.T, m *service.Mesh, name, want string, opts ...service.CallOption) {
	t.Helper()
	if got, err := m.Call(meshtest.Context(t), name, nil, opts...); err != nil || string(got) != want {
		t.Errorf("%s answers %q, %v; want %q", name, got, err, want)
	}
}

func TestInstanceRefusesACallerWithoutARule(t *testing.T) {
	r := meshtest.NewRoster(t, "gw serve *\ngw call reboot\ns1 call door.open", "gw", "s1")
	all := ruled(t, r.Config("gw"), r.Unchecked("s1"), r.Config("s1"))
	gw, ctx := all[0], meshtest.Context(t)
	names := []string{"reboot", "reboot.now", "door", "door.lock", "files", "files.list", "map/tiles", "lease/car.rent"}
	var counts []*atomic.Int32
	for _, name := range names {
		counts = append(counts, whoAnswers(t, gw, name, all[1:]...))
	}
	whoAnswers(t, gw, "door.open")
	whoAnswers(t, gw, "map/tiles.sync")
	wantAnswer(t, gw, "reboot", "gw to gw", service.Key(someKey))
	wantAnswer(t, gw, "reboot.now", "gw to gw")
	for _, s1 := range all[1:] {
		for _, name := range names {
			_, err := s1.Call(ctx, name, nil, service.Key(someKey))
			wantRefusal(t, err, fmt.Sprintf("s1 may not call %q", name))
		}
		_, err := s1.Call(ctx, "reboot", make([]byte, 1<<20))
		wantRefusal(t, err, `s1 may not call "reboot"`)
		for _, err := range s1.CallAll(ctx, "reboot", nil) {
			wantRefusal(t, err, `s1 may not call "reboot"`)
		}
		wantAnswer(t, s1, "door.open", "gw to s1")
		wantAnswer(t, s1, "map/tiles.sync", "gw to s1")
		if _, err := s1.Call(ctx, "reboot.$ping", nil); err != nil {
			t.Error(err)
		}
	}
	_, err := gw.Call(ctx, "door", nil)
	wantRefusal(t, err, `gw may not call "door"`)
	var runs int32
	for _, count := range counts {
		runs += count.Load()
	}
	if runs != 2 {
		t.Errorf("the handlers ran %d times, want only the 2 allowed calls", runs)
	}
}

func TestCallerAvoidsAnInstanceWithoutARule(t *testing.T) {
	long.Only(t)
	t.Parallel()
	r := meshtest.NewRoster(t, "* call *\ngw serve time\ns1 serve door.open", "gw", "s1")
	all := ruled(t, r.Config("owner"), r.Config("gw"), r.Unchecked("s1"), r.Config("s1"))
	caller, poser, ctx := all[0], all[2], meshtest.Context(t)
	for name, also := range map[string][]string{"time": nil, "door.open": {"lock"}} {
		if _, err := all[3].Serve(name, nil, service.Also(also...)); !errors.Is(err, roster.ErrDenied) {
			t.Errorf("Serve(%q) returned %v", name, err)
		}
	}
	posed := whoAnswers(t, poser, "time", caller)
	const refusal = `s1 may not serve "time"`
	_, err := caller.Call(ctx, "time", nil)
	wantRefusal(t, err, refusal)
	if !errors.Is(err, service.ErrNoInstance) || ctx.Err() != nil {
		t.Errorf("got %v, want ErrNoInstance before the end of the context", err)
	}
	for _, err := range caller.Stream(ctx, "time", nil, service.To(poser.Node().ID()), service.NoWait()) {
		wantRefusal(t, err, refusal)
	}
	for _, err := range caller.CallAll(ctx, "time", nil) {
		wantRefusal(t, err, refusal)
	}
	whoAnswers(t, all[1], "time", caller)
	for range 20 {
		wantAnswer(t, caller, "time", "gw to owner")
	}
	if in := caller.Instances("time"); len(in) != 1 || in[0].Name != "gw" || posed.Load() != 0 {
		t.Errorf("the instances are %v, and the poser ran %d times", in, posed.Load())
	}
}

func TestRuleChangesApplyToCallsInProgress(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "* * *", "gw", "s1")
	all := ruled(t, r.Config("gw"), r.Unchecked("s1"), r.Config("s1"), r.Config("owner"))
	gw, ctx := all[0], meshtest.Context(t)
	var runs atomic.Int32
	block := func(ctx context.Context, _ *service.Request) ([]byte, error) {
		runs.Add(1)
		<-ctx.Done()
		return nil, ctx.Err()
	}
	offer(t, gw, "slow", block, all[1:], service.Parallel(1))
	offer(t, all[1], "posed", block, all[3:])
	timed := whoAnswers(t, gw, "time", all[1])
	call := func(m *service.Mesh, name string) <-chan error {
		result := make(chan error, 1)
		go func() {
			_, err := m.Call(ctx, name, nil)
			result <- err
		}()
		return result
	}
	blocking, stop := context.WithCancel(ctx)
	defer stop()
	go func() { _, _ = all[3].Call(blocking, "slow", nil) }() // It only occupies the slot.
	posed := call(all[3], "posed")
	zyretest.Wait(t, func() bool { return runs.Load() == 2 }, "two handlers")
	queued, waiting := call(all[1], "slow"), call(all[2], "absent")
	zyretest.Wait(t, func() bool { return all[1].Instances("slow")[0].Calls == 1 }, "the second call")

	r.SetRules("gw serve slow\nowner call *\ns1 call time")
	wantRefusal(t, <-queued, `s1 may not call "slow"`)
	wantRefusal(t, <-waiting, `s1 may not call "absent"`)
	if err := <-posed; !errors.Is(err, service.ErrInDoubt) || !strings.Contains(err.Error(), `s1 may not serve "posed"`) {
		t.Errorf("the call at an instance that lost its right returned %v", err)
	}
	wantRefusal(t, <-call(all[1], "time"), `gw may not serve "time"`)
	if runs.Load() != 2 || timed.Load() != 0 {
		t.Errorf("refused handlers ran: %d and %d runs", runs.Load(), timed.Load())
	}

	r.SetRules("* * *")
	zyretest.Wait(t, func() bool { return <-call(all[1], "time") == nil }, "the call that is allowed again")
}

func TestOnlyARefusalOfThisCallMatchesErrDenied(t *testing.T) {
	r := meshtest.NewRoster(t, "* serve *\n* call outer, own")
	m := ruled(t, r.Config("owner"))[0]
	offer(t, m, "own", func(context.Context, *service.Request) ([]byte, error) { return nil, service.Fail(403, "wrong PIN") }, nil)
	offer(t, m, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) { return m.Call(ctx, "inner", nil) }, nil)
	for name, code := range map[string]int{"own": 403, "outer": 500} {
		_, err := m.Call(meshtest.Context(t), name, nil)
		if f, ok := errors.AsType[*service.Failure](err); !ok || f.Code != code || errors.Is(err, roster.ErrDenied) {
			t.Errorf("%s: got %v, want a plain failure with code %d", name, err, code)
		}
	}
}

// BenchmarkCallUnderRules compares a roster without rules with one of 100 rules. All of these
// concern the caller and have wildcards, and the last one matches. The two meshes take turns, so
// that both see the same machine.
func BenchmarkCallUnderRules(b *testing.B) {
	var rules strings.Builder
	for i := range 99 {
		fmt.Fprintf(&rules, "* * e*-%d-*-{name}\n", i)
	}
	rules.WriteString("* * e*o\n")
	var callers [2]*service.Mesh
	for i, text := range []string{"", rules.String()} {
		r := meshtest.NewRoster(b, text, "gw gateway", "s1 sensor")
		all := ruled(b, r.Config("gw"), r.Config("s1"))
		offer(b, all[0], "echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil }, all[1:])
		callers[i] = all[1]
	}
	body := make([]byte, 64)
	var times [2][]time.Duration
	for turn := 0; b.Loop(); turn = 1 - turn {
		began := time.Now()
		if _, err := callers[turn].Call(context.Background(), "echo", body); err != nil {
			b.Fatal(err)
		}
		times[turn] = append(times[turn], time.Since(began))
	}
	if len(times[1]) == 0 {
		return
	}
	median := func(all []time.Duration) float64 { return float64(slices.Sorted(slices.Values(all))[len(all)/2]) }
	b.ReportMetric(median(times[0]), "ns/call-without")
	b.ReportMetric(median(times[1]), "ns/call-with")
	b.ReportMetric(100*(median(times[1])/median(times[0])-1), "%-more")
}
