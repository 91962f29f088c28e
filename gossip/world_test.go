package gossip

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// TestWorld runs nodes, hubs of this library and hubs like those of CZMQ in a random world: they
// start, leave and crash, connections break, and hubs restart. After that, all running nodes have
// to connect within five seconds. In the end, dead tuples must be forgotten, and only messages
// that keep connections alive may be sent.
func TestWorld(t *testing.T) {
	seeds := long.Pick(30, uint64(300))
	for seed := range seeds {
		w := newWorld(seed)
		w.trouble(60)
		w.quiet()
		w.run(5 * time.Second)
		err := w.strangers()
		w.run(DefaultDead + DefaultHidden + unreachableTimeout)
		w.said = 0
		w.run(time.Minute)
		if err = cmp.Or(err, w.verdict()); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, w.state())
		}
	}
}

// world is the network with its parties. Messages take a millisecond. Simultaneous events
// happen in the order of the parties' numbers.
type world struct {
	rng     *rand.Rand
	now     mono.Time
	parties []*party // by number
	wires   []*worldWire
	mail    []letter
	said    int // number of messages other than PING, PONG and repeated publications
}

// party is a node, a hub of this library, or a hub like that of CZMQ.
type party struct {
	w     *world
	index int
	id    zre.ID // zero for a hub that is not a peer
	ep    zre.Endpoint
	e     *Engine
	czmq  *czmqHub // instead of e
	fx    Effects
	next  Link
	alive bool
	met   map[*party]bool
}

func newWorld(seed uint64) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 5))}
	kinds := []int{1 + w.rng.IntN(2), w.rng.IntN(2)} // hubs of this library, and like those of CZMQ
	var hubs []zre.Endpoint
	for kind, count := range kinds {
		for range count {
			p := w.add(zre.ID{})
			hubs = append(hubs, p.ep)
			if kind == 1 {
				p.czmq = &czmqHub{values: map[string]string{}}
			}
		}
	}
	for _, p := range w.parties {
		if p.czmq == nil && w.rng.IntN(2) == 0 {
			p.id = zre.ID{byte(p.index + 1)} // a node that is a hub
		}
		p.start(slices.DeleteFunc(slices.Clone(hubs), func(ep zre.Endpoint) bool { return ep == p.ep }))
	}
	for range 2 + w.rng.IntN(5) {
		p := w.add(zre.ID{byte(len(w.parties) + 1)})
		p.start(hubs[:1+w.rng.IntN(len(hubs))])
	}
	return w
}

func (w *world) add(id zre.ID) *party {
	i := len(w.parties)
	p := &party{w: w, index: i, id: id, ep: zre.Endpoint{Host: fmt.Sprintf("10.0.0.%d", i+1), Port: 5670}}
	w.parties = append(w.parties, p)
	return p
}

// start starts or restarts a party that connects to hubs.
func (p *party) start(hubs []zre.Endpoint) {
	p.alive, p.met, p.next = true, map[*party]bool{}, 2
	if p.czmq != nil {
		p.czmq = &czmqHub{values: map[string]string{}}
		return
	}
	p.e = New(Config{ID: p.id, Hubs: hubs, Seed: p.w.rng.Uint64()})
	p.e.Start(p.w.now, &p.fx)
	if !p.id.IsZero() {
		_ = p.e.Do(p.w.now, &Publish{Endpoint: p.ep}, &p.fx)
	}
	p.perform()
}

func (w *world) at(ep zre.Endpoint) *party {
	for _, p := range w.parties {
		if p.ep == ep && p.alive {
			return p
		}
	}
	return nil
}

// perform performs the effects of the engine.
func (p *party) perform() {
	w, fx := p.w, p.fx
	p.fx = Effects{}
	for _, d := range fx.Dials {
		w.connect(p, d)
	}
	for _, s := range fx.Sends {
		w.send(p, s.Link, s.Msg)
	}
	for _, f := range fx.Finds {
		p.found(f)
	}
	for _, c := range fx.Closes {
		w.cut(p, c.Link, c.Flush)
	}
}

func (p *party) step(in Input) {
	if p.alive && p.e != nil {
		p.e.Step(p.w.now, in, &p.fx)
		p.perform()
	}
}

func (p *party) tell(c Command) {
	if p.alive && p.e != nil {
		_ = p.e.Do(p.w.now, c, &p.fx)
		p.perform()
	}
}

