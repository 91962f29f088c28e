package swarm

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Limits of a Fetch.
const (
	// Pending is the number of outstanding requests per source on which other limits are based. The
	// actual number adapts to the link.
	Pending = 8
	// minShared and maxShared limit the window of one of several sources.
	minShared = 3
	maxShared = 16
	// maxPending is the window of a sole source that has delivered a thousand pieces, so that
	// neither end stalls when the other pauses. A source rejects more than 8*Pending.
	maxPending = 32
	// windowRoundTrips is how many round trips at the peak throughput a window covers. It is this
	// large because the peak is updated slowly, and a small window itself keeps it low.
	windowRoundTrips = 8
	// shuffledPieces is the number of consecutive pieces that are requested in a random order.
	shuffledPieces = 8
	// DistantFrom is the round-trip time from which a publisher counts as distant: see Fetch.IsDistant.
	DistantFrom = 50 * time.Millisecond
	// refill is the number of requested pieces that must arrive before more are requested, in a
	// window of Pending. A separate message for each piece would cost both ends more system calls.
	refill = 3
	// MaxSources limits the total number of sources during one download.
	MaxSources = 1024
	// Late is the minimum time that holders get to deliver a piece after a redirect. After that, a
	// second copy may be requested from a publisher, if fewer than minRecentPieces
	// have arrived within lateCheckInterval.
	Late            = 2 * time.Second
	minRecentPieces = 4
	// Stall is the idle timeout of a source with outstanding requests: within this time, it must
	// reply or send another 16 KiB.
	Stall = 2 * time.Minute
	// lowLatencyLimit is the time within which a source on a fast network begins to answer.
	lowLatencyLimit = 10 * time.Millisecond
	// maxHops limits the redirects for one piece. Beyond it, the last source is dropped.
	maxHops = 64

	lateCheckInterval = time.Second // time between two checks for late pieces
)

// Fetch is the state of one download.
type Fetch struct {
	// IsDistant makes the Fetch request its pieces in a random order, and more of them at a time. With a common
	// order and slow redirects, one receiver would stay ahead, and forward every piece. Set it before the first
	// publisher is added.
	IsDistant bool

	pieces        []piece
	order         []int // the missing pieces, in the order in which publishers are asked for them
	left          int
	sources       []source
	publisherOnly queue // pieces that only publishers are known to have
	late          queue // pieces that other holders have not sent in time
	recentPieces  int   // number of pieces that have arrived since the last Tick
	peakPieces    int   // the largest value of recentPieces
	pace          pace
	rng           *rand.Rand // nil for file order
	next          mono.Time
	peers         []Holder  // other receivers that were named and are not sources yet
	refused       []refusal // refusals since the last Tick
	progressAt    mono.Time // when pieces last made progress, or the last publisher was lost
}

// piece is the state of one piece.
type piece struct {
	present       bool
	askedAgain    bool  // a publisher was asked for its second copy
	deferred      bool  // a publisher has redirected that request
	extraRequests int8  // number of extra sources that may be asked, because the piece is late
	requested     int8  // number of sources that are asked for it
	hops          int   // number of redirects
	holders       []int // sources that should have it
	namedAt       mono.Time
}

// wanted reports whether to request the piece.
func (p *piece) wanted() bool { return !p.present && p.requested <= p.extraRequests }

// source is a peer that sends pieces.
type source struct {
	Holder
	publishes  bool
	state      sourceState
	asked      []int       // requested pieces
	askedAt    []mono.Time // when each of them was requested
	got        int         // number of pieces that it has sent
	todo       queue       // pieces that it should have
	lastAnswer mono.Time
	progress   int           // bytes of pieces that have not yet counted for lastAnswer
	latency    time.Duration // the shortest time in which it has begun to answer; 0 if it has not
}

// measureLatency records that the answer to the request for piece p is arriving.
func (s *source) measureLatency(now mono.Time, p int) {
	at := slices.Index(s.asked, p)
	if at < 0 {
		return
	}
	if took := max(now.Sub(s.askedAt[at]), 1); s.latency == 0 || took < s.latency {
		s.latency = took
	}
}

