package lease_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zyretest"
)

func setRoundTrip(lan *zyretest.LAN, from *meshtest.Host, to []*meshtest.Host, trip time.Duration) {
	for _, h := range to {
		lan.SetLink(from.Host, h.Host, zyretest.Link{Delay: trip / 2})
		lan.SetLink(h.Host, from.Host, zyretest.Link{Delay: trip / 2})
	}
}

func TestLongestRoundTrips(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		voters, opts := addVoters(t, lan, "ann", "bob", "cyd", "dan", "eve")
		far := meshtest.AddHost(lan, "far")
		time.Sleep(6 * time.Second)
		setRoundTrip(lan, far, voters, 1790*time.Millisecond)
		term := check.Must(openJob(t, far, opts).Hold(within(t, time.Minute)))
		time.Sleep(10 * time.Second)
		setRoundTrip(lan, far, voters, 2980*time.Millisecond)
		time.Sleep(5 * time.Minute)
		if err := term.Context().Err(); err != nil {
			t.Error(context.Cause(term.Context()))
		}
	})
}

func TestFailover(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		voters, opts := addVoters(t, lan, "ann", "bob", "cyd")
		term := check.Must(openJob(t, voters[0], opts).Hold(t.Context()))
		time.Sleep(10*time.Second + 10*time.Millisecond) // a renewal has just been answered
		lan.Partition(voters[0].Host)
		cut := time.Now()
		lost := make(chan time.Duration, 1)
		context.AfterFunc(term.Context(), func() { lost <- time.Since(cut) })
		check.Must(openJob(t, voters[1], opts).Hold(t.Context()))
		if began := time.Since(cut); began < 4900*time.Millisecond || began > 6*time.Second {
			t.Errorf("the next term begins after %v", began)
		}
		if after := <-lost; after > 4*time.Second || !errors.Is(context.Cause(term.Context()), lease.ErrLost) {
			t.Errorf("the term ends after %v with %v", after, context.Cause(term.Context()))
		}
	})
}

// The links to one voter and to one candidate stall while their connections stay open.
func TestStuckNodesDoNotBlockOthers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		voters, opts := addVoters(t, lan, "ann", "bob", "cyd")
		stuck := meshtest.AddHost(lan, "stuck")
		dan := meshtest.AddHost(lan, "dan")
		time.Sleep(6 * time.Second)
		for _, h := range voters {
			lan.SetLink(h.Host, stuck.Host, zyretest.Link{Rate: 1})
		}
		lan.SetLink(dan.Host, voters[2].Host, zyretest.Link{Rate: 1})
		go openJob(t, stuck, opts).Hold(t.Context())
		l := openJob(t, dan, opts)
		for range 10 {
			term := check.Must(l.Hold(within(t, 3*time.Second)))
			time.Sleep(5 * time.Second)
			if err := errors.Join(term.Context().Err(), term.Close(within(t, 2*time.Second))); err != nil {
				t.Fatal(err)
			}
		}
		lan.Heal()
	})
}

func TestWallClocksDoNotMatter(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts, opts := addVoters(t, lan, "ann", "bob")
		cyd := meshtest.AddHost(lan, "cyd")
		file := filepath.Join(cyd.Dir, "votes")
		voter := check.Must(lease.Vote(cyd.Mesh, "job", file))
		opts.Voters = append(opts.Voters, cyd.ID())
		term := check.Must(openJob(t, hosts[0], opts).Hold(t.Context()))
		rival := openJob(t, hosts[1], opts)
		for _, year := range []int{1970, 2199, 1900} {
			for i, h := range []*meshtest.Host{hosts[0], hosts[1], cyd} {
				h.SetClock(time.Date(year, time.Month(1+i), 1, 0, 0, 0, 0, time.UTC))
			}
			check.Must(voter, voter.Close(t.Context()))
			voter = check.Must(lease.Vote(cyd.Mesh, "job", file))
			if _, err := rival.Hold(within(t, 20*time.Second)); err == nil || term.Context().Err() != nil {
				t.Errorf("in %d, the rival gets %v, and the term has %v", year, err, term.Context().Err())
			}
		}
		meshtest.Close(t, voter)
	})
}
