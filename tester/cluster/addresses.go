package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zre"
)

// addressScenarios test which addresses are advertised to peers, and what happens when interfaces and addresses change.
func addressScenarios() []Scenario {
	return []Scenario{
		{
			Name: "wrong-interface", Quick: true, Takes: 3 * time.Second, play: wrongInterface,
			About: "a host is on two networks and has a docker0 interface; each of its HELLOs must advertise its address in the receiver's subnet",
		},
		{
			Name: "alias-address", Takes: 65 * time.Second, play: connected(aliasAddress),
			About: "a host gets a second address on its interface; no node reports EXIT within a minute",
		},
		{
			Name: "renumber", Quick: true, Takes: 6 * time.Second, play: connected(renumber),
			About: "a host's address changes; within 3 s all nodes can reach it, including a new one, and no node reports EXIT",
		},
		{
			Name: "late-network", Quick: true, Takes: 6 * time.Second, play: lateNetwork,
			About: "a node starts while its host's interface is down; within 3 s after the interface comes up, all nodes can reach it",
		},
	}
}

func wrongInterface(ctx context.Context, s *testbed) error {
	s.ipv4Only = true // link-local addresses of IPv6 would be in every subnet
	hosts, err := s.hosts(ctx, s.n-1)
	if err != nil {
		return err
	}
	other, err := s.lab.Bridge(ctx)
	if err != nil {
		return err
	}
	far, err := s.host(ctx, other, netip.MustParsePrefix("10.2.0.2/24"))
	if err != nil {
		return err
	}
	two := hosts[0] // it is on both networks
	if err := two.Plug(ctx, "eth1", other, netip.MustParsePrefix("10.2.0.1/24")); err != nil {
		return err
	}
	if err := two.Dummy(ctx, "docker0", netip.MustParsePrefix("172.17.0.1/16")); err != nil {
		return err
	}
	near := hosts[1]
	s.separateMeshes = true
	if err := s.launchAll(ctx, two, near, far); err != nil {
		return err
	}
	for _, h := range []*host{near, far} {
		if _, err := s.reach(ctx, connectTimeout, two, h); err != nil {
			return err
		}
		advertised, err := h.greeting(ctx, two)
		if err != nil {
			return err
		}
		s.note(fmt.Sprintf("HELLO to %v names", h.addr.Addr()), advertised)
		if err := within(advertised, h.addr); err != nil {
			return err
		}
	}
	return nil
}

// within returns an error if an endpoint is not in a subnet.
func within(endpoint string, subnet netip.Prefix) error {
	ep, err := zre.ParseEndpoint(endpoint)
	if err != nil {
		return err
	}
	if at, ok := ep.Addr(); !ok || !subnet.Masked().Contains(at) {
		return fmt.Errorf("the HELLO to %v advertises %s, which is not in its subnet", subnet, endpoint)
	}
	return nil
}

func aliasAddress(ctx context.Context, s *testbed, from time.Duration) error {
	if err := s.all[0].AddAddr(ctx, eth, netip.MustParsePrefix("10.1.0.201/24")); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, time.Minute); err != nil {
		return err
	}
	if err := s.noExit(from); err != nil {
		return err
	}
	_, err := s.reachAll(ctx, recoveryTimeout, s.all...)
	return err
}

func renumber(ctx context.Context, s *testbed, from time.Duration) error {
	first, last := s.all[0], s.all[len(s.all)-1]
	if err := first.renumber(ctx, 101); err != nil {
		return err
	}
	if err := s.recovered(ctx); err != nil {
		return err
	}
	if err := s.noExit(from); err != nil {
		return err
	}
	// A new peer only knows the new address.
	if err := stopped(ctx, s, last); err != nil {
		return err
	}
	if err := s.relaunch(ctx, last, true); err != nil {
		return err
	}
	took, err := s.reach(ctx, recoveryTimeout, first, last)
	s.took("a new node reached after", took)
	return err
}

func lateNetwork(ctx context.Context, s *testbed) error {
	hosts, err := s.hosts(ctx, s.n)
	if err != nil {
		return err
	}
	if err := hosts[0].Down(ctx, eth); err != nil {
		return err
	}
	if err := s.launchAll(ctx, hosts...); err != nil {
		return err
	}
	if _, err := s.reachAll(ctx, connectTimeout, hosts[1:]...); err != nil {
		return err
	}
	if err := hosts[0].Up(ctx, eth); err != nil {
		return err
	}
	return s.recovered(ctx)
}
