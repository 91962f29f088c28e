package lease_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A voter's promise is already running while its response is in flight. A holder that measured
// from the response would still be working when the next term begins.
func TestLateAnswersDoNotLengthenATerm(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		voter := meshtest.AddHost(lan, "voter")
		ann := meshtest.AddHost(lan, "ann")
		bob := meshtest.AddHost(lan, "bob")
		defer check.Must(lease.Vote(voter.Mesh, "job", filepath.Join(voter.Dir, "votes"))).Close(ctx)
		opts := lease.Options{Voters: []zyre.ID{voter.ID()}}
		first := check.Must(lease.Open(ann.Mesh, "job", opts))
		defer first.Close(ctx)
		second := check.Must(lease.Open(bob.Mesh, "job", opts))
		defer second.Close(ctx)

		term := check.Must(first.Hold(ctx))
		lan.SetLink(voter.Host, ann.Host, zyretest.Link{Delay: 2500 * time.Millisecond})
		time.Sleep(10 * time.Second)
		if term.Context().Err() != nil {
			t.Fatal("the term has ended though the answers come in time")
		}
		lan.SetLink(ann.Host, voter.Host, zyretest.Link{Delay: time.Minute})
		check.Must(second.Hold(ctx))
		if term.Context().Err() == nil {
			t.Error("two nodes hold the lease")
		}
	})
}
