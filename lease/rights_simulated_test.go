package lease_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	voteRule = "voter vote job\n"
	allRules = voteRule + "gw hold job\n"
)

// A ruledMesh has the members gw, s1, and three with the role voter.
type ruledMesh struct {
	*meshtest.Roster
	t   *testing.T
	lan *zyretest.LAN
}

func simulateRules(t *testing.T, rules string, play func(t *testing.T, m ruledMesh)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		play(t, ruledMesh{meshtest.NewRoster(t, rules, "gw", "s1", "v1 voter", "v2 voter", "v3 voter"), t, lan})
	})
}

// start adds a host with a node and its services.
func (m ruledMesh) start(name string, cfg zyre.Config) *meshtest.Host {
	h := new(meshtest.Host)
	cfg.Discard = true
	h.Host = m.lan.Host(name, func(ctx context.Context, dir string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		h.Dir = dir
		h.Mesh = check.Must(service.Attach(node, service.Options{}))
		<-ctx.Done()
		return h.Mesh.Close(ctx)
	})
	return h
}

// vote starts a voter for each configuration. end closes them.
func (m ruledMesh) vote(configs ...zyre.Config) (opts lease.Options, end func()) {
	var voters []*lease.Voter
	for i, cfg := range configs {
		h := m.start("voter"+string(rune('a'+i)), cfg)
		voters = append(voters, check.Must(lease.Vote(h.Mesh, "job", filepath.Join(h.Dir, "votes"))))
		opts.Voters = append(opts.Voters, h.ID())
	}
	return opts, func() {
		for _, v := range voters {
			if err := v.Close(m.t.Context()); err != nil {
				m.t.Error(err)
			}
		}
	}
}

// hold waits for a term for 12 s, which is enough for new voters.
func hold(t *testing.T, l *lease.Lease) (*lease.Term, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 12*time.Second)
	defer cancel()
	return l.Hold(ctx)
}

func wantNoTerm(t *testing.T, l *lease.Lease, reason string) {
	t.Helper()
	if _, err := hold(t, l); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), reason) {
		t.Errorf("got %v, want no term because %s", err, reason)
	}
}

func TestVoterPromisesOnlyToAuthorizedHolders(t *testing.T) {
	simulateRules(t, allRules, func(t *testing.T, m ruledMesh) {
		opts, end := m.vote(m.Config("v1"))
		defer end()
		checked := m.start("checked", m.Config("s1"))
		if _, err := lease.Vote(checked.Mesh, "job", filepath.Join(checked.Dir, "votes")); !errors.Is(err, roster.ErrDenied) {
			t.Errorf("Vote: %v", err)
		}
		own := check.Must(lease.Open(checked.Mesh, "job", opts))
		defer own.Close(t.Context())
		if _, err := hold(t, own); !errors.Is(err, roster.ErrDenied) {
			t.Errorf("Hold: %v", err)
		}

		l := check.Must(lease.Open(m.start("unchecked", m.Unchecked("s1")).Mesh, "job", opts))
		defer l.Close(t.Context())
		wantNoTerm(t, l, `s1 may not hold "job"`)
		m.SetRules(voteRule + "s1 hold job")
		term := check.Must(hold(t, l))
		m.SetRules(allRules)
		time.Sleep(7 * time.Second)
		if cause := context.Cause(term.Context()); !errors.Is(cause, lease.ErrLost) {
			t.Errorf("the voter renews a promise against the rules: %v", cause)
		}
	})
}

func TestChangedRulesEndATermAndAWait(t *testing.T) {
	simulateRules(t, allRules, func(t *testing.T, m ruledMesh) {
		opts, end := m.vote(m.Config("v1"))
		defer end()
		l := check.Must(lease.Open(m.start("gw", m.Config("gw")).Mesh, "job", opts))
		defer l.Close(t.Context())
		term := check.Must(hold(t, l))
		waited := make(chan error, 1)
		go func() {
			_, err := hold(t, l)
			waited <- err
		}()
		time.Sleep(time.Second)
		m.SetRules(voteRule)
		if err := <-waited; !errors.Is(err, roster.ErrDenied) {
			t.Errorf("the wait ends with %v", err)
		}
		if cause := context.Cause(term.Context()); !errors.Is(cause, roster.ErrDenied) || !errors.Is(cause, lease.ErrLost) {
			t.Errorf("the term ends with %v", cause)
		}
		check.Must(0, term.Close(t.Context()))
		m.SetRules(allRules)
		time.Sleep(2 * time.Second)
		if next := check.Must(hold(t, l)); next.Epoch() <= term.Epoch() {
			t.Errorf("epoch %d after %d", next.Epoch(), term.Epoch())
		}
	})
}

func TestCandidateCountsOnlyAuthorizedVoters(t *testing.T) {
	simulateRules(t, allRules, func(t *testing.T, m ruledMesh) {
		opts, end := m.vote(m.Unchecked("s1"))
		defer end()
		l := check.Must(lease.Open(m.start("gw", m.Config("gw")).Mesh, "job", opts))
		defer l.Close(t.Context())
		wantNoTerm(t, l, `is not counted: s1 may not vote "job"`)
		m.SetRules(allRules + "s1 vote job")
		term := check.Must(hold(t, l))
		m.SetRules(allRules)
		time.Sleep(7 * time.Second)
		if cause := context.Cause(term.Context()); !errors.Is(cause, lease.ErrLost) {
			t.Errorf("the candidate counts renewals against the rules: %v", cause)
		}
	})
}

func TestOneMemberIsNotAQuorum(t *testing.T) {
	simulateRules(t, allRules, func(t *testing.T, m ruledMesh) {
		opts, end := m.vote(m.Unchecked("v1"), m.Unchecked("v1"))
		defer end()
		opts.Voters = append(opts.Voters, zyre.ID{3})
		l := check.Must(lease.Open(m.start("gw", m.Config("gw")).Mesh, "job", opts))
		defer l.Close(t.Context())
		wantNoTerm(t, l, "v1 counts as only 1 of the voters")
		for _, rules := range []string{"v1 vote job\ngw hold job", ""} {
			m.SetRules(rules)
			time.Sleep(2 * time.Second)
			check.Must(0, check.Must(hold(t, l)).Close(t.Context()))
		}
	})
}
