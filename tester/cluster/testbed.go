package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/zyre"
)

// connectTimeout is how long nodes may take to connect before a scenario begins.
const connectTimeout = 5 * time.Second

// testbed is the network of one scenario. Only the goroutine of the scenario calls its
// methods.
type testbed struct {
	cfg            *Config
	n              int // number of hosts
	lab            *netlab.Lab
	lan            *netlab.Bridge
	all            []*host
	talk           actor.Talk
	rng            *rand.Rand
	ledger         *ledger.Ledger
	watch          *observations
	notes          []Note
	ipv4Only       bool // hosts have no IPv6
	separateMeshes bool // some nodes must not connect, so package check cannot verify connectivity
}

// Note is a measured value.
type Note struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

func (s *testbed) note(name, value string)           { s.notes = append(s.notes, Note{name, value}) }
func (s *testbed) took(name string, d time.Duration) { s.note(name, tally.Round(d).String()) }
func (s *testbed) now() time.Duration                { return s.ledger.Now() }
func (s *testbed) fault(format string, args ...any) {
	s.ledger.Mark(history.Fault, fmt.Sprintf(format, args...))
}

// hosts adds hosts to the network, from 10.1.0.1 on.
func (s *testbed) hosts(ctx context.Context, n int) ([]*host, error) {
	for i := range n {
		addr := netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)}), 24)
		if _, err := s.host(ctx, s.lan, addr); err != nil {
			return nil, err
		}
	}
	return s.all, nil
}

// connected returns a scenario that starts all hosts and their nodes, and calls play when these have connected. from is
// the time of that call. The options run first.
func connected(play func(ctx context.Context, s *testbed, from time.Duration) error, options ...func(*testbed)) func(context.Context, *testbed) error {
	return func(ctx context.Context, s *testbed) error {
		for _, set := range options {
			set(s)
		}
		if _, err := s.hosts(ctx, s.n); err != nil {
			return err
		}
		if err := s.launchAll(ctx, s.all...); err != nil {
			return err
		}
		if _, err := s.reachAll(ctx, connectTimeout, s.all...); err != nil {
			return err
		}
		return play(ctx, s, s.now())
	}
}

// The options of connected.
func withoutIPv6(s *testbed) { s.ipv4Only = true }
func withoutTalk(s *testbed) { s.talk = actor.Talk{} }

// recovered waits until all running nodes have reconnected after a fault, and notes how long that took.
func (s *testbed) recovered(ctx context.Context) error {
	running := slices.DeleteFunc(slices.Clone(s.all), func(h *host) bool { return !h.running })
	took, err := s.reachAll(ctx, recoveryTimeout, running...)
	s.took("all reached after", took)
	return err
}

// reach waits until b answers a whisper of a.
func (s *testbed) reach(ctx context.Context, within time.Duration, a, b *host) (time.Duration, error) {
	var took time.Duration
	err := a.proc.Do(ctx, actor.Ask{Do: actor.Reach, Name: a.spec.Name, Peer: b.place.ID, Within: within}, &took)
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("%s got no answer from %s to a whisper within %v", a.spec.Name, b.spec.Name, within)
	}
	return took, err
}

// reachAll waits until every host has reached every other and all are ready, and returns
// how long that took.
func (s *testbed) reachAll(ctx context.Context, within time.Duration, hosts ...*host) (time.Duration, error) {
	began := time.Now()
	err := together.Each(hosts, func(a *host) error {
		return together.Each(hosts, func(b *host) (err error) {
			if a != b {
				_, err = s.reach(ctx, within, a, b)
			}
			return err
		})
	})
	took := time.Since(began)
	if err != nil {
		return took, err
	}
	for _, a := range hosts {
		if err := s.ready(ctx, a, hosts); err != nil {
			return took, err
		}
	}
	return took, nil
}

// ready checks that all other hosts are ready peers of a host.
func (s *testbed) ready(ctx context.Context, a *host, hosts []*host) error {
	peers, err := actor.Peers(ctx, a.proc, a.spec.Name)
	if err != nil {
		return err
	}
	state := map[string]zyre.PeerState{}
	for _, p := range peers {
		state[p.ID.String()] = p.State
	}
	for _, b := range hosts {
		st, known := state[b.place.ID]
		isReady := known && st == zyre.Ready
		if b != a && !isReady {
			return fmt.Errorf("%s doesn't see %s as ready (known: %v, state: %v)", a.spec.Name, b.spec.Name, known, st)
		}
	}
	return nil
}
