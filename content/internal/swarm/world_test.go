package swarm

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// world is a network of peers in virtual time. Each peer has a link to one switch. The connections
// of a peer share that link, and send their pieces in segments.
type world struct {
	enginetest.Agenda
	t         *testing.T
	rng       *rand.Rand
	peers     []*peer
	conns     []*conn
	count     int           // number of pieces
	parts     int           // if set, each peer has one of this many parts when it joins, and some other pieces
	delay     time.Duration // delay between a new peer and the switch
	segment   int           // bytes of a piece that are sent together; smaller segments take longer to simulate
	pieceTime time.Duration // time in which the link of a new peer passes a piece, in each direction
}

// peer is the publisher, which has number 0, or a receiver.
type peer struct {
	number   int
	me       Holder
	share    *Share
	fetch    *Fetch        // nil for the publisher
	sources  map[int]*conn // by number in fetch
	up, down line
	delay    time.Duration // to the switch
	sent     int           // number of pieces
	from     map[int]bool  // peers that have sent it a piece
	here     bool
	started  bool // its fetch has a publisher
	alone    bool // the last result of fetch.Alone
	bad      bool // it misbehaves at some time
	lies     bool // it sends wrong pieces
	frozen   bool // it does nothing, but its connections stay open
}

func (p *peer) runs() bool { return p.here && !p.frozen }

// dialTimeout is how long it takes to notice that a frozen peer does not accept a connection.
const dialTimeout = 5 * time.Second

func newWorld(t *testing.T, seed uint64, count int) *world {
	w := &world{
		t: t, rng: rand.New(rand.NewPCG(seed, 1)), count: count,
		delay: 150 * time.Microsecond, segment: minPiece, pieceTime: 10 * time.Millisecond,
	}
	w.Now = 1
	w.join(0)
	return w
}

// join adds a peer, which starts after a while.
func (w *world) join(after time.Duration) *peer {
	n := len(w.peers)
	p := &peer{
		number: n, me: host(n), here: true, from: map[int]bool{}, sources: map[int]*conn{},
	}
	w.plugIn(p)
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
	p.fetch = NewFetch(there, seed)
	p.fetch.IsDistant = 4*w.delay >= DistantFrom
	w.After(after, func() {
		c := w.connect(p, w.peers[0], 0)
		others := w.introduce(c)
		if len(others) == 0 {
			p.fetch = NewFetch(there, 0)
			w.start(c, nil)
			return
		}
		w.After(8*c.delay(), func() { w.start(c, others) }) // it first requests the digests
	})
	return p
}

// plugIn gives a peer the link that the world currently specifies.
func (w *world) plugIn(p *peer) {
	p.up.pieceTime = w.pieceTime
	p.down.pieceTime = w.pieceTime
	p.delay = w.delay
}

// start begins a download on a connection to the publisher.
func (w *world) start(c *conn, others []Holder) {
	p := c.client
	p.started = true
	w.step(p, func(fx *Effects) {
		p.fetch.Publisher(w.Now, c.server.me, fx)
		p.fetch.Peers(w.Now, others, fx)
		if c.closed {
			p.fetch.Lost(w.Now, c.source, fx)
		}
	})
	w.tick(p)
}

func (w *world) connect(client, server *peer, source int) *conn {
	c := &conn{link: uint64(len(w.conns)), source: source, client: client, server: server}
	w.conns = append(w.conns, c)
	client.sources[source] = c
	return c
}

// introduce returns the other clients of a server, and tells them about the new one.
func (w *world) introduce(c *conn) []Holder {
	others := c.server.share.Join(c.client.me)
	for _, other := range w.conns {
		if other.server == c.server && slices.Contains(others, other.client.me) {
			w.answer(other, func(fx *Effects) { other.client.fetch.Peers(w.Now, []Holder{c.client.me}, fx) })
		}
	}
	return others
}

func (w *world) tick(p *peer) {
	w.After(p.fetch.Next().Sub(w.Now), func() {
		if p.runs() && p.fetch.Left() > 0 {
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

// step calls the fetch of a peer, and performs its effects. A complete peer closes its sources.
func (w *world) step(p *peer, do func(*Effects)) {
	if !p.runs() || !p.started || p.fetch.Left() == 0 {
		return
	}
	fx := &Effects{}
	do(fx)
	w.notice(p, fx)
	w.perform(p, fx)
	if p.fetch.Left() == 0 {
		for _, c := range w.conns {
			if c.client == p {
				w.close(c)
			}
		}
	}
}

// notice handles a peer's loss of its last publisher.
func (w *world) notice(p *peer, fx *Effects) {
	if alone := p.fetch.Alone(); alone != p.alone {
		p.alone = alone
		for _, l := range p.share.Alone(alone) {
			w.lacks(w.conns[l.Link], l.Piece)
		}
		p.fetch.Meet(w.Now, p.share.Holders(), fx)
	}
}

// lacks tells a client that the server does not have a piece.
func (w *world) lacks(c *conn, piece int) {
	w.answer(c, func(fx *Effects) { c.client.fetch.Lacks(w.Now, c.source, piece, fx) })
}

func (w *world) find(h Holder) *peer {
	b := h.Addr.Addr().As4()
	return w.peers[int(b[2])<<8|int(b[3])]
}

func (w *world) perform(p *peer, fx *Effects) {
	for _, i := range fx.Drops {
		w.close(p.sources[i])
	}
	for _, i := range fx.Dials {
		w.dial(w.connect(p, w.find(p.fetch.Source(i)), i))
	}
	for _, l := range fx.Losses {
		c := p.sources[l.Source]
		w.request(c, func() { c.server.share.Without(c.link, l.Lost) })
	}
	for _, i := range fx.Looks {
		c := p.sources[i]
		w.request(c, func() {
			has := c.server.share.Have()
			w.answer(c, func(fx *Effects) { p.fetch.Has(w.Now, i, has, fx) })
		})
	}
	for _, r := range fx.Asks {
		c := p.sources[r.Source]
		w.request(c, func() { w.asked(c, r) })
	}
}

// dial opens a connection, which takes three round trips.
func (w *world) dial(c *conn) {
	w.After(6*c.delay(), func() {
		switch {
		case !c.server.here:
			w.close(c)
		case c.server.frozen:
			w.After(dialTimeout, func() { w.close(c) })
		default:
			w.answer(c, func(fx *Effects) {
				c.client.fetch.Up(w.Now, c.source, fx)
				c.client.fetch.Peers(w.Now, w.introduce(c), fx)
			})
		}
	})
}

// asked handles a request.
func (w *world) asked(c *conn, r Request) {
	answer, others := c.server.share.Asked(c.link, c.client.me, r.Piece, r.Need)
	switch answer {
	case Give:
		w.give(c, r.Piece)
	case Name:
		w.answer(c, func(fx *Effects) { c.client.fetch.Elsewhere(w.Now, r.Source, r.Piece, others, fx) })
	case Lack:
		w.lacks(c, r.Piece)
	case Refuse:
		w.t.Fatal("refused")
	}
}

// leave ends a peer, and closes its connections.
func (w *world) leave(p *peer) {
	p.here = false
	for _, c := range w.conns {
		if c.client == p || c.server == p {
			w.close(c)
		}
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