type sourceState uint8

const (
	dialed sourceState = iota
	up
	lost
)

// Request is a piece to request from a source.
type Request struct {
	Source, Piece int
	Need          Need
}

// Need is the urgency of a request for a piece.
type Need byte

// The values of Need.
const (
	First Need = iota // send the piece, or redirect to other holders
	Again             // other holders are late: send the second copy, unless it was already sent
	Must              // send it unconditionally: other holders are late, and no second copy has helped
)

// Loss tells a source that a holder to which it redirected a request is unusable.
type Loss struct {
	Source int
	Lost   Holder
}

// Effects lists the actions that the caller must perform after a call, in the order of the fields.
// Sources are numbered from 0.
type Effects struct {
	Drops  []int
	Dials  []int
	Losses []Loss
	Looks  []int // sources to ask which pieces they have
	Asks   []Request
}

// NewFetch returns a Fetch for the missing pieces, which are those for which present[i] is false.
// seed determines the order of the requests. Seed 0 selects file order, which is cheapest for a
// single receiver. Other seeds shuffle only neighboring pieces.
func NewFetch(present []bool, seed uint64) *Fetch {
	f := &Fetch{pieces: make([]piece, len(present)), next: mono.Never}
	for i, has := range present {
		f.pieces[i].present = has
		if !has {
			f.order = append(f.order, i)
		}
	}
	f.left = len(f.order)
	if seed != 0 {
		f.rng = rand.New(rand.NewPCG(seed, 8))
		for group := range slices.Chunk(f.order, shuffledPieces) {
			f.shuffle(group)
		}
	}
	return f
}

func (f *Fetch) shuffle(list []int) {
	f.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
}

// Left returns the number of missing pieces.
func (f *Fetch) Left() int { return f.left }

// Source returns the holder that is source number i.
func (f *Fetch) Source(i int) Holder { return f.sources[i].Holder }

// Next returns the time at which to call Tick.
func (f *Fetch) Next() mono.Time { return f.next }

// Publisher adds a connected publisher, which has all pieces, and returns its number.
func (f *Fetch) Publisher(now mono.Time, h Holder, fx *Effects) int {
	if f.IsDistant && f.rng != nil {
		f.shuffle(f.order)
	}
	f.sources = append(f.sources, source{
		Holder: h, publishes: true, state: up, todo: queue{list: slices.Clone(f.order)},
	})
	f.pace.flowedAt = now
	f.pace.triedAt = now
	f.next = f.next.Min(now.Add(lateCheckInterval))
	f.requestMore(now, fx)
	return len(f.sources) - 1
}

// Up reports that a dialed source is connected.
func (f *Fetch) Up(now mono.Time, i int, fx *Effects) {
	if s := &f.sources[i]; s.state == dialed {
		s.state = up
		if f.Alone() {
			fx.Looks = append(fx.Looks, i)
		}
		f.requestMore(now, fx)
	}
}

// Lost reports that a source is unusable: it is unreachable, has disconnected, or has sent corrupt
// data.
func (f *Fetch) Lost(now mono.Time, i int, fx *Effects) {
	s := &f.sources[i]
	if s.state == lost {
		return
	}
	s.state = lost
	if s.publishes && f.Alone() {
		f.progressAt = now
		f.redialHolders(fx)
		f.queryHolders(now, fx)
	}
	asked := s.asked
	todo := s.todo
	s.asked = nil
	s.askedAt = nil
	s.todo = queue{}
	for _, p := range asked {
		f.pieces[p].requested--
		if s.publishes {
			f.pieces[p].askedAgain = false // another publisher may be asked for the second copy
		}
		f.queue(p)
	}
	for p, ok := todo.pop(); ok; p, ok = todo.pop() {
		f.queue(p)
	}
	f.requestMore(now, fx)
}

// Asked reports whether a source was asked for a piece and has not answered.
func (f *Fetch) Asked(i, p int) bool { return slices.Contains(f.sources[i].asked, p) }

