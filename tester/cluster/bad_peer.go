package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/internal/impostor"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/zre"
)

// badPeerScenarios test one bad peer, which must not affect the others.
func badPeerScenarios() []Scenario {
	return []Scenario{
		{
			Name: "black-hole", Quick: true, Takes: 14 * time.Second,
			About: "a host sends packets but drops all incoming ones; the latency and beacons of the others are unaffected",
			play: func(ctx context.Context, s *testbed) error {
				return withBadPeer(ctx, s, func(ctx context.Context, bad *host) (func() error, error) {
					if err := bad.Cut(ctx, eth, netlab.In); err != nil {
						return nil, err
					}
					return func() error { return nil }, s.launchAll(ctx, bad)
				})
			},
		},
		{
			Name: "nuisance", Takes: 14 * time.Second,
			About: "a host accepts connections but never reads, and sends all others only half a HELLO; the latency and beacons of the others are unaffected",
			play: func(ctx context.Context, s *testbed) error {
				return withBadPeer(ctx, s, func(ctx context.Context, bad *host) (func() error, error) {
					return bad.waste(ctx), nil
				})
			},
		},
		{
			Name: "stuck-peer", Takes: 14 * time.Second,
			About: "a host's process freezes while all others shout to it; the latency and beacons of the others are unaffected",
			play: func(ctx context.Context, s *testbed) error {
				return withBadPeer(ctx, s, func(ctx context.Context, bad *host) (func() error, error) {
					if err := s.launchAll(ctx, bad); err != nil {
						return nil, err
					}
					if _, err := s.reachAll(ctx, connectTimeout, s.all...); err != nil {
						return nil, err
					}
					return bad.proc.Wake, bad.proc.Suspend()
				})
			},
		},
	}
}

const (
	probes        = 300
	probeInterval = 10 * time.Millisecond

	// latencyFloor is the latency below which differences are ignored, because scheduling on a busy machine adds as much.
	latencyFloor = 20 * time.Millisecond
	jitter       = 100 * time.Millisecond // how far the gap between beacons may exceed their interval
	interval     = time.Second            // between beacons: the default of zyre.Config
)

// withBadPeer measures two healthy hosts before and while the last host misbehaves.
func withBadPeer(ctx context.Context, s *testbed, begin func(context.Context, *host) (end func() error, err error)) error {
	hosts, err := s.hosts(ctx, s.n)
	if err != nil {
		return err
	}
	good, bad := hosts[:len(hosts)-1], hosts[len(hosts)-1]
	if err := s.launchAll(ctx, good...); err != nil {
		return err
	}
	if _, err := s.reachAll(ctx, connectTimeout, good...); err != nil {
		return err
	}
	before, err := s.latency(ctx, good[0], good[1])
	if err != nil {
		return err
	}
	end, err := begin(ctx, bad)
	if err != nil {
		return err
	}
	return errors.Join(s.checkLatency(ctx, before, good), end(), s.recover(ctx))
}

// recover ends all faults, and waits until all nodes have connected.
func (s *testbed) recover(ctx context.Context) error {
	if err := s.lab.MendAll(ctx); err != nil {
		return err
	}
	return s.recovered(ctx)
}

// checkLatency measures the healthy hosts again, and compares the result with the latency
// before.
func (s *testbed) checkLatency(ctx context.Context, before time.Duration, good []*host) error {
	from := s.now()
	var heard []impostor.Heard
	var beaconErr error
	var listening sync.WaitGroup
	listening.Go(func() { heard, beaconErr = good[1].beacons(ctx, 6*time.Second) })
	with, err := s.bestLatency(ctx, good[0], good[1], max(2*before, latencyFloor))
	listening.Wait()
	if err != nil {
		return err
	}
	s.took("p99 round trip without the bad host", before)
	s.took("p99 round trip with it", with)
	if with > max(2*before, latencyFloor) {
		return fmt.Errorf("the p99 round trip of a whisper rose from %v to %v: expected at most twice the baseline, or %v", before, with, latencyFloor)
	}
	if beaconErr != nil {
		return beaconErr
	}
	if err := s.checkBeacons(heard, good); err != nil {
		return err
	}
	return s.noExitAmong(from, good...)
}

// bestLatency returns the best of three latencies, or the first that is low enough. A busy machine has a
// transient effect, whereas a bad peer has a lasting one.
func (s *testbed) bestLatency(ctx context.Context, a, b *host, enough time.Duration) (best time.Duration, err error) {
	for i := range 3 {
		took, err := s.latency(ctx, a, b)
		if err != nil {
			return 0, err
		}
		if i == 0 || took < best {
			best = took
		}
		if best <= enough {
			break
		}
	}
	return best, nil
}

// latency returns the 99th percentile of the time from a whisper to its echo.
func (s *testbed) latency(ctx context.Context, a, b *host) (time.Duration, error) {
	var took []time.Duration
	err := a.proc.Do(ctx, actor.Ask{
		Do: actor.Probe, Name: a.spec.Name, Peer: b.place.ID, Count: probes, Gap: probeInterval, Within: 30 * time.Second,
	}, &took)
	if err != nil {
		return 0, err
	}
	slices.Sort(took)
	return took[len(took)*99/100], nil
}

// checkBeacons checks that the beacons of the hosts came regularly.
func (s *testbed) checkBeacons(list []impostor.Heard, hosts []*host) error {
	var longest time.Duration
	for _, h := range hosts {
		id, err := zre.ParseID(h.place.ID)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(list, func(e impostor.Heard) bool { return e.ID == id })
		if at < 0 || list[at].Count < 3 {
			return fmt.Errorf("too few beacons from %s: %+v", h.spec.Name, list)
		}
		longest = max(longest, list[at].Longest)
	}
	s.took("longest time between two beacons", longest)
	if longest > interval+jitter {
		return fmt.Errorf("a node sent no beacon for %v", longest)
	}
	return nil
}
