package content

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zyre"
)

// resultTable guards the results of the published files. The servers call it while they hold their locks.
type resultTable struct {
	mu    sync.Mutex
	table *verdict.Table // guarded by mu
}

// with implements hooks.Content.Results.
func (r *resultTable) with(use func(*verdict.Table)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	use(r.table)
}

// observer returns the function that records the facts of a server.
func (r *resultTable) observer(isForGroups bool) func(verdict.Fact) {
	return func(fact verdict.Fact) {
		fact.Conn.IsForGroups = isForGroups
		r.with(func(t *verdict.Table) { t.Note(time.Now(), &fact) })
	}
}

// nameOf converts a virtual path, or a name in a store.
func nameOf(path string) verdict.Name {
	group, name := splitPath(path)
	return verdict.Name{Group: group, Name: name}
}

// look implements hooks.Content.Look.
func (c *Content) look() hooks.Outbox {
	status := c.outbox.status()
	isServed := c.isServed(status.Revision)
	pieces := c.host.Stats()
	view := verdict.View{PieceBytes: pieces.Sent + pieces.Arrived + pieces.Had}
	for _, p := range c.node.Peers() {
		key := c.keyOf(&p)
		view.ConnectTime = max(view.ConnectTime, leaves.ConnectTime(p.RTT))
		view.Peers = append(view.Peers, verdict.Peer{
			Identity: verdict.Identity{ID: p.ID, Key: key}, Name: cmp.Or(c.memberName(key), p.Name), Groups: p.Groups,
			IsReceiver: !c.opt.Unlisted && fetchesAll(&p), Inbox: p.Headers[naming.InboxHeader],
		})
	}
	c.results.with(func(t *verdict.Table) { t.Look(time.Now(), view) })
	return hooks.Outbox{IsRead: status.IsIdle, IsServed: isServed}
}

// fetchesAll reports whether a peer is known to subscribe to every publisher. The headers of "zyre receive"
// tell that before it has joined the group, and even if it cannot join.
func fetchesAll(p *zyre.Peer) bool {
	part := p.Headers[naming.ResultsHeader]
	hasInbox := part == naming.Stores || part == naming.Runs
	return slices.Contains(p.Groups, naming.InboxGroup) || (hasInbox && p.Headers[naming.SelectiveHeader] == "")
}

// isServed reports whether the servers have been announced, and have applied a revision of the outbox.
func (c *Content) isServed(revision uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.unannounced == 0 && !slices.ContainsFunc(c.sources, func(s *servedSource) bool { return s.applied.Load() < revision })
}

// changing implements hooks.Content.Changing.
func (c *Content) changing() (names []verdict.Name) {
	for _, name := range c.outbox.status().Changing {
		names = append(names, nameOf(name))
	}
	c.results.with(func(t *verdict.Table) { names = slices.DeleteFunc(names, t.HasCopy) })
	return names
}

// announceInbox tells publishers to wait for this node, unless it may not want their files.
func (c *Content) announceInbox() {
	isSelective := len(c.opt.From) > 0 || c.opt.Accept != nil
	if c.in == nil || isSelective {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.node.Join(naming.InboxGroup) == nil { // A node with too many groups still receives files.
		c.joined = append(c.joined, naming.InboxGroup)
	}
}
