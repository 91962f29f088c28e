package swarm

import (
	"context"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/zre"
)

// slot is a position in the pool that runs one node at a time.
type slot struct {
	name     string
	id       zre.ID
	life     uint32
	listen   string // address of the last node, to be used again
	up       bool
	killable bool      // its node has a process of its own, which can be killed
	home     *nodeHost // nil after a kill
}

// ledGroup is the group of all nodes. Half of them want to lead it.
const ledGroup = "LED"

// talk is the behavior that the Guide describes.
var talk = actor.Talk{Greet: true, Answer: true, Churn: groups}

// toggle ends the node or starts one.
func (s *swarm) toggle(ctx context.Context) error {
	sl := s.slots[s.rng.IntN(len(s.slots))]
	switch {
	case !sl.up:
		return s.start(ctx, sl)
	case sl.killable && s.rng.IntN(2) == 0:
		sl.up = false
		home := sl.home
		sl.home = nil
		return home.kill()
	default:
		sl.up = false
		return s.ask(ctx, sl, actor.Ask{Do: actor.Close, Name: sl.name})
	}
}

// start starts the next node of a slot, half of the time with the same ID, and half of
// the time at the same address. A node can therefore return on a different port, and a new node can
// reuse an old node's port.
func (s *swarm) start(ctx context.Context, sl *slot) error {
	if sl.home == nil {
		home, err := s.startProcess()
		if err != nil {
			return err
		}
		sl.home = home
	}
	if sl.life == 0 || s.rng.IntN(2) == 0 {
		sl.id = actor.RandomID(s.rng)
		sl.life = 0
	}
	sl.life++
	spec := actor.Spec{
		Name: sl.name, ID: sl.id.String(), Life: sl.life, Mesh: "swarm", Interface: "lo", BeaconPort: s.cfg.Port,
		Seed: s.rng.Uint64(), Talk: talk,
	}
	if s.rng.IntN(2) == 0 {
		spec.Listen = sl.listen
	}
	if s.rng.IntN(2) == 0 {
		spec.Contest = []string{ledGroup}
	} else {
		spec.Groups = []string{ledGroup}
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	place, err := actor.Launch(ctx, sl.home, spec)
	if err != nil && spec.Listen != "" {
		// Another program may have the port by now. The attempt counts as a run.
		spec.Listen = ""
		sl.life++
		spec.Life = sl.life
		place, err = actor.Launch(ctx, sl.home, spec)
	}
	if err != nil {
		return fmt.Errorf("starting %s: %w", sl.name, err)
	}
	sl.up = true
	sl.listen = ""
	if len(place.Endpoints) > 0 {
		sl.listen = place.Endpoints[0][strings.LastIndexByte(place.Endpoints[0], ':'):]
	}
	return nil
}

func (s *swarm) ask(ctx context.Context, sl *slot, ask actor.Ask) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if err := sl.home.Do(ctx, ask, nil); err != nil {
		return fmt.Errorf("asking %s to %s: %w", sl.name, ask.Do, err)
	}
	return nil
}
