package engine

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// world simulates sites in virtual time. Each site has two bridges and a member that sends and
// receives. All sites share one server.
type world struct {
	enginetest.Agenda
	rng   *rand.Rand
	lines map[string]mono.Time // arrival time of the last message on each connection
	sites []*place
	fault fault
	ids   byte
	lost  uint64 // shouts that bridges have reported as lost
}

// fault breaks the engine in one way, to show that the test notices it.
type fault struct{ allAct, noMark, noAsk, noStill, noReport, hasty bool }

type place struct {
	name    string
	bridges []*bridge
	heard   []string // by the member
	said    int
}

type bridge struct {
	w      *world
	id     zre.ID
	at     *place
	e      *Engine
	joined bool
	subs   bool
	link   bool
	dead   bool
	frozen bool
	inbox  []func() // inputs that wait while the bridge is frozen
}

// maxAgenda is far more than a working world has pending.
const maxAgenda = 50_000

func newWorld(seed uint64, f fault) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 1)), lines: map[string]mono.Time{}, fault: f}
	for i := range 3 {
		s := &place{name: fmt.Sprintf("site%d", i)}
		w.sites = append(w.sites, s)
		w.start(s)
		w.start(s)
	}
	return w
}

// send calls do after a random delay, in order with earlier calls on the same line.
func (w *world) send(line string, do func()) {
	at := max(w.Now.Add(time.Duration(w.rng.IntN(20_000))*time.Microsecond), w.lines[line]+1)
	w.lines[line] = at
	w.After(at.Sub(w.Now), do)
}

func (w *world) run(d time.Duration) {
	end := w.Now.Add(d)
	for w.Pending() <= maxAgenda && w.Step(end) { // with more, shouts circulate without end
	}
}

func (w *world) start(s *place) *bridge {
	w.ids++
	id := zre.ID{byte(w.rng.IntN(256)), w.ids}
	b := &bridge{w: w, id: id, at: s, link: true}
	b.e = New(w.Now, Config{ID: id, Site: s.name, Groups: []string{"CHAT"}, Seed: w.rng.Uint64()})
	if w.fault.hasty {
		b.e.listenStart -= mono.Time(listenTime)
	}
	b.e.Link(w.Now, true)
	for _, other := range s.bridges {
		if other.joined && !other.dead {
			b.member(other.id, true)
		}
	}
	s.bridges = append(s.bridges, b)
	b.tick()
	return b
}

func (b *bridge) tick() {
	if b.dead {
		return
	}
	b.input(func() { b.e.Tick(b.w.Now) })
	b.w.After(TickTime, b.tick)
}

// input calls the engine and performs its effects.
func (b *bridge) input(f func()) {
	if b.dead {
		return
	}
	if b.frozen {
		b.inbox = append(b.inbox, f)
		return
	}
	if b.w.fault.noStill {
		b.e.last = b.w.Now
	}
	f()
	b.perform(b.e.Effects())
}

func (b *bridge) member(id zre.ID, joined bool) {
	if !b.w.fault.allAct {
		b.input(func() { b.e.Member(b.w.Now, id, b.at.name, joined) })
	}
}

func (b *bridge) tell(joined bool) {
	b.joined = joined
	for _, other := range b.at.bridges {
		if other != b {
			b.w.send(b.id.String()+other.id.String(), func() { other.member(b.id, joined) })
		}
	}
}

func (b *bridge) perform(fx Effects) {
	w := b.w
	b.subs = b.subs || fx.Subscribe
	if fx.Leave {
		b.tell(false)
	}
	if fx.Ask != nil && !w.fault.noAsk {
		b.toServer(func(to *bridge) { to.e.Asked(w.Now, b.at.name, *fx.Ask) })
	}
	if fx.Join {
		b.tell(true)
	}
	for _, s := range fx.Publish {
		b.toServer(func(to *bridge) { to.e.Received(w.Now, s, false) })
	}
	for _, a := range fx.Again {
		b.toServer(func(to *bridge) {
			if to.at.name == a.To {
				to.e.Received(w.Now, a.Shout, true)
			}
		})
	}
	if fx.Report != nil && !w.fault.noReport {
		b.toServer(func(to *bridge) { to.e.Reported(w.Now, b.at.name, *fx.Report) })
	}
	for _, s := range fx.Deliver {
		frames := append(s.Frames[:len(s.Frames):len(s.Frames)], s.Mark())
		if w.fault.noMark {
			frames = s.Frames
		}
		w.shout(b.at, b.id, frames)
	}
	for _, h := range fx.Handovers {
		b.handOver(h)
	}
	for _, l := range fx.Losses {
		w.lost += l.Count
	}
}

// handOver whispers a handover, behind the shouts that the bridge has delivered.
func (b *bridge) handOver(h Handover) {
	for _, to := range b.at.bridges {
		if to.id == h.Peer {
			b.w.send(b.id.String()+b.at.name+to.id.String(), func() {
				to.input(func() { to.e.HandedOver(b.w.Now, Handover{Peer: b.id, Yields: h.Yields, Runs: h.Runs}) })
			})
		}
	}
}

// toServer makes the server pass a message to all bridges that are connected when it arrives.
func (b *bridge) toServer(f func(*bridge)) {
	if !b.link {
		return
	}
	b.w.send(b.id.String()+"up", func() {
		for _, s := range b.w.sites {
			for _, to := range s.bridges {
				if to.subs && to.link {
					b.w.send(to.id.String()+"down", func() {
						if to.link {
							to.input(func() { f(to) })
						}
					})
				}
			}
		}
	})
}

// shout delivers a shout to the member of a site and to its bridges.
func (w *world) shout(s *place, from zre.ID, frames [][]byte) {
	w.send(from.String()+s.name, func() {
		if !from.IsZero() {
			s.heard = append(s.heard, string(frames[0]))
		}
	})
	for _, b := range s.bridges {
		if b.id != from {
			w.send(from.String()+s.name+b.id.String(), func() {
				b.input(func() { b.e.Heard(w.Now, Shout{Group: "CHAT", Peer: from, Frames: frames}) })
			})
		}
	}
}

func (w *world) say(s *place) {
	s.said++
	w.shout(s, zre.ID{}, [][]byte{fmt.Appendf(nil, "%s %d", s.name, s.said)})
}

func (b *bridge) kill() {
	b.tell(false)
	b.dead = true
}

// cut breaks the link of a bridge, which notices that up to 6 s later. The link works again
// after another while.
func (b *bridge) cut(back time.Duration) {
	b.link = false
	notice := time.Duration(b.w.rng.IntN(6000)) * time.Millisecond
	b.w.After(notice, func() { b.input(func() { b.e.Link(b.w.Now, false) }) })
	b.w.After(notice+back, func() {
		b.link = true
		b.input(func() { b.e.Link(b.w.Now, true) })
	})
}

func (b *bridge) thaw() {
	b.frozen = false
	inbox := b.inbox
	b.inbox = nil
	for _, f := range inbox {
		b.input(f)
	}
}
