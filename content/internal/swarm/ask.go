package swarm

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// queue is a list of pieces to request. Some of them may have arrived meanwhile.
type queue struct {
	list []int
	head int
}

func (q *queue) push(p int) {
	if q.head > len(q.list)/2 {
		q.list = slices.Delete(q.list, 0, q.head)
		q.head = 0
	}
	q.list = append(q.list, p)
}

func (q *queue) pop() (p int, ok bool) {
	if q.head == len(q.list) {
		return 0, false
	}
	q.head++
	return q.list[q.head-1], true
}

// window returns the number of pieces that may be outstanding at a source. With a single source it
// starts at one, because outstanding pieces are sent again after a kill. It grows with the data
// received, which keeps that loss a small share of the transfer. For a high-latency source it
// doubles every round trip, because the link would otherwise be mostly idle.
func (f *Fetch) window(s *source) int {
	for i := range f.sources {
		if other := &f.sources[i]; other != s && other.state != lost {
			return f.sharedWindow(s)
		}
	}
	if s.latency >= lowLatencyLimit {
		return min(1+s.got, maxPending)
	}
	return min(1+s.got/32, maxPending)
}

// sharedWindow returns the window of one of several sources. It is only as large as the latency
// requires, because a piece that is queued for this receiver is also late for all that get it from
// this receiver.
func (f *Fetch) sharedWindow(s *source) int {
	least := minShared
	if f.IsDistant {
		least = Pending
	}
	// Bytes are counted sooner, but in a delta update, a piece may need only a few of them.
	peak := max(float64(max(f.pace.best, f.pace.recent))/minPiece, float64(f.peakPieces))
	perRoundTrip := peak * s.latency.Seconds() / lateCheckInterval.Seconds()
	return max(least, int(min(windowRoundTrips*perRoundTrip, maxShared)))
}

// requestMore requests as many pieces from each source as its window allows. The least busy sources
// choose first, which spreads the load over the holders of a piece.
func (f *Fetch) requestMore(now mono.Time, fx *Effects) {
	var ready []int
	for i := range f.sources {
		if s := &f.sources[i]; s.state == up && len(s.asked) <= max(Pending-refill, f.window(s)/2) {
			ready = append(ready, i)
		}
	}
	slices.SortStableFunc(ready, func(a, b int) int { return len(f.sources[a].asked) - len(f.sources[b].asked) })
	for _, i := range ready {
		s := &f.sources[i]
		for window := f.window(s); len(s.asked) < window; {
			p, need, ok := f.pick(s)
			if !ok {
				break
			}
			f.ask(now, i, p, need, fx)
		}
	}
}

func (f *Fetch) ask(now mono.Time, i, p int, need Need, fx *Effects) {
	s := &f.sources[i]
	if len(s.asked) == 0 {
		s.lastAnswer = now
	}
	s.asked = append(s.asked, p)
	s.askedAt = append(s.askedAt, now)
	f.pieces[p].requested++
	fx.Asks = append(fx.Asks, Request{i, p, need})
}

// pick chooses a piece to request from a source.
func (f *Fetch) pick(s *source) (p int, need Need, ok bool) {
	for p, ok = s.todo.pop(); ok; p, ok = s.todo.pop() {
		if state := &f.pieces[p]; state.wanted() && !slices.Contains(s.asked, p) {
			if state.extraRequests > 0 && !s.publishes && f.Alone() {
				return p, Must, true
			}
			return p, First, true
		}
	}
	if !s.publishes {
		return 0, First, false
	}
	for p, ok = f.publisherOnly.pop(); ok; p, ok = f.publisherOnly.pop() {
		if state := &f.pieces[p]; state.wanted() && len(state.holders) == 0 && !slices.Contains(s.asked, p) {
			return p, First, true
		}
	}
	if f.pace.allowed == 0 {
		return 0, First, false
	}
	for p, ok = f.late.pop(); ok; p, ok = f.late.pop() {
		if state := &f.pieces[p]; !state.present && f.mayAskAgain(state) && !slices.Contains(s.asked, p) {
			state.askedAgain = true
			state.extraRequests = 1
			state.deferred = false
			f.pace.allowed--
			if f.pace.insists {
				return p, Must, true
			}
			return p, Again, true
		}
	}
	return 0, First, false
}

// Tick drops sources that send nothing, and requests late pieces from publishers.
func (f *Fetch) Tick(now mono.Time, fx *Effects) {
	if now < f.next {
		return
	}
	f.next = now.Add(lateCheckInterval)
	for i := range f.sources {
		if s := &f.sources[i]; s.state == up && len(s.asked) > 0 && now >= s.lastAnswer.Add(Stall) {
			fx.Drops = append(fx.Drops, i)
			f.Lost(now, i, fx)
		}
	}
	f.retryRefused(now, fx)
	f.tickLate(now)
	f.requestMore(now, fx)
}