// found handles a hint like package node: it dials, and both nodes then know each other.
func (p *party) found(f Find) {
	q := p.w.at(f.Endpoint)
	switch {
	case p.id.IsZero() || f.Gone:
	case q != nil && q.id == f.ID && q != p:
		p.meet(q)
	default:
		p.tell(&Gone{ID: f.ID})
	}
}

func (p *party) meet(q *party) {
	if p.met[q] {
		return
	}
	p.met[q], q.met[p] = true, true
	p.tell(&Met{ID: q.id, Endpoint: q.ep})
	q.tell(&Met{ID: p.id, Endpoint: p.ep})
}

// end ends a party, with or without a farewell.
func (p *party) end(politely bool) {
	w := p.w
	if politely {
		p.tell(&Stop{})
	}
	p.alive = false
	for _, wire := range slices.Clone(w.wires) {
		if wire.leaf == p {
			w.cut(p, wire.atLeaf, false)
		} else if wire.hub == p {
			w.cut(p, wire.atHub, false)
		}
	}
	for _, q := range w.parties {
		if q.met[p] {
			delete(q.met, p)
			q.tell(&Gone{ID: p.id, Sure: true})
		}
	}
}

// run lets time pass.
func (w *world) run(d time.Duration) {
	end := w.now.Add(d)
	for {
		next, who := end, (*party)(nil)
		for _, p := range w.parties {
			if p.alive && p.e != nil && p.e.Next() < next {
				next, who = p.e.Next(), p
			}
		}
		if i := slices.IndexFunc(w.mail, func(l letter) bool { return l.at <= next }); i >= 0 {
			l := w.mail[i]
			w.mail = slices.Delete(w.mail, i, i+1)
			w.now = max(w.now, l.at)
			l.to.receive(l.link, l.msg)
			continue
		}
		if who == nil {
			w.now = end
			return
		}
		w.now = max(w.now, next)
		who.step(&Tick{})
	}
}

// trouble injects random faults.
func (w *world) trouble(steps int) {
	for range steps {
		w.run(time.Duration(w.rng.IntN(4000)) * time.Millisecond)
		p := w.parties[w.rng.IntN(len(w.parties))]
		switch w.rng.IntN(6) {
		case 0:
			if p.alive {
				p.end(w.rng.IntN(2) == 0)
			}
		case 1, 2, 3:
			if !p.alive {
				p.start(p.hubs())
			}
		default:
			if len(w.wires) > 0 {
				wire := w.wires[w.rng.IntN(len(w.wires))]
				w.cut(wire.leaf, wire.atLeaf, false)
			}
		}
	}
}

// hubs returns the hubs that a party was told to connect to.
func (p *party) hubs() (eps []zre.Endpoint) {
	if p.e != nil {
		eps = p.e.cfg.Hubs
	}
	return eps
}

// quiet restarts the hubs.
func (w *world) quiet() {
	for _, p := range w.parties {
		if !p.alive && w.isHub(p) {
			p.start(p.hubs())
		}
	}
}

func (w *world) isHub(p *party) bool {
	for _, q := range w.parties {
		if slices.Contains(q.hubs(), p.ep) {
			return true
		}
	}
	return false
}

// strangers returns an error that names the nodes that have not connected.
func (w *world) strangers() error {
	for _, p := range w.parties {
		for _, q := range w.parties[:p.index] {
			if p.alive && q.alive && !p.id.IsZero() && !q.id.IsZero() && !p.met[q] {
				return fmt.Errorf("%s does not know %s", p.ep, q.ep)
			}
		}
	}
	return nil
}

// verdict returns an error if the final state is wrong.
func (w *world) verdict() error {
	if w.said > 0 {
		return fmt.Errorf("%d messages of news in a minute in which nothing happened", w.said)
	}
	for _, p := range w.parties {
		if !p.alive || p.e == nil {
			continue
		}
		for _, q := range w.parties {
			if q.id.IsZero() || q == p {
				continue
			}
			if t := p.e.table.get(q.id.String()); !q.alive && t != nil && t.visible && t.hub == nil {
				return fmt.Errorf("%s still tells of %s, which is dead", p.ep, q.ep)
			}
		}
	}
	return nil
}

func (w *world) state() string {
	s := ""
	for _, p := range w.parties {
		s += fmt.Sprintf("%s alive %v", p.ep, p.alive)
		switch {
		case p.czmq != nil:
			s += fmt.Sprintf(" CZMQ %v", p.czmq.values)
		case p.alive:
			s += fmt.Sprintf(" %+v %v", p.e.Stats(), p.e.Tuples())
		}
		s += "\n"
	}
	return s
}
