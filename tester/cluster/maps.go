package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/internal/together"
)

// mapScenarios test a shared map that all nodes write to.
func mapScenarios() []Scenario {
	mapOf := func(writing, split time.Duration) func(context.Context, *testbed) error {
		return connected(func(ctx context.Context, s *testbed, _ time.Duration) error { return sharedMap(ctx, s, writing, split) }, withoutTalk)
	}
	return []Scenario{
		{
			Name: "map", Takes: 75 * time.Second, play: mapOf(time.Minute, surelyExpired),
			About: "all nodes write to a shared map for a minute, including a network partition of 38 s; all converge within 10 s after the last write",
		},
		{
			Name: "map-short", Quick: true, Takes: 20 * time.Second, play: mapOf(12*time.Second, 5*time.Second),
			About: "the same for 12 s, with a partition of 5 s",
		},
	}
}

// agreeTimeout is how long members of a map may differ after the last write.
const agreeTimeout = 10 * time.Second

func sharedMap(ctx context.Context, s *testbed, writing, split time.Duration) error {
	var writes atomic.Int64
	written := make(chan error, 1)
	go func() {
		written <- together.Each(s.all, func(h *host) error {
			var n int64
			err := h.proc.Do(ctx, actor.Ask{Do: actor.Write, Name: h.spec.Name, Gap: 10 * time.Millisecond, Within: writing}, &n)
			writes.Add(n)
			return err
		})
	}()
	err := clock.Sleep(ctx, (writing-split)/3)
	if err == nil {
		err = s.split(ctx)
	}
	if err := errors.Join(err, clock.Sleep(ctx, split), s.lab.MendAll(ctx), <-written); err != nil {
		return err
	}
	s.note("writes", fmt.Sprint(writes.Load()))
	return s.agree(ctx, s.all)
}

// agree waits until the maps of all hosts have converged.
func (s *testbed) agree(ctx context.Context, hosts []*host) error {
	for began := time.Now(); ; {
		var first, c actor.Content
		differ := ""
		for i, h := range hosts {
			if err := h.proc.Do(ctx, actor.Ask{Do: actor.Read, Name: h.spec.Name}, &c); err != nil {
				return err
			}
			if i == 0 {
				first = c
			} else if c != first {
				differ = h.spec.Name
			}
		}
		switch {
		case differ == "" && first.Keys > 0:
			s.note("keys", fmt.Sprint(first.Keys))
			s.took("all equal after", time.Since(began))
			return nil
		case time.Since(began) > agreeTimeout:
			return fmt.Errorf("the maps of %s and %s differ %v after the last write", hosts[0].spec.Name, differ, agreeTimeout)
		}
		if err := clock.Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
}
