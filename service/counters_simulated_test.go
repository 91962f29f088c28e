package service_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// observeCalls returns a function that returns the calls that m has counted so far.
func observeCalls(t *testing.T, m *service.Mesh) func() []hooks.Call {
	var mu sync.Mutex
	var calls []hooks.Call
	t.Cleanup(hooks.Of(m.Node()).Calls.Add(func(c hooks.Call) {
		mu.Lock()
		defer mu.Unlock()
		calls = append(calls, c)
	}))
	return func() []hooks.Call {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(calls)
	}
}

// summarize lists the services and outcomes of calls.
func summarize(calls []hooks.Call) (text string) {
	for _, c := range calls {
		text += one(c.Service, c.Outcome)
	}
	return text
}

func one(service string, outcome hooks.Outcome) string {
	return fmt.Sprintf("(%q %d)", service, outcome)
}

// obey behaves as the request says.
func obey(ctx context.Context, r *service.Request) ([]byte, error) {
	switch string(r.Body) {
	case "error":
		return nil, errors.New("no disk")
	case "400":
		return nil, service.Fail(400, "not a photo")
	case "busy":
		return nil, service.ErrBusy
	case "slow":
		time.Sleep(time.Second)
	case "hang":
		_ = r.Send(ctx, []byte("first"))
		<-ctx.Done()
	}
	return r.Body, nil
}

// A scenario makes calls to the service "job" of the instance.
type scenario func(ctx context.Context, m *service.Mesh, instance *meshtest.Host)

func calling(name, body string, opts ...service.CallOption) scenario {
	return func(ctx context.Context, m *service.Mesh, _ *meshtest.Host) {
		_, _ = m.Call(ctx, name, []byte(body), opts...)
	}
}

func streaming(name, body string) scenario {
	return func(ctx context.Context, m *service.Mesh, _ *meshtest.Host) {
		for chunk := range m.Stream(ctx, name, []byte(body)) {
			if string(chunk) == "first" {
				break
			}
		}
	}
}

func callingAll(name string) scenario {
	return func(ctx context.Context, m *service.Mesh, _ *meshtest.Host) {
		for range m.CallAll(ctx, name, nil) {
			continue
		}
	}
}

// count runs a scenario, and returns the calls that each side has counted.
func count(t *testing.T, run scenario) (caller, server []hooks.Call) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: 50 * ms}, "ann", "bob")
		check.Must(hosts[1].Mesh.Serve("job", obey))
		time.Sleep(time.Second)
		made := observeCalls(t, hosts[0].Mesh)
		served := observeCalls(t, hosts[1].Mesh)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		run(ctx, hosts[0].Mesh, hosts[1])
		time.Sleep(time.Second)
		caller = made()
		server = served()
	})
	return caller, server
}

func TestEachCallIsCountedOnceOnBothSides(t *testing.T) {
	job := func(outcome hooks.Outcome) string { return one("job", outcome) }
	for _, c := range []struct {
		name           string
		run            scenario
		caller, server string
	}{
		{"response", calling("job", ""), job(hooks.CallOK), job(hooks.CallOK)},
		{"error", calling("job", "error"), job(hooks.CallFailed), job(hooks.CallFailed)},
		{"bad request", calling("job", "400"), job(hooks.CallRejected), job(hooks.CallRejected)},
		{"missing endpoint", calling("job.nothing", "", service.NoWait()), job(hooks.CallRejected), job(hooks.CallRejected)},
		{"busy", calling("job", "busy", service.NoWait()), job(hooks.CallBusy), job(hooks.CallBusy)},
		{"idle timeout", calling("job", "hang", service.Patience(time.Second)), job(hooks.CallTimeout), job(hooks.CallCanceled)},
		{"no instance", calling("nobody", ""), one("nobody", hooks.CallNoInstance), ""},
		{"invalid name", calling("\xff", ""), one("", hooks.CallRejected), ""},
		{"invalid option", calling("job", "", service.Key("short")), job(hooks.CallRejected), ""},
		{"ping", calling("job.$ping", ""), "", ""},
		{"stream", streaming("job", "all"), job(hooks.CallOK), job(hooks.CallOK)},
		{"failed stream", streaming("job", "error"), job(hooks.CallFailed), job(hooks.CallFailed)},
		{"abandoned stream", streaming("job", "hang"), job(hooks.CallCanceled), job(hooks.CallCanceled)},
		{"invalid stream", streaming("", ""), one("", hooks.CallRejected), ""},
		{"all", callingAll("job"), job(hooks.CallOK), job(hooks.CallOK)},
		{"all of none", callingAll("nobody"), one("nobody", hooks.CallNoInstance), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			caller, server := count(t, c.run)
			if got := summarize(caller); got != c.caller {
				t.Errorf("the caller counted %s, want %s", got, c.caller)
			}
			if got := summarize(server); got != c.server {
				t.Errorf("the server counted %s, want %s", got, c.server)
			}
		})
	}
}

func TestACallToACrashedInstanceIsCountedAsInDoubt(t *testing.T) {
	caller, _ := count(t, func(ctx context.Context, m *service.Mesh, instance *meshtest.Host) {
		time.AfterFunc(time.Second, instance.Kill)
		calling("job", "hang")(ctx, m, instance)
	})
	if got, want := summarize(caller), one("job", hooks.CallInDoubt); got != want {
		t.Errorf("the caller counted %s, want %s", got, want)
	}
}

func TestOnlyTheCallersLatencyIncludesTheNetwork(t *testing.T) {
	caller, server := count(t, calling("job", "slow"))
	if len(caller) != 1 || caller[0].Duration.Round(10*ms) != 1100*ms {
		t.Errorf("the caller counted %+v, want one call of 1.1 s", caller)
	}
	if len(server) != 1 || server[0].Duration.Round(10*ms) != time.Second {
		t.Errorf("the server counted %+v, want one call of 1 s", server)
	}
}
