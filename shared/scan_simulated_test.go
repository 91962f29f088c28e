package shared

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestListingsWaitOnlyForTheBudgetOfTheirCaller(t *testing.T) {
	const debt = time.Second
	for _, endpoint := range []string{"sync", "read"} {
		simulate(t, func(s *scene) {
			m := s.open(s.host("keeper", 0))
			s.set(m, "k", "v")
			greedy := s.host("greedy", 0)
			other := s.host("other", 0)
			time.Sleep(5 * time.Second)
			list := func(h *meshtest.Host) time.Duration {
				began := time.Now()
				for _, err := range h.Mesh.Stream(s.Context(), m.endpoint(endpoint), nil) {
					s.must(err)
				}
				return time.Since(began)
			}
			peer, _ := m.node.Peer(greedy.Mesh.Node().ID())
			owner := fairshare.OwnerAt(m.key, peer.Endpoint)
			m.input(func(now mono.Time) { m.readers.work.Charge(now, owner, fairshare.WorkBurst+debt/fairshare.WorkDivisor) })

			before := fairshare.Charged()
			if took := list(other); took > debt/4 {
				s.Errorf("%s of another host took %v", endpoint, took)
			}
			if got, want := fairshare.Charged()-before, listingTime(1, 1); got != want {
				s.Errorf("%s was charged %v, want %v", endpoint, got, want)
			}
			if took := list(greedy); took < debt/2 {
				s.Errorf("%s of a host over its budget took %v", endpoint, took)
			}
		})
	}
}

// A watcher must never report the old value of a key that it has not reported.
func TestAWatcherStartsConsistentlyWhileKeysChange(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("keeper", 0))
		for i := range 3 {
			s.set(m, fmt.Sprint("k", i), "old")
		}
		// As if these writes had happened in a pause of the listing.
		w := newWatcher(selection{}, nil)
		m.scan(func() { m.watchers.add(w) })
		defer m.endWatcher(w)
		s.must(m.Delete(s.Context(), "k0"))
		s.set(m, "k1", "new")
		m.scan(func() { m.startWatcher(w) })

		changes, _, err := m.nextChanges(s.Context(), w, 10)
		s.must(err)
		if len(changes) != 2 || string(changes[0].New.Value) != "new" {
			s.Errorf("the initial changes are %v, want k1 and k2", changes)
		}
		if len(w.pending) != 0 {
			s.Errorf("%d changes would follow", len(w.pending))
		}
	})
}
