//go:build long

package soak

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	storedValues = 2000   // retained by the second host
	storedKeys   = 20_000 // in a map that only it has open
	storedLevels = 5      // that their topics have in common
	storedMap    = "stored"

	greedyNodes = 3
	greedyTime  = 2 * time.Second // of each node
	// greedyInterval is the time between two requests of a node.
	greedyInterval = 2 * time.Millisecond

	// maxWork is what one key may cause in the two layers that it searches. The rest is for requests that
	// began within the budget, and for the honest members.
	maxWork = 2*(fairshare.WorkBurst+greedyNodes*greedyTime/fairshare.WorkDivisor) + 50*time.Millisecond
)

// checkWork lets the hostile member search a host's stored state as fast as it can, with one node after
// another. The work is counted, not timed. An honest member must still get all of that state without delay.
func (s *siege) checkWork() {
	var store, reader *member
	s.locked(func() {
		store = s.members[1]
		reader = s.members[2]
	})
	s.storeState(store)

	before := fairshare.Charged()
	var hasSearched atomic.Bool
	host := s.lan.Host("greedy", func(ctx context.Context, _ string) error {
		cfg := s.images.Unchecked(hostileName)
		cfg.Discard = true
		return searchGreedily(ctx, cfg, &hasSearched)
	})
	for range greedyNodes - 1 {
		host.Start()
		time.Sleep(greedyTime)
		host.Stop()
	}
	host.Start()
	time.Sleep(greedyTime)
	work := fairshare.Charged() - before
	s.readStoredState(reader)
	host.Stop()

	s.t.Logf("the searches have caused %v of work", work)
	if work > maxWork {
		s.broken("one key has caused %v of work, and the limit is %v", work, maxWork)
	}
	if work < 2*fairshare.WorkBurst || !hasSearched.Load() {
		s.broken("only %v of work was counted, so a layer does not charge for its searches", work)
	}
}

func (s *siege) storeState(m *member) {
	sm := check.Must(shared.Open(m.ctx, m.mesh, storedMap, shared.Options{Logger: m.log}))
	s.t.Cleanup(func() { sm.Close(m.ctx) })
	for i := range storedKeys {
		if err := sm.Set(m.ctx, fmt.Sprint(i), nil); err != nil {
			s.t.Fatal(err)
		}
	}
	for i := range storedValues {
		if err := m.node.PublishRetained(fmt.Sprint(strings.Repeat("a/", storedLevels), i), []byte("1")); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *siege) readStoredState(m *member) {
	ctx, cancel := context.WithTimeout(m.ctx, time.Second)
	defer cancel()
	sub := check.Must(m.node.Subscribe("a/#"))
	defer sub.Close()
	values := 0
	for _, err := range sub.Messages(ctx) {
		if err != nil {
			s.broken("%s has received %d of %d retained values: %v", m.run, values, storedValues, err)
			return
		}
		values++
		if values == storedValues {
			break
		}
	}
	for _, err := range m.mesh.Stream(ctx, naming.MapService+storedMap+".read", []byte("1999")) {
		if err != nil {
			s.broken("%s cannot read the map: %v", m.run, err)
		}
	}
}

// searchGreedily asks for retained values and map keys that do not exist, until ctx ends.
func searchGreedily(ctx context.Context, cfg zyre.Config, hasSearched *atomic.Bool) error {
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	mesh, err := service.Of(node)
	if err != nil {
		return err
	}
	done := make(chan struct{})
	defer func() { <-done }()
	go func() {
		defer close(done)
		for ; ctx.Err() == nil; clock.Sleep(ctx, greedyInterval) {
			for _, err := range mesh.Stream(ctx, naming.MapService+storedMap+".read", []byte("none")) {
				hasSearched.CompareAndSwap(false, err == nil)
			}
		}
	}()
	for ctx.Err() == nil {
		sub, err := node.Subscribe("none")
		if err != nil {
			return err
		}
		for shape := range 1 << storedLevels {
			var filter strings.Builder
			for level := range storedLevels {
				filter.WriteString([]string{"a/", "+/"}[shape>>level&1])
			}
			sub.Add(filter.String() + "+/none")
		}
		clock.Sleep(ctx, 25*greedyInterval)
		sub.Close()
	}
	return nil
}
