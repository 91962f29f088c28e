package lease_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A diskWorld has one voter whose disk the test controls, and one candidate.
type diskWorld struct {
	ann, bob *meshtest.Host
	voter    *lease.Voter
	lease    *lease.Lease
	log      logText // of the voter
}

func newDiskWorld(t *testing.T, lan *zyretest.LAN, disk func() error) *diskWorld {
	w := &diskWorld{ann: meshtest.AddHost(lan, "ann"), bob: meshtest.AddHost(lan, "bob")}
	w.voter = check.Must(lease.VoteOnDisk(w.ann.Mesh, "job", filepath.Join(w.ann.Dir, "votes"), w.log.logger(), disk))
	meshtest.Close(t, w.voter)
	w.lease = openJob(t, w.bob, lease.Options{Voters: []zyre.ID{w.ann.ID()}})
	return w
}

// wantTrouble checks that there is no term, and that both nodes know why.
func (w *diskWorld) wantTrouble(t *testing.T, want string) {
	t.Helper()
	if _, err := w.lease.Hold(within(t, time.Minute)); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("Hold returns %v, want %q", err, want)
	}
	if strings.Count(w.log.String(), want) != 1 {
		t.Errorf("want %q once in the log of the voter:\n%s", want, &w.log)
	}
}

func TestVoterOnAFullDisk(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var room atomic.Bool
		w := newDiskWorld(t, lan, func() error {
			if room.Load() {
				return nil
			}
			return errors.New("no space left")
		})
		w.wantTrouble(t, "no space left")
		room.Store(true)
		check.Must(w.lease.Hold(within(t, time.Minute)))
		if !strings.Contains(w.log.String(), "can save its state again") {
			t.Errorf("the log of the voter has:\n%s", &w.log)
		}
	})
}

func TestVoterOnASlowDisk(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		w := newDiskWorld(t, lan, func() error {
			time.Sleep(1700 * time.Millisecond)
			return nil
		})
		term := check.Must(w.lease.Hold(within(t, time.Minute)))
		time.Sleep(time.Minute)
		if term.Context().Err() != nil {
			t.Error("the term was lost")
		}
	})
}

func TestVoterOnAStuckDisk(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		moves := make(chan struct{})
		w := newDiskWorld(t, lan, func() error {
			<-moves
			return nil
		})
		check.Must(w.ann.Mesh.Serve("other", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		w.wantTrouble(t, "writing to the disk takes longer than 2s")
		for _, name := range []string{"other", "lease/job.show"} {
			check.Must(w.bob.Mesh.Call(within(t, time.Second), name, nil))
		}

		// The late write must not replace the promises of the next voter.
		file := filepath.Join(w.ann.Dir, "votes")
		if err := w.voter.Close(within(t, time.Second)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Close returns %v", err)
		}
		if _, err := lease.Vote(w.ann.Mesh, "job", file); err == nil {
			t.Fatal("a second voter starts while the first one writes")
		}
		close(moves)
		check.Must(w, w.voter.Close(t.Context()))
		meshtest.Close(t, check.Must(lease.Vote(w.ann.Mesh, "job", file)))
	})
}
