package page

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/story"
)

const (
	// minRetention is the minimum period for which the story is kept in memory.
	minRetention = 24 * time.Hour
	// maxArchives is the number of other periods in memory. A page that shows the past asks for three.
	maxArchives = 3
	// archiveMargin is how far an archive extends beyond the requested time, for the next request and
	// for nodes whose clocks are ahead.
	archiveMargin = 2 * time.Hour
)

// history maintains the story.Story of the mesh. It reads the store once, when the first page is
// opened, and then applies the newly stored records before each request.
type history struct {
	opt     Options
	backlog backlog

	mu       sync.Mutex
	self     zre.ID    // the node of the collector; zero if it is not known
	live     *period   // nil before the first request
	archives []*period // other requested periods, the latest first
}

// applyBacklog applies newly stored records. The caller must hold mu.
func (h *history) applyBacklog() {
	arrivals, isComplete := h.backlog.take()
	isOutdated := func(p *period) bool {
		return !isComplete || !p.add(arrivals) || h.opt.Now().Sub(p.loadedAt) > minRetention
	}
	if h.live != nil && isOutdated(h.live) {
		h.live = nil
	}
	h.archives = slices.DeleteFunc(h.archives, isOutdated)
}

// SetCollector sets the ID of the collector's own node, so that the page can label it.
func (p *Page) SetCollector(id zre.ID) {
	h := p.history
	h.mu.Lock()
	defer h.mu.Unlock()
	h.self = id
	h.live = nil
	h.archives = nil
}

// period returns a period that covers the time from from to to. The caller must hold mu.
func (h *history) period(ctx context.Context, from, to time.Time) (p *period, err error) {
	h.applyBacklog()
	now := h.opt.Now()
	if h.live == nil {
		// A page that shows a day rounds its beginning down.
		h.live, err = h.load(ctx, now.Add(-minRetention-5*time.Minute), time.Time{})
		if err != nil {
			return nil, err
		}
	}
	if h.live.covers(from, to) {
		return h.live, nil
	}
	if i := slices.IndexFunc(h.archives, func(p *period) bool { return p.covers(from, to) }); i >= 0 {
		p = h.archives[i]
		h.archives = slices.Delete(h.archives, i, i+1)
	} else if p, err = h.loadArchive(ctx, from, to); err != nil {
		return nil, err
	}
	h.archives = append([]*period{p}, h.archives[:min(len(h.archives), maxArchives-1)]...)
	return p, nil
}

func (h *history) loadArchive(ctx context.Context, from, to time.Time) (*period, error) {
	p, err := h.load(ctx, from.Truncate(time.Hour), to.Add(archiveMargin))
	if err != nil || p.covers(from, to) {
		return p, err
	}
	return h.load(ctx, from.Truncate(time.Hour), to.Add(time.Millisecond)) // The margin alone had too many records.
}

// ask calls work with the story at a time. The zero time means now. work also gets the
// pauses of the collector, including later ones.
func (h *history) ask(ctx context.Context, at time.Time, work func(s *story.Story, now time.Time, pauses []story.Stretch)) error {
	if at.IsZero() {
		now := h.opt.Now()
		return h.span(ctx, now, now, func(p *period) { work(p.story, h.opt.Now(), p.story.Pauses()) })
	}
	return h.span(ctx, at, at, func(p *period) { work(p.at(at), at, p.story.Pauses()) })
}

// span calls work with a period that covers the time from from to to.
func (h *history) span(ctx context.Context, from, to time.Time, work func(p *period)) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	p, err := h.period(ctx, from, to)
	if err == nil {
		p.story.Settle(p.end(h.opt.Now()).UnixNano())
		work(p)
	}
	return err
}
