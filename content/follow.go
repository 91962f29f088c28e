package content

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// recheckInterval is the shortest time between two checks that the node has not caused. Each may subscribe
// again, which sends the whole list of files.
const recheckInterval = time.Second

// followPeers connects to and disconnects from the servers of peers as they enter and exit. While the
// inbox is idle, it sets no timer.
func (c *Content) followPeers() {
	defer close(c.done)
	if c.in == nil {
		return
	}
	began := time.Now()
	for c.ctx.Err() == nil {
		changed := hooks.Of(c.node).Changed()
		if changed == nil {
			return
		}
		peers := c.node.Peers()
		c.syncPublishers(peers)
		c.batchChanges(len(peers))
		// Nothing signals that Accept has another answer, or that a download was abandoned.
		if c.opt.Accept != nil || len(c.incoming.all()) > 0 {
			c.recheckSoon()
		}
		c.awaitChange(changed, began)
	}
}

// recheckSoon makes followPeers call syncPublishers within recheckInterval. It does not block.
func (c *Content) recheckSoon() { clock.Wake(c.recheck) }

// awaitChange waits until changed is closed or, after recheckSoon, for a multiple of recheckInterval since began.
func (c *Content) awaitChange(changed <-chan struct{}, began time.Time) {
	select {
	case <-changed:
		return
	case <-c.ctx.Done():
		return
	case <-c.recheck:
	}
	select {
	case <-changed:
	case <-c.ctx.Done():
	case <-time.After(recheckInterval - time.Since(began)%recheckInterval):
	}
}
