package actor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/tester/internal/impostor"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/tester/internal/workload"
	"github.com/zyremesh/go-zyre/zre"
)

// House is a Home in this process. Its actors share one Recorder.
type House struct {
	rec     *Recorder
	station workload.Station // runs instead of actors in scenarios on slow links

	mu     sync.Mutex
	actors map[string]*actor // guarded by mu
	closed bool              // guarded by mu
}

// NewHouse returns a house without actors.
func NewHouse(rec *Recorder) *House {
	return &House{rec: rec, actors: map[string]*actor{}}
}

// Do implements Home.
func (h *House) Do(ctx context.Context, ask Ask, answer any) error {
	v, err := h.do(ctx, ask)
	if err != nil || answer == nil || v == nil {
		return err
	}
	// The answer goes through JSON, as from another process, so both kinds of Home behave
	// alike.
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, answer)
}

func (h *House) do(ctx context.Context, ask Ask) (any, error) {
	switch ask.Do {
	case Start:
		return h.start(ctx, ask.Spec)
	case Greetings, Beacons, Waste:
		return runImpostor(ctx, ask)
	case workload.Request:
		ctx, cancel := context.WithTimeout(ctx, ask.Within)
		defer cancel()
		return h.station.Do(ctx, workload.Step(ask.Name), ask.Count)
	}
	a, err := h.find(ask.Name)
	if err != nil {
		return nil, err
	}
	switch ask.Do {
	case Close:
		return nil, h.dismiss(ctx, a)
	case Pause, Resume:
		return nil, a.do(ctx, func() { a.paused = ask.Do == Pause })
	case Hush:
		return nil, a.do(ctx, func() { a.quietMode = true })
	case View:
		return a.node.Peers(), nil
	case Stats:
		return a.node.Stats(), nil
	case Write, Read:
		return a.useMap(ctx, ask)
	}
	if ask.Do == Say && ask.Group != "" {
		return nil, a.do(ctx, func() {
			for range ask.Count {
				a.shout(ask.Group)
			}
		})
	}
	peer, err := zre.ParseID(ask.Peer)
	if err != nil {
		return nil, err
	}
	switch ask.Do {
	case Say:
		return nil, a.do(ctx, func() {
			for range ask.Count {
				err = errors.Join(err, a.whisper(peer, content{kind: sayWord}))
			}
		})
	case Reach:
		return a.reach(ctx, peer, ask.Within)
	case Probe:
		return a.probeOften(ctx, peer, ask)
	}
	return nil, fmt.Errorf("actor: unknown request %q", ask.Do)
}

// start starts an actor. If an actor of that name is closing, start returns an error
// instead of waiting.
func (h *House) start(ctx context.Context, spec *Spec) (any, error) {
	if spec == nil || spec.Name == "" {
		return nil, errors.New("actor: start requires a spec with a name")
	}
	h.mu.Lock()
	taken := h.actors[spec.Name] != nil || h.closed
	h.mu.Unlock()
	if taken {
		return nil, fmt.Errorf("actor: node %s already exists, or the process is exiting", spec.Name)
	}
	a, err := start(ctx, *spec, h.rec)
	if err != nil {
		return nil, err
	}
	h.mu.Lock()
	h.actors[spec.Name] = a
	h.mu.Unlock()
	return a.place(), nil
}

// dismiss stops an actor. If ctx expires first, the actor is kept so that the call can be retried.
func (h *House) dismiss(ctx context.Context, a *actor) error {
	err := a.close(ctx)
	select {
	case <-a.ended:
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.actors[a.spec.Name] == a {
			delete(h.actors, a.spec.Name)
		}
	default:
	}
	return err
}

func (h *House) find(name string) (*actor, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if a := h.actors[name]; a != nil {
		return a, nil
	}
	return nil, fmt.Errorf("actor: unknown node %q", name)
}

// Close stops all actors gracefully, and rejects new ones.
func (h *House) Close() error {
	h.mu.Lock()
	h.closed = true
	all := slices.Collect(maps.Values(h.actors))
	clear(h.actors)
	h.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), 2*closeTimeout)
	defer cancel()
	return errors.Join(together.Each(all, func(a *actor) error { return a.close(ctx) }), h.station.Close())
}

// runImpostor carries out the requests of package impostor.
func runImpostor(ctx context.Context, ask Ask) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, ask.Within)
	defer cancel()
	switch ask.Do {
	case Beacons:
		return impostor.Beacons(ctx, ask.Where)
	case Waste:
		return impostor.Waste(ctx, ask.Where)
	}
	peer, err := zre.ParseID(ask.Peer)
	if err != nil {
		return nil, err
	}
	return impostor.Greetings(ctx, ask.Where, []zre.ID{peer})
}
