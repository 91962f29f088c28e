package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/internal/impostor"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/tester/internal/workload"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

const (
	eth        = workload.Interface // name of a host's interface
	endTimeout = 10 * time.Second   // how long a process may take to exit gracefully
)

// host is a machine on the network. It runs one process with one node.
type host struct {
	*netlab.Host
	addr    netip.Prefix
	proc    *actor.Process
	source  *ledger.Source
	spec    actor.Spec
	place   actor.Place
	ids     map[string]bool // all IDs that its nodes had
	running bool            // true while its node runs
}

// host adds a host to a network, and starts its process.
func (s *testbed) host(ctx context.Context, b *netlab.Bridge, addr netip.Prefix) (*host, error) {
	h := &host{addr: addr, ids: map[string]bool{}}
	var err error
	h.Host, err = s.lab.Host(ctx)
	if err != nil {
		return nil, err
	}
	if s.ipv4Only {
		h.OnlyIPv4()
	}
	if err := h.Plug(ctx, eth, b, addr); err != nil {
		return nil, err
	}
	s.all = append(s.all, h)
	h.spec.Name = fmt.Sprintf("h%d", len(s.all))
	return h, s.startProcess(ctx, h)
}

// startProcess starts the process of a host.
func (s *testbed) startProcess(ctx context.Context, h *host) error {
	cmd := h.Command(context.WithoutCancel(ctx), s.cfg.Program[0], s.cfg.Program[1:]...)
	cmd.Stderr = s.cfg.Stderr
	cmd.Env = s.cfg.Env
	h.source = s.ledger.Source()
	var err error
	h.proc, err = actor.StartProcess(cmd, h.source)
	if err != nil {
		h.source.End()
		return fmt.Errorf("starting %s on %s: %w", s.cfg.Program[0], h.spec.Name, err)
	}
	return nil
}

// launchAll starts the nodes of some hosts.
func (s *testbed) launchAll(ctx context.Context, hosts ...*host) error {
	for _, h := range hosts {
		if err := s.relaunch(ctx, h, true); err != nil {
			return err
		}
	}
	return nil
}

// relaunch restarts the node of a host: with a new ID, or with the same ID and port.
func (s *testbed) relaunch(ctx context.Context, h *host, as bool) error {
	if as {
		h.spec.ID = actor.RandomID(s.rng).String()
		h.spec.Life = 0
	}
	h.ids[h.spec.ID] = true
	h.spec.Life++
	h.spec.Mesh = "cluster"
	h.spec.Seed = s.rng.Uint64()
	h.spec.Talk = s.talk
	place, err := actor.Launch(ctx, h.proc, h.spec)
	if err != nil {
		return err
	}
	h.place = place
	h.running = true
	if h.spec.Listen == "" && len(place.Endpoints) > 0 {
		h.spec.Listen = place.Endpoints[0][strings.LastIndexByte(place.Endpoints[0], ':'):]
	}
	return nil
}

// greeting returns the endpoint that the node on from advertises in a HELLO to an unknown peer on h.
func (h *host) greeting(ctx context.Context, from *host) (string, error) {
	var all []impostor.Greeting
	err := h.proc.Do(ctx, actor.Ask{Do: actor.Greetings, Peer: from.place.ID, Within: connectTimeout}, &all)
	if err != nil {
		return "", err
	}
	for _, g := range all {
		if g.From.String() == from.place.ID {
			return g.Endpoint, nil
		}
	}
	return "", fmt.Errorf("no HELLO from %s", from.spec.Name)
}

// beacons listens to beacons on h for a time.
func (h *host) beacons(ctx context.Context, length time.Duration) ([]impostor.Heard, error) {
	var all []impostor.Heard
	err := h.proc.Do(ctx, actor.Ask{Do: actor.Beacons, Within: length}, &all)
	return all, err
}

// waste starts an impostor on h that wastes connections, until end is called.
func (h *host) waste(ctx context.Context) (end func() error) {
	ctx, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		var w impostor.Wasted
		err := h.proc.Do(ctx, actor.Ask{Do: actor.Waste, Within: time.Minute}, &w)
		if ctx.Err() != nil {
			err = nil // it ends because its context does
		}
		done <- err
	}()
	return func() error { stop(); return <-done }
}
