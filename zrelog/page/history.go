package page

import (
	"context"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/story"
)

const (
	// minRetention is the minimum period for which the story is kept in memory.
	minRetention = 24 * time.Hour
	// maxChanges, maxLines and maxStatus limit how many records are loaded.
	maxChanges = 200_000
	maxLines   = 20_000
	maxStatus  = 20_000
	// maxPauses limits how many collector pauses are loaded.
	maxPauses = 2000
	// maxAddresses limits how many nodes' addresses are looked up.
	maxAddresses = story.MaxNodes
)

// history maintains the story.Story of the mesh. It reads the store once, when the first page is
// opened, and then applies the newly stored records before each request.
type history struct {
	opt     Options
	backlog backlog

	mu      sync.Mutex
	self    zre.ID  // the node of the collector; zero if it is not known
	live    *period // nil before the first request
	archive *period // the last requested period of the past
}

// period holds the story from a given time up to the present.
type period struct {
	from    time.Time
	self    zre.ID
	primed  int // number of changes that lead to the state at from
	changes []story.Change
	story   *story.Story
	// loaded has the recent records that load has read, which the backlog may contain too.
	loaded map[recordID]bool

	// past is the story replayed up to an earlier time. A request for a later time continues from
	// there.
	past     *story.Story
	pastNext int // index of the next change for past
	pastTime int64
}

// applyBacklog applies newly stored records. The caller must hold mu.
func (h *history) applyBacklog() {
	arrivals, isComplete := h.backlog.take()
	if !isComplete {
		h.live = nil
		h.archive = nil
	}
	h.live = h.live.add(arrivals)
	h.archive = h.archive.add(arrivals)
	if h.live != nil && h.opt.Now().Sub(h.live.from) > 2*minRetention {
		h.live = nil
	}
}

// SetCollector sets the ID of the collector's own node, so that the page can label it.
func (p *Page) SetCollector(id zre.ID) {
	h := p.history
	h.mu.Lock()
	defer h.mu.Unlock()
	h.self = id
	h.live = nil
	h.archive = nil
}

// add adds records to a period, which may be nil. It returns nil if the next request has
// to read the store again.
func (p *period) add(arrivals []arrival) *period {
	if p == nil {
		return nil
	}
	for _, a := range arrivals {
		if p.loaded[a.id] {
			continue
		}
		c := a.change
		if p.fillsPause(&c, a.id.received) {
			return nil
		}
		p.story.Add(&c)
		if kept(&c) {
			p.changes = append(p.changes, c)
		}
	}
	p.loaded = nil
	if len(p.changes) > 2*maxChanges {
		return nil
	}
	return p
}

// catchUp is how long after a pause nodes may take to send the records from that pause.
const catchUp = 30 * time.Second

// fillsPause reports whether a change happened during the collector's last pause. A Story cannot go
// back in time, so it would treat the change as current.
func (p *period) fillsPause(c *story.Change, received int64) bool {
	pauses := p.story.Pauses()
	if len(pauses) == 0 {
		return false
	}
	end := pauses[len(pauses)-1].To
	return c.At < min(end, received) && received-end < int64(catchUp)
}

// kept reports whether a change is needed to replay the story up to an earlier time.
func kept(c *story.Change) bool {
	isMeshEvent := c.Event != zrelog.Status && c.Event != zrelog.Text
	return c.Paused != 0 || isMeshEvent
}

// newStory returns an empty story that knows the collector.
func (p *period) newStory() *story.Story {
	s := story.New()
	s.MarkCollector(p.self)
	return s
}

// begin starts a story to which the primed changes have been added.
func (p *period) begin(s *story.Story) {
	if p.primed > 0 {
		s.Settle(p.from.UnixNano())
		s.Begin()
	}
}

// period returns a period that begins at from or earlier. The caller must hold mu.
func (h *history) period(ctx context.Context, from time.Time) (*period, error) {
	h.applyBacklog()
	now := h.opt.Now()
	if h.live == nil {
		p, err := load(ctx, h.opt.Store, now.Add(-minRetention), now, h.self)
		if err != nil {
			return nil, err
		}
		h.live = p
	}
	if !from.Before(h.live.from.Add(-time.Hour)) { // a page that shows a day may begin up to an hour late
		return h.live, nil
	}
	if p := h.archive; p != nil && !from.Before(p.from) && from.Sub(p.from) < 2*minRetention {
		return p, nil
	}
	p, err := load(ctx, h.opt.Store, from.Truncate(time.Hour), now, h.self)
	if err == nil {
		h.archive = p
	}
	return p, err
}

// at returns the story up to a time.
func (p *period) at(at time.Time) *story.Story {
	ns := at.UnixNano()
	if p.past == nil || ns < p.pastTime {
		p.past = p.newStory()
		for i := range p.changes[:p.primed] {
			p.past.Add(&p.changes[i])
		}
		p.begin(p.past)
		p.pastNext = p.primed
	}
	p.pastTime = ns
	for ; p.pastNext < len(p.changes) && p.changes[p.pastNext].At <= ns; p.pastNext++ {
		p.past.Add(&p.changes[p.pastNext])
	}
	p.past.Settle(ns)
	return p.past
}

// ask calls work with the story at a time. The zero time means now. work also gets the
// pauses of the collector, including later ones.
func (h *history) ask(ctx context.Context, at time.Time, work func(s *story.Story, now time.Time, pauses []story.Stretch)) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if at.IsZero() {
		p, err := h.period(ctx, h.opt.Now())
		if err != nil {
			return err
		}
		now := h.opt.Now()
		p.story.Settle(now.UnixNano())
		work(p.story, now, p.story.Pauses())
		return nil
	}
	p, err := h.period(ctx, at)
	if err == nil {
		work(p.at(at), at, p.story.Pauses())
	}
	return err
}

// span calls work with the story from a time up to the present.
func (h *history) span(ctx context.Context, from time.Time, work func(s *story.Story)) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	p, err := h.period(ctx, from)
	if err == nil {
		p.story.Settle(h.opt.Now().UnixNano())
		work(p.story)
	}
	return err
}
