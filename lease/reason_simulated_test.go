package lease_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A logText collects the lines of a logger.
type logText struct{ hosttest.Buffer }

func (l *logText) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// wantReason checks that the error of Hold and one line of its log have a text.
func wantReason(t *testing.T, h *meshtest.Host, name string, voters []zyre.ID, want string) {
	t.Helper()
	var log logText
	l := check.Must(lease.Open(h.Mesh, name, lease.Options{Voters: voters, Logger: log.logger()}))
	defer l.Close(t.Context())
	_, err := l.Hold(within(t, time.Minute))
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), want) {
		t.Errorf("Hold returns %v, want %q", err, want)
	}
	if strings.Count(log.String(), want) != 1 {
		t.Errorf("want %q once in the log:\n%s", want, &log)
	}
}

func TestHoldReportsWhyItWaits(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts, opts := addVoters(t, lan, "ann", "bob", "cyd")
		dan := meshtest.AddHost(lan, "dan")
		wantReason(t, dan, "job", []zyre.ID{{1}, {2}, {3}}, "3 of 3 voters are not connected")
		wantReason(t, dan, "job", []zyre.ID{hosts[0].ID(), {2}, {3}}, "it needs a quorum of 2 voters, but 2 of 3 voters are not connected")
		wantReason(t, dan, "jbo", opts.Voters, "3 of 3 voters vote on a different lease name: job")
		wantReason(t, dan, "job", []zyre.ID{dan.ID()}, "is connected but does not vote")

		term := check.Must(openJob(t, hosts[1], opts).Hold(t.Context()))
		wantReason(t, dan, "job", opts.Voters, "it is held by "+hosts[1].ID().String()+" (bob)")
		wantReason(t, hosts[1], "job", opts.Voters, "this node has not closed its previous term")
		check.Must(term, term.Close(t.Context()))

		for _, h := range hosts[:2] {
			file := filepath.Join(h.Dir, "votes")
			check.Must(file, errors.Join(os.Remove(file), os.Mkdir(file, 0o700)))
		}
		wantReason(t, dan, "job", opts.Voters, "1 of 3 voters fails: the promise cannot be saved: "+filepath.Join(hosts[0].Dir, "votes"))
	})
}

func TestVotersThatAreNotOnTheListAreLogged(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts, opts := addVoters(t, lan, "ann", "bob")
		var log logText
		opts = lease.Options{Voters: opts.Voters[:1], Logger: log.logger()}
		check.Must(openJob(t, hosts[0], opts).Hold(t.Context()))
		time.Sleep(time.Minute)
		if strings.Count(log.String(), "is not in the voter list") != 1 || !strings.Contains(log.String(), "name=bob") {
			t.Errorf("the log has:\n%s", &log)
		}
	})
}

func TestNames(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := meshtest.AddHost(lan, "ann")
		opts := lease.Options{Voters: []zyre.ID{ann.ID()}}
		dir := t.TempDir()
		longest := strings.Repeat("x", 64)
		for _, name := range []string{"", "nightly backup", "a.b", "a.", "a.$ping", "a/b", "büro", longest + "x"} {
			_, opening := lease.Open(ann.Mesh, name, opts)
			_, voting := lease.Vote(ann.Mesh, name, filepath.Join(dir, "votes"))
			if opening == nil || voting == nil {
				t.Errorf("%q: Open returns %v, and Vote %v", name, opening, voting)
			}
		}
		if files := check.Must(os.ReadDir(dir)); len(files) > 0 {
			t.Errorf("Vote has left %v", files)
		}
		meshtest.Close(t, check.Must(lease.Vote(ann.Mesh, longest, filepath.Join(dir, "votes"))))
		l := check.Must(lease.Open(ann.Mesh, longest, opts))
		meshtest.Close(t, l)
		check.Must(l.Hold(within(t, time.Minute)))
	})
}
