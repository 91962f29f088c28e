package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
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

// startAll returns all hosts with their nodes, after these have connected.
func (s *testbed) startAll(ctx context.Context) ([]*host, error) {
	hosts, err := s.hosts(ctx, s.n)
	if err != nil {
		return nil, err
	}
	if err := s.launchAll(ctx, hosts...); err != nil {
		return nil, err
	}
	_, err = s.reachAll(ctx, connectTimeout, hosts...)
	return hosts, err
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
	var pairs sync.WaitGroup
	errs := make([]error, len(hosts)*len(hosts))
	for i, a := range hosts {
		for k, b := range hosts {
			if i != k {
				pairs.Go(func() { _, errs[i*len(hosts)+k] = s.reach(ctx, within, a, b) })
			}
		}
	}
	pairs.Wait()
	took := time.Since(began)
	if err := errors.Join(errs...); err != nil {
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
