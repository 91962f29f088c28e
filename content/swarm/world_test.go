package swarm

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// world is a network of peers in virtual time. Each peer sends one piece after the other,
// and messages have a delay.
type world struct {
	enginetest.Agenda
	t     *testing.T
	rng   *rand.Rand
	peers []*peer
	count int // number of pieces
	parts int // if set, each peer has one of this many parts when it joins, and some other pieces
}

// peer is the publisher, which has number 0, or a receiver.
type peer struct {
	number int
	me     Holder
	share  *Share
	fetch  *Fetch // nil for the publisher
	free   mono.Time
	sends  time.Duration // time to send a piece
	sent   int           // number of pieces
	from   map[int]bool  // peers that have sent it a piece
	here   bool
	alone  bool // the last result of fetch.Alone
	bad    bool // it misbehaves at some time
	lies   bool // it sends wrong pieces
	frozen bool // it does not answer
}

func newWorld(t *testing.T, seed uint64, count int) *world {
	w := &world{t: t, rng: rand.New(rand.NewPCG(seed, 1)), count: count}
	w.Now = 1
	w.join(0)
	return w
}

// latency returns the delay of a message. It is the same for all, so that messages stay
// in order.
func (w *world) latency() time.Duration { return 300 * time.Microsecond }

// join adds a peer, which starts after a while.
func (w *world) join(after time.Duration) *peer {
	n := len(w.peers)
	p := &peer{
		number: n, here: true, sends: 10 * time.Millisecond, from: map[int]bool{},
		me: Holder{Addr: netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}), 1)},
	}
	w.peers = append(w.peers, p)
	p.share = NewShare(w.count, n == 0)
	if n == 0 {
		return p
	}
	there := make([]bool, w.count)
	for i := range there {
		if there[i] = w.parts > 0 && (i%w.parts == n%w.parts || w.rng.IntN(2) == 0); there[i] {
			p.share.Got(i)
		}
	}
	seed := w.rng.Uint64()
	if n == 1 {
		seed = 0
	}
	p.fetch = NewFetch(there, seed)
	w.After(after, func() {
		fx := &Effects{}
		p.fetch.Publisher(w.Now, w.peers[0].me, fx)
		p.fetch.Peers(w.Now, w.peers[0].share.Join(p.me), fx)
		w.perform(p, fx)
		w.tick(p)
	})
	return p
}

func (w *world) tick(p *peer) {
	w.After(p.fetch.Next().Sub(w.Now), func() {
		if p.here && p.fetch.Left() > 0 {
			w.step(p, func(fx *Effects) {
				if p.alone {
					p.fetch.Meet(w.Now, p.share.Holders(), fx)
				}
				p.fetch.Tick(w.Now, fx)
			})
			w.tick(p)
		}
	})
}

func (w *world) step(p *peer, do func(*Effects)) {
	if p.here {
		fx := &Effects{}
		do(fx)
		w.notice(p, fx)
		w.perform(p, fx)
	}
}

// notice handles a peer's loss of its last publisher.
func (w *world) notice(p *peer, fx *Effects) {
	if alone := p.fetch.Alone(); alone != p.alone {
		p.alone = alone
		for _, l := range p.share.Alone(alone) {
			w.lacks(p, w.peers[l.Link], l.Piece)
		}
		p.fetch.Meet(w.Now, p.share.Holders(), fx)
	}
}

// lacks tells a peer that another one does not have a piece.
func (w *world) lacks(from, to *peer, piece int) {
	w.After(w.latency(), func() {
		w.step(to, func(fx *Effects) { to.fetch.Lacks(w.Now, to.source(from), piece, fx) })
	})
}

// source returns the number of another peer in the peer's fetch.
func (p *peer) source(of *peer) int {
	return slices.IndexFunc(p.fetch.sources, func(s source) bool { return s.Holder == of.me })
}

func (w *world) find(h Holder) *peer {
	b := h.Addr.Addr().As4()
	return w.peers[int(b[2])<<8|int(b[3])]
}

