package lease_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// votingCandidates makes each host a voter and a candidate.
func votingCandidates(t *testing.T, hosts []*meshtest.Host) (leases []*lease.Lease) {
	var opts lease.Options
	for _, h := range hosts {
		meshtest.Close(t, check.Must(lease.Vote(h.Mesh, "job", filepath.Join(h.Dir, "votes"))))
		opts.Voters = append(opts.Voters, h.ID())
	}
	for _, h := range hosts {
		l := check.Must(lease.Open(h.Mesh, "job", opts))
		meshtest.Close(t, l)
		leases = append(leases, l)
	}
	return leases
}

// Each candidate reaches its own voter first, which splits the votes most often.
func TestHighLatencyCandidatesTakeTurns(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		link := zyretest.Link{Delay: 500 * time.Millisecond, Jitter: 50 * time.Millisecond}
		hosts := meshtest.AddLinked(lan, link, "ann", "bob", "cyd", "dan", "eve")
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
		defer cancel()
		var holders atomic.Int32
		var all sync.WaitGroup
		began := time.Now()
		for _, l := range votingCandidates(t, hosts) {
			all.Go(func() {
				term, err := l.Hold(ctx)
				if err != nil {
					t.Error(err)
					return
				}
				defer term.Close(ctx)
				defer holders.Add(-1)
				t.Logf("epoch %d begins after %v", term.Epoch(), time.Since(began))
				if holders.Add(1) > 1 {
					t.Error("two nodes hold the lease")
				}
				time.Sleep(10 * time.Second)
				if term.Context().Err() != nil {
					t.Error("the term was lost")
				}
			})
		}
		all.Wait()
	})
}

func TestHoldReportsHighLatency(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: time.Second}, "ann", "bob", "cyd")
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		_, err := votingCandidates(t, hosts)[0].Hold(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "2 of 3 voters are connected but") {
			t.Errorf("Hold returns %v", err)
		}
	})
}

func TestLeaseOutlastsLargeCallsOnTheWorstLink(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: 500 * time.Millisecond, Rate: 8000}, "ann", "bob")
		store := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
		check.Must(hosts[1].Mesh.Serve("store", store))
		term := check.Must(votingCandidates(t, hosts)[0].Hold(meshtest.Context(t)))
		var all sync.WaitGroup
		for i := range 3 {
			all.Go(func() { check.Must(hosts[0].Mesh.Call(t.Context(), "store", make([]byte, 100_000<<i))) })
		}
		all.Wait()
		if term.Context().Err() != nil {
			t.Error("the term was lost")
		}
	})
}
