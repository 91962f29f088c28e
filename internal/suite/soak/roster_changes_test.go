//go:build long

package soak

import (
	"fmt"
	"math/rand/v2"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

// rosterChanges checks that the last of the rosters that the first host gets from the owner reaches the
// directory of every member. It is for worlds of three hosts.
type rosterChanges struct{ images *meshtest.Roster }

func newRosterChanges(w *world) layer {
	l := &rosterChanges{meshtest.NewRoster(w.t, honestRules, "h0 honest", "h1 honest", "h2 honest")}
	w.reconfigure(func(_ int, cfg *zyre.Config) { cfg.Security = l.images.Config(cfg.Name).Security })
	return l
}

func (l *rosterChanges) dir(name string) rosterfile.Dir { return rosterfile.Dir(l.images.Dir(name)) }

func (l *rosterChanges) start(m *member) error {
	if m.host != 0 {
		return nil
	}
	m.every(10, func(_ *rand.Rand, n int) {
		owner := l.dir(meshtest.Owner)
		err := roster.SetRules(string(owner), fmt.Sprintf("%shonest call edition%d\n", honestRules, n))
		if err == nil {
			err = l.dir("h0").Save(check.Must(owner.Load()))
		}
		if err != nil {
			m.broken("%s: %v", m.run, err)
		}
	})
	return nil
}

func (l *rosterChanges) unsettled(w *world) error {
	want := check.Must(l.dir(meshtest.Owner).Load()).Serial
	for _, m := range w.members {
		if got := check.Must(l.dir(m.node.Name()).Load()).Serial; got != want {
			return fmt.Errorf("%s has saved the roster %d, want %d", m.run, got, want)
		}
	}
	return nil
}
