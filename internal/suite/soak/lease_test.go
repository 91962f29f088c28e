//go:build long

package soak

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zyre"
)

// leases checks that terms never overlap, that epochs grow, and that the lease has a holder in
// the end. The first three hosts vote unless they are leaves, and a holder steps down after a while.
type leases struct {
	holder *member
	term   *lease.Term
}

func (l *leases) held() bool {
	return l.term != nil && l.holder.ctx.Err() == nil && l.term.Context().Err() == nil
}

func (l *leases) start(m *member) error {
	voters := []zyre.ID{hostID(0), hostID(1), hostID(2)}
	voters = voters[:min(len(voters), len(m.members)-m.leaves)]
	if m.host < len(voters) {
		voter, err := lease.Vote(m.mesh, "job", filepath.Join(m.dir, "votes"))
		if err != nil {
			return err
		}
		m.atEnd(voter.Close)
	}
	job, err := lease.Open(m.mesh, "job", lease.Options{Voters: voters, Logger: m.log})
	if err != nil {
		return err
	}
	m.atEnd(job.Close)
	m.work.Go(func() {
		for m.ctx.Err() == nil {
			if term, err := job.Hold(m.ctx); err == nil {
				l.serve(m, term)
			}
		}
	})
	return nil
}

func (l *leases) serve(m *member, term *lease.Term) {
	defer term.Close(context.Background())
	m.note(func() {
		if l.held() {
			m.broken("%s begins a term while %s holds the lease", m.run, l.holder.run)
		}
		if l.term != nil && term.Epoch() <= l.term.Epoch() {
			m.broken("epoch %d follows %d", term.Epoch(), l.term.Epoch())
		}
		l.holder = m
		l.term = term
	})
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	context.AfterFunc(term.Context(), cancel)
	clock.Sleep(ctx, 40*m.pace)
	m.note(func() {
		if m.calm && term.Context().Err() != nil {
			m.broken("%s loses the lease without a fault", m.run)
		}
	})
}

func (l *leases) unsettled(*world) error {
	if !l.held() {
		return errors.New("the lease has no holder")
	}
	return nil
}
