package cluster

import (
	"context"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// moveScenarios test hosts whose addresses change while they talk. They have no IPv6, so there is no second
// address to use.
func moveScenarios() []Scenario {
	move := func(name, about string, quick bool, play func(context.Context, []*host) error) Scenario {
		return Scenario{
			Name: name, Quick: quick, Takes: 7 * time.Second, About: about + "; within 3 s all nodes can reach each other, and none reports EXIT",
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error { return moved(ctx, s, from, play) }, withoutIPv6),
		}
	}
	return []Scenario{
		move("renumber-ipv4", "a host's only address changes", true, renumberOne),
		move("renumber-gap", "a host loses its address and gets another one after 2 s", false, renumberGap),
		move("renumber-back", "a host's address changes, and changes back after a second", false, renumberBack),
		move("renumber-all", "the addresses of all hosts change simultaneously", false, renumberAll),
	}
}

// moved runs a scenario that ends with all hosts on the network, and checks that all
// sessions continue.
func moved(ctx context.Context, s *testbed, from time.Duration, play func(context.Context, []*host) error) error {
	if err := play(ctx, s.all); err != nil {
		return err
	}
	if err := s.recovered(ctx); err != nil {
		return err
	}
	// Problems that no node has noticed yet show as silence: a PING is sent after 5 s.
	if err := clock.Sleep(ctx, 2*time.Second); err != nil {
		return err
	}
	return s.noExit(from)
}

// renumber replaces the address of a host by another one in the same subnet.
func (h *host) renumber(ctx context.Context, last byte) error {
	now := netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 1, 0, last}), 24)
	old := h.addr
	h.addr = now
	return h.Renumber(ctx, eth, old, now)
}

func renumberOne(ctx context.Context, hosts []*host) error {
	return hosts[0].renumber(ctx, 101)
}

func renumberGap(ctx context.Context, hosts []*host) error {
	if err := hosts[0].DelAddr(ctx, eth, hosts[0].addr); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, 2*time.Second); err != nil {
		return err
	}
	hosts[0].addr = netip.MustParsePrefix("10.1.0.101/24")
	return hosts[0].AddAddr(ctx, eth, hosts[0].addr)
}

func renumberBack(ctx context.Context, hosts []*host) error {
	if err := hosts[0].renumber(ctx, 101); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, time.Second); err != nil {
		return err
	}
	return hosts[0].renumber(ctx, 1)
}

func renumberAll(ctx context.Context, hosts []*host) error {
	for i, h := range hosts {
		if err := h.renumber(ctx, byte(101+i)); err != nil {
			return err
		}
	}
	return nil
}
