package remote

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/internal/text/safetext"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// maxStrangers limits how many nodes from outside the plan a cast lists.
const maxStrangers = 20

// A cast distinguishes the nodes of a plan from other nodes on their port. The zero value is ready to use.
type cast struct {
	mu        sync.Mutex
	planned   map[zre.ID]bool   // guarded by mu
	strangers map[zre.ID]string // guarded by mu; their names
}

// add adds a node of the plan, before it starts.
func (c *cast) add(id zre.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.planned == nil {
		c.planned = map[zre.ID]bool{}
		c.strangers = map[zre.ID]string{}
	}
	c.planned[id] = true
}

// admits reports whether a record belongs in the history. A record about a node outside the plan does not,
// because the history lacks that node's side. Such a node can still be the leader that all must agree on.
func (c *cast) admits(r *history.Record) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.Peer.IsZero() || c.planned[r.Peer] || r.Kind == history.Leader {
		return true
	}
	if r.Kind == history.Enter && c.strangers != nil && len(c.strangers) < maxStrangers {
		c.strangers[r.Peer] = safetext.Line(r.Name) + " (" + history.Short(r.Peer) + ")"
	}
	return false
}

// others lists the nodes from outside the plan, or returns "".
func (c *cast) others() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := strings.Join(slices.Sorted(maps.Values(c.strangers)), ", ")
	if len(c.strangers) == maxStrangers {
		list += ", and possibly others"
	}
	return list
}
