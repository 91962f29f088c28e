package engine

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// deferrals contains the changes that verdict.Options.Defers keeps from one client.
type deferrals struct {
	revs map[*file]uint64 // the revision of each deferred change
	due  []*file          // those that the last Tick has released, in the order of their revisions
}

// defers reports whether a change must not be sent to a client yet.
func (s *Server) defers(c *client, e *Entry) bool {
	if s.Options.Defers == nil {
		return false
	}
	change := verdict.Fact{Kind: verdict.Published, Conn: verdict.Conn{Link: uint64(c.link)}, Client: c.clientName, Path: e.Path}
	if e.Deleted {
		change.Kind = verdict.Withdrawn
	}
	return s.Options.Defers(change)
}

// setAside is like defers, and remembers the change for a later Tick.
func (s *Server) setAside(c *client, f *file) (isDeferred bool) {
	d := s.deferred[c.link]
	if !s.defers(c, &f.entry) {
		if d != nil {
			delete(d.revs, f)
		}
		return false
	}
	if d == nil {
		d = &deferrals{revs: map[*file]uint64{}}
		s.deferred[c.link] = d
	}
	d.revs[f] = f.rev
	return true
}

// pruneDeferred forgets the clients that have left.
func (s *Server) pruneDeferred() {
	for link := range s.deferred { // in any order
		if s.client(link) == nil {
			delete(s.deferred, link)
		}
	}
}

// release finds the deferred changes that a client may get now, and reports whether there are any.
func (s *Server) release(c *client) bool {
	d := s.deferred[c.link]
	if d == nil {
		return false
	}
	d.due = nil
	for f, rev := range d.revs { // in any order
		if f.rev != rev { // The log has a later change.
			delete(d.revs, f)
		} else if !s.defers(c, &f.entry) && !s.withholds(c, &f.entry) {
			d.due = append(d.due, f)
		}
	}
	order.Sort(d.due, func(a, b *file) int { return cmp.Compare(a.rev, b.rev) })
	return len(d.due) > 0
}

// nextReleased is like nextFile, for the changes that release has found.
func (s *Server) nextReleased(now mono.Time, c *client, fx *Effects) bool {
	for d := s.deferred[c.link]; d != nil && len(d.due) > 0; {
		f := d.due[0]
		d.due = d.due[1:]
		i := slices.IndexFunc(c.subs, func(sub *sub) bool {
			_, isBelow := Below(f.entry.Path, sub.path)
			return isBelow
		})
		rev, isDeferred := d.revs[f]
		switch {
		case i < 0 || !isDeferred || rev != f.rev: // The session or the file has changed since the Tick.
		case f.entry.Deleted: // The cache that showed the client's copy is gone, so offer would skip it.
			if s.sendDeletion(c, f, fx) {
				return true
			}
		case s.offer(now, c, c.subs[i], f, fx):
			return true
		}
	}
	return false
}
