package tester

import (
	"slices"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// checkLeaders checks that all of our nodes in a group agree on its leader, if the group has a contender. The
// leader must be our contender with the lowest ID, or a C node with a lower one. It is called once the mesh is
// fully connected and stable.
func (w *World) checkLeaders() {
	for _, h := range w.hosts {
		if h.engine == nil || !h.alive {
			continue
		}
		for _, g := range h.talkerApp.own {
			if due, hasContender := w.expectedLeader(g, h.spec.Mesh); hasContender {
				w.checkFollows(h, g, due)
			}
		}
	}
}

// expectedLeader returns our node that should lead a group: the contender with the lowest ID. It returns the zero
// ID if other implementations decide, and false if there is no contender.
func (w *World) expectedLeader(group, mesh string) (lowest zre.ID, hasContender bool) {
	for _, h := range w.hosts {
		if !h.alive || h.spec.Mesh != mesh || !slices.Contains(h.spec.Contests, group) || !slices.Contains(h.talkerApp.own, group) {
			continue
		}
		hasContender = true
		isLowest := lowest.IsZero() || h.id.Compare(lowest) < 0
		if h.engine != nil && isLowest {
			lowest = h.id
		}
	}
	return lowest, hasContender
}

func (w *World) checkFollows(h *host, group string, due zre.ID) {
	led, _ := h.engine.Leader(group)
	if led == due {
		w.checkAgrees(h, group, led)
		return
	}
	i := slices.IndexFunc(w.hosts, func(o *host) bool { return o.alive && o.id == led })
	switch {
	case i < 0 || w.hosts[i].engine != nil:
		w.fail("leader", h, "%s leads %s, not %s", history.Short(led), group, history.Short(due))
	case !due.IsZero() && led.Compare(due) > 0:
		w.fail("leader", h, "%s leads %s, although %s has a lower ID", history.Short(led), group, history.Short(due))
	default:
		w.checkAgrees(h, group, led)
	}
}

// checkAgrees compares the leader of h with those of the other nodes.
func (w *World) checkAgrees(h *host, group string, led zre.ID) {
	for _, o := range w.hosts[:h.n] {
		if o.engine == nil || !o.alive || o.spec.Mesh != h.spec.Mesh || !slices.Contains(o.talkerApp.own, group) {
			continue
		}
		if other, _ := o.engine.Leader(group); other != led {
			w.fail("leader", h, "%s leads %s, but according to %s the leader is %s", history.Short(led), group, history.Short(o.id), history.Short(other))
		}
	}
}