// answered removes a piece from the requests to a source. It reports false if the piece
// was not requested.
func (f *Fetch) answered(now mono.Time, i, p int) bool {
	s := &f.sources[i]
	at := slices.Index(s.asked, p)
	if at < 0 {
		return false
	}
	s.measureLatency(now, p)
	s.asked = slices.Delete(s.asked, at, at+1)
	s.askedAt = slices.Delete(s.askedAt, at, at+1)
	s.lastAnswer = now
	f.pieces[p].requested--
	return true
}

// Got reports that a piece is complete and verified. For a corrupt piece, call Lost instead.
func (f *Fetch) Got(now mono.Time, i, p int, fx *Effects) {
	if f.answered(now, i, p) {
		f.sources[i].got++
		f.arrived(now, p)
	}
	f.requestMore(now, fx)
}

func (f *Fetch) arrived(now mono.Time, p int) {
	if state := &f.pieces[p]; !state.present {
		state.present = true
		state.holders = nil
		f.left--
		f.recentPieces++
		f.peakPieces = max(f.peakPieces, f.recentPieces)
		f.progressAt = now
		if state.askedAgain {
			f.pace.scoreSecondCopy()
		}
	}
}

// Spoilt reports that a piece has arrived, but another source has overwritten it with corrupt data.
// The piece is requested again.
func (f *Fetch) Spoilt(now mono.Time, i, p int, fx *Effects) {
	if f.answered(now, i, p) {
		f.sources[i].todo.push(p)
		f.requestMore(now, fx)
	}
}

// Elsewhere reports that a source has redirected a request to holders that have the piece, or soon
// will.
func (f *Fetch) Elsewhere(now mono.Time, i, p int, holders []Holder, fx *Effects) {
	if !f.answered(now, i, p) {
		return
	}
	state := &f.pieces[p]
	state.holders = slices.DeleteFunc(state.holders, func(at int) bool { return at == i })
	state.hops++
	if state.hops > maxHops && !f.sources[i].publishes {
		state.hops = 0
		fx.Drops = append(fx.Drops, i)
		f.queue(p) // Lost requeues only unanswered requests
		f.Lost(now, i, fx)
		return
	}
	for _, h := range holders {
		switch at := f.addHolder(h, fx); {
		case at < 0:
			fx.Losses = append(fx.Losses, Loss{i, h})
		case !slices.Contains(state.holders, at):
			state.holders = append(state.holders, at)
		}
	}
	if state.namedAt == 0 {
		state.namedAt = now
	}
	if state.askedAgain && f.sources[i].publishes {
		state.deferred = true
		f.pace.noteDeferral(now)
	}
	f.queue(p)
	f.requestMore(now, fx)
}

// addHolder returns the number of a holder, or -1 if the holder is unusable.
func (f *Fetch) addHolder(h Holder, fx *Effects) int {
	switch i := f.latestSource(h); {
	case i < 0:
		return f.dial(h, fx)
	case f.sources[i].state == lost:
		return -1
	default:
		return i
	}
}

// latestSource returns the number of the last source for a holder, or -1.
func (f *Fetch) latestSource(h Holder) int {
	for i := len(f.sources) - 1; i >= 0; i-- {
		if f.sources[i].Holder == h {
			return i
		}
	}
	return -1
}

// dial adds a source for a holder, and returns its number, or -1 if it cannot be dialed.
func (f *Fetch) dial(h Holder, fx *Effects) int {
	if len(f.sources) >= MaxSources || h.Addr.Port() == 0 {
		return -1
	}
	f.sources = append(f.sources, source{Holder: h})
	fx.Dials = append(fx.Dials, len(f.sources)-1)
	return len(f.sources) - 1
}

// queue queues a piece at all sources that should have it.
func (f *Fetch) queue(p int) {
	state := &f.pieces[p]
	if !state.wanted() {
		return
	}
	state.holders = slices.DeleteFunc(state.holders, func(at int) bool { return f.sources[at].state == lost })
	for _, at := range state.holders {
		f.sources[at].todo.push(p)
	}
	if len(state.holders) == 0 {
		f.publisherOnly.push(p)
	}
}
