package lease_test

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// addVoters adds hosts that vote on the lease "job".
func addVoters(t *testing.T, lan *zyretest.LAN, names ...string) (hosts []*meshtest.Host, opts lease.Options) {
	for _, name := range names {
		h := meshtest.AddHost(lan, name)
		meshtest.Close(t, check.Must(lease.Vote(h.Mesh, "job", filepath.Join(h.Dir, "votes"))))
		hosts = append(hosts, h)
		opts.Voters = append(opts.Voters, h.ID())
	}
	return hosts, opts
}

func openJob(t *testing.T, h *meshtest.Host, opts lease.Options) *lease.Lease {
	l := check.Must(lease.Open(h.Mesh, "job", opts))
	meshtest.Close(t, l)
	return l
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func ended() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// Voters cannot tell the Leases of one node apart, nor the calls of one Lease.
func TestOneNodeHasOneTermAtATime(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		_, opts := addVoters(t, lan, "ann", "bob", "cyd")
		dan := meshtest.AddHost(lan, "dan")
		var holders atomic.Int32
		var last atomic.Uint64
		work := func(l *lease.Lease) {
			term := check.Must(l.Hold(within(t, 10*time.Minute)))
			defer term.Close(t.Context())
			defer holders.Add(-1)
			if holders.Add(1) > 1 || last.Swap(term.Epoch()) >= term.Epoch() {
				t.Errorf("epoch %d overlaps or repeats another", term.Epoch())
			}
			time.Sleep(time.Second)
		}
		var all sync.WaitGroup
		for range long.Pick(6, 32) {
			l := openJob(t, dan, opts)
			all.Go(func() { work(l) })
			all.Go(func() { work(l) })
		}
		all.Wait()
		if _, err := lease.Open(dan.Mesh, "job", lease.Options{Voters: opts.Voters[:1]}); err == nil {
			t.Error("the node opens the lease with a second list of voters")
		}
	})
}

func TestCloseLeavesOtherTermsAlone(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts, opts := addVoters(t, lan, "ann", "bob", "cyd")
		first := openJob(t, hosts[0], opts)
		second := openJob(t, hosts[0], opts)
		old := check.Must(first.Hold(t.Context()))
		var waiting sync.WaitGroup
		waiting.Go(func() {
			if _, err := first.Hold(t.Context()); !errors.Is(err, zyre.ErrClosed) {
				t.Errorf("Hold during Close returns %v", err)
			}
		})
		time.Sleep(time.Second)
		if err := first.Close(t.Context()); err != nil || old.Context().Err() == nil {
			t.Errorf("Close returns %v, and the context of its term %v", err, old.Context().Err())
		}
		waiting.Wait()

		next := check.Must(second.Hold(t.Context()))
		until := old.Until()
		if err := errors.Join(old.Close(t.Context()), first.Close(t.Context())); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute)
		if next.Context().Err() != nil || old.Until() != until {
			t.Error("the closed term and the next one affect each other")
		}
		if _, err := first.Hold(ended()); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("Hold after Close returns %v", err)
		}
	})
}

// The steps cover looking, taking and holding, and one voter never answers.
func TestCloseAtAnyMoment(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts, opts := addVoters(t, lan, "ann", "bob", "cyd")
		time.Sleep(6 * time.Second)
		lan.SetLink(hosts[0].Host, hosts[1].Host, zyretest.Link{Delay: 200 * time.Millisecond})
		lan.Partition(hosts[2].Host)
		for after := time.Duration(0); after < 2*time.Second; after += 50 * time.Millisecond {
			l := openJob(t, hosts[0], opts)
			var all sync.WaitGroup
			var term *lease.Term
			all.Go(func() { term, _ = l.Hold(t.Context()) })
			time.Sleep(after)
			began := time.Now()
			all.Go(func() { _ = l.Close(ended()) })
			all.Go(func() { _ = l.Close(ended()) })
			all.Wait()
			if time.Since(began) > 0 || term != nil && term.Context().Err() == nil {
				t.Errorf("after %v, Close takes %v or leaves a term running", after, time.Since(began))
			}
			// The next node does not have to wait until a promise runs out.
			successor := openJob(t, hosts[1], opts)
			check.Must(successor.Hold(within(t, 4*time.Second)))
			check.Must(successor, successor.Close(t.Context()))
		}
	})
}

func TestHoldEndsWithItsMeshOrNode(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := meshtest.AddHost(lan, "ann")
		bob := meshtest.AddHost(lan, "bob")
		for h, end := range map[*meshtest.Host]func(context.Context) error{ann: ann.Mesh.Close, bob: bob.Mesh.Node().Close} {
			l := openJob(t, h, lease.Options{Voters: []zyre.ID{{1}}})
			time.AfterFunc(5*time.Second, func() { _ = end(t.Context()) })
			if _, err := l.Hold(within(t, time.Minute)); !errors.Is(err, zyre.ErrClosed) {
				t.Errorf("Hold returns %v", err)
			}
		}
	})
}

func TestSecondCloseLeavesTheNextVoterAlone(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := meshtest.AddHost(lan, "ann")
		file := filepath.Join(ann.Dir, "votes")
		old := check.Must(lease.Vote(ann.Mesh, "job", file))
		_ = old.Close(ended())
		meshtest.Close(t, check.Must(lease.Vote(ann.Mesh, "job", file)))
		if err := old.Close(t.Context()); err != nil {
			t.Error(err)
		}
		if _, err := openJob(t, ann, lease.Options{Voters: []zyre.ID{ann.ID()}}).Hold(within(t, time.Minute)); err != nil {
			t.Error(err)
		}
	})
}

func TestTermEndsWithItsMesh(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		_, opts := addVoters(t, lan, "ann")
		bob := meshtest.AddHost(lan, "bob")
		l := openJob(t, bob, opts)
		term := check.Must(l.Hold(within(t, time.Minute)))
		time.AfterFunc(5*time.Second, func() { _ = bob.Mesh.Close(t.Context()) })
		began := time.Now()
		_, err := l.Hold(within(t, time.Minute)) // waits behind the term
		if took := time.Since(began); !errors.Is(err, zyre.ErrClosed) || took > 5100*time.Millisecond {
			t.Errorf("Hold returned %v after %v", err, took)
		}
		if cause := context.Cause(term.Context()); !errors.Is(cause, lease.ErrLost) || !errors.Is(cause, zyre.ErrClosed) {
			t.Errorf("the term ended with %v", cause)
		}
	})
}

func TestShutdownEndsATermAfterTheHandlersOfAnOlderEndpoint(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		_, opts := addVoters(t, lan, "ann")
		bob := meshtest.AddHost(lan, "bob")
		var term *lease.Term
		check.Must(bob.Mesh.Serve("work", func(context.Context, *service.Request) ([]byte, error) {
			time.Sleep(5 * time.Second)
			return nil, term.Context().Err()
		}))
		bob.Mesh.Node().OnShutdown("cleanup", func(context.Context) error { return nil })
		term = check.Must(openJob(t, bob, opts).Hold(within(t, time.Minute)))
		time.AfterFunc(time.Second, func() { _ = bob.Mesh.Node().Shutdown(t.Context()) })
		_, err := bob.Mesh.Call(t.Context(), "work", nil)
		check.NoError(t, err)
		check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
		if cause := context.Cause(term.Context()); !errors.Is(cause, lease.ErrLost) || !errors.Is(cause, zyre.ErrClosed) {
			t.Errorf("the term ended with %v", cause)
		}
	})
}