func (w *world) perform(p *peer, fx *Effects) {
	for _, i := range fx.Dials {
		to := w.find(p.fetch.Source(i))
		w.After(2*w.latency(), func() {
			w.step(p, func(fx *Effects) {
				if to.here {
					p.fetch.Up(w.Now, i, fx)
					p.fetch.Peers(w.Now, to.share.Join(p.me), fx)
				} else {
					p.fetch.Lost(w.Now, i, fx)
				}
			})
		})
	}
	for _, l := range fx.Losses {
		to := w.find(p.fetch.Source(l.Source))
		w.After(w.latency(), func() { to.share.Without(uint64(p.number), l.Lost) })
	}
	for _, i := range fx.Looks {
		to := w.find(p.fetch.Source(i))
		w.After(w.latency(), func() {
			if to.here && !to.frozen {
				has := to.share.Have()
				w.After(w.latency(), func() { w.step(p, func(fx *Effects) { p.fetch.Has(w.Now, i, has, fx) }) })
			}
		})
	}
	for _, r := range fx.Asks {
		w.After(w.latency(), func() { w.asked(p, w.find(p.fetch.Source(r.Source)), r) })
	}
}

// asked handles a request.
func (w *world) asked(p, to *peer, r Request) {
	if to.frozen {
		return
	}
	if !to.here {
		w.step(p, func(fx *Effects) { p.fetch.Lost(w.Now, r.Source, fx) })
		return
	}
	answer, others := to.share.Asked(uint64(p.number), p.me, r.Piece, r.Need)
	switch answer {
	case Give:
		w.give(to, p, r.Piece)
	case Name:
		w.After(w.latency(), func() {
			w.step(p, func(fx *Effects) { p.fetch.Elsewhere(w.Now, r.Source, r.Piece, others, fx) })
		})
	case Lack:
		w.lacks(to, p, r.Piece)
	case Refuse:
		w.t.Fatal("refused")
	}
}

// give sends a piece after the earlier ones.
func (w *world) give(from, to *peer, piece int) {
	from.free = max(from.free, w.Now).Add(from.sends)
	from.sent++
	w.After(from.free.Sub(w.Now)+w.latency(), func() {
		w.step(to, func(fx *Effects) {
			i := to.source(from)
			if from.lies || !from.here {
				to.fetch.Lost(w.Now, i, fx)
				return
			}
			to.from[from.number] = true
			to.fetch.Arriving(w.Now, i, piece, minPiece)
			to.fetch.Got(w.Now, i, piece, fx)
			for _, link := range to.share.Got(piece) {
				w.give(to, w.peers[link], piece)
			}
		})
	})
}

// leave ends a peer. The peers that wait for it notice.
func (w *world) leave(p *peer) {
	p.here = false
	for _, q := range w.peers[1:] {
		w.After(w.latency(), func() {
			w.step(q, func(fx *Effects) {
				for i := range q.fetch.sources {
					if q.fetch.Source(i) == p.me {
						q.fetch.Lost(w.Now, i, fx)
					}
				}
			})
		})
	}
}

// trouble adds ten peers. The first three misbehave, each in another way.
func (w *world) trouble() {
	for range 10 {
		w.join(time.Duration(w.rng.IntN(2000)) * time.Millisecond)
	}
	for _, p := range w.peers[1:4] {
		p.bad = true
		switch w.rng.IntN(3) {
		case 0:
			p.lies = true
		case 1:
			w.After(time.Duration(w.rng.IntN(3000))*time.Millisecond, func() { p.frozen = true })
		case 2:
			w.After(time.Duration(w.rng.IntN(3000))*time.Millisecond, func() { w.leave(p) })
		}
	}
}

// complete reports whether the good receivers have all pieces between them.
func (w *world) complete() bool {
	for piece := range w.count {
		if !slices.ContainsFunc(w.peers[1:], func(p *peer) bool { return !p.bad && p.share.have[piece] }) {
			return false
		}
	}
	return true
}

// run continues until all present peers have the file.
func (w *world) run() (took time.Duration) {
	w.t.Helper()
	w.until(func() bool {
		return !slices.ContainsFunc(w.peers[1:], func(p *peer) bool { return p.here && !p.frozen && p.fetch.Left() > 0 })
	})
	return w.Now.Sub(1)
}

// until continues until so returns true.
func (w *world) until(so func() bool) {
	w.t.Helper()
	for !so() {
		if !w.Step(mono.Time(time.Hour)) {
			for _, p := range w.peers[1:] {
				w.t.Logf("%d lacks %d pieces", p.number, p.fetch.Left())
			}
			w.t.Fatalf("after %s it is not so", w.Now)
		}
	}
}
