package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/internal/workload"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// addressTime is how long a host needs until its IPv6 address is usable.
const addressTime = 2500 * time.Millisecond

// A slowScenario is a scenario with a server and clients of package workload. Its time limits
// assume a fixed number of hosts, so it ignores Config.Hosts.
type slowScenario struct {
	name, about string
	quick       bool
	duration    time.Duration
	cable       int          // bits per second that each host can send; if zero, the hosts share radio
	radio       netlab.Radio // the shared medium
	clients     int          // if zero, 1
	steps       func(context.Context, *slowMesh)
}

// A slowMesh is the network of a slowScenario. After the first error, steps do nothing.
type slowMesh struct {
	*testbed
	server, client *host
	stepTimeout    time.Duration // for one step
	err            error
}

func (sc slowScenario) scenario() Scenario {
	return Scenario{Name: sc.name, About: sc.about, Quick: sc.quick, Takes: sc.duration, play: sc.play}
}

func (sc slowScenario) play(ctx context.Context, s *testbed) (err error) {
	if sc.cable == 0 {
		s.lan, err = s.lab.Radio(sc.radio)
		if err != nil {
			return err
		}
	}
	hosts, err := s.hosts(ctx, 1+max(sc.clients, 1))
	if err != nil {
		return err
	}
	m := &slowMesh{testbed: s, server: hosts[0], client: hosts[1], stepTimeout: 2*sc.duration + 10*time.Second}
	for _, h := range hosts {
		if sc.cable > 0 {
			m.check(h.Limit(ctx, eth, sc.cable))
		}
	}
	m.check(clock.Sleep(ctx, addressTime))
	m.do(ctx, m.server, workload.Server, 0)
	m.allDo(ctx, hosts[1:], workload.Client, 0)
	m.allDo(ctx, hosts, workload.Meet, len(hosts)-1)
	if m.err == nil {
		sc.steps(ctx, m)
	}
	m.checkSessions(ctx)
	return m.err
}

// check keeps the first error.
func (m *slowMesh) check(err error) {
	if m.err == nil {
		m.err = err
	}
}

// ask lets a host carry out a step. Any goroutine may call it.
func (m *slowMesh) ask(ctx context.Context, h *host, step workload.Step, n int) (r workload.Result, err error) {
	err = h.proc.Do(ctx, actor.Ask{Do: workload.Request, Name: string(step), Count: n, Within: m.stepTimeout}, &r)
	if err != nil {
		err = fmt.Errorf("%s, step %s: %w", h.spec.Name, step, err)
	}
	return r, err
}

// do is like ask, but keeps the error.
func (m *slowMesh) do(ctx context.Context, h *host, step workload.Step, n int) (r workload.Result) {
	if m.err == nil {
		r, m.err = m.ask(ctx, h, step, n)
	}
	return r
}

func (m *slowMesh) allDo(ctx context.Context, hosts []*host, step workload.Step, n int) {
	for _, h := range hosts {
		m.do(ctx, h, step, n)
	}
}

// figure notes a measured value, unless a step has failed.
func (m *slowMesh) figure(name, format string, args ...any) {
	if m.err == nil {
		m.note(name, fmt.Sprintf(format, args...))
	}
}

// expect fails the scenario unless ok is true.
func (m *slowMesh) expect(ok bool, format string, args ...any) {
	if !ok {
		m.check(fmt.Errorf(format, args...))
	}
}

// checkSessions fails if a session has ended without a goodbye. It records this even after another
// error, because it may be that error's cause.
func (m *slowMesh) checkSessions(ctx context.Context) {
	for _, h := range m.all {
		r, err := m.ask(ctx, h, workload.Events, 0)
		m.check(err)
		reasons := slices.DeleteFunc(r.Exits, func(reason string) bool { return reason == node.ReasonGoodbye })
		if len(reasons) > 0 {
			m.note("EXIT at "+h.spec.Name, fmt.Sprint(reasons))
			m.check(fmt.Errorf("%s reported EXIT for a peer that did not leave", h.spec.Name))
		}
	}
}
