package engine

import (
	"errors"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// A client that sends X-ARCHIVE accepts links and hidden names, and applies the time in a message with the
// header "chmod". A server of a whole tree sends no other client anything about such entries, because C would
// store a link as a file.

// refuses reports whether a client does not accept this kind of entry.
func (s *Server) refuses(c *client, e *Entry) bool {
	if !s.tree.options.Archive || c.archive {
		return false
	}
	return treeentry.IsHidden(e.Path) || treeentry.IsLink(e.SHA256)
}

// noteRefusal reports the result of a file that a client refuses.
func (s *Server) noteRefusal(c *client, f *file, fx *Effects) {
	if f.entry.Deleted {
		return
	}
	c.isBusy = true
	s.observe(c, f.fact(verdict.Offered))
	failure := f.fact(verdict.Failed)
	failure.Reason = treeentry.Refusal
	s.observe(c, failure)
	c.emit(Event{Kind: Failed, Path: f.entry.Path, Entry: f.entry, Err: errors.New(treeentry.Refusal)}, fx)
}
