package remote

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// maxOutsiders limits how many nodes from outside the plan are listed.
const maxOutsiders = 20

// participants distinguishes the nodes of a plan from other nodes on their port. The zero value is
// ready to use.
type participants struct {
	mu        sync.Mutex
	planned   map[zre.ID]bool   // guarded by mu
	outsiders map[zre.ID]string // guarded by mu; their names
}

// add adds a node of the plan, before it starts.
func (c *participants) add(id zre.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.planned == nil {
		c.planned = map[zre.ID]bool{}
		c.outsiders = map[zre.ID]string{}
	}
	c.planned[id] = true
}

// admits reports whether a record belongs in the history. A record about a node outside the plan does not,
// because the history lacks that node's side. Such a node can still be the leader that all must agree on.
func (c *participants) admits(r *history.Record) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.Peer.IsZero() || c.planned[r.Peer] || r.Kind == history.Leader {
		return true
	}
	if r.Kind == history.Enter && c.outsiders != nil && len(c.outsiders) < maxOutsiders {
		c.outsiders[r.Peer] = usertext.Line(r.Name) + " (" + history.Short(r.Peer) + ")"
	}
	return false
}

// others lists the nodes from outside the plan, or returns "".
func (c *participants) others() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := strings.Join(slices.Sorted(maps.Values(c.outsiders)), ", ")
	if len(c.outsiders) == maxOutsiders {
		list += ", and possibly others"
	}
	return list
}
