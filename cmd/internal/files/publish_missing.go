package files

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
)

// missing returns an error if all receivers have left, and some file has reached none of them.
func (p *publishJob) missing(s *publicationState, st *content.Stats) error {
	var names []string
	for _, f := range p.files {
		if s.has[f.name] == nil {
			names = append(names, console.Escape(f.name))
		}
	}
	// For files that a receiver already had, or whose events are still queued, only the count is
	// known.
	unnamed := st.Had + st.Sent - min(st.Sent, s.sentEvents)
	needed := uint64(len(names))
	if !s.caughtUp { // several receivers may have had the same files
		needed *= uint64(max(s.mostClients, 1))
	}
	hasBegun := s.sent(st) || st.SentBytes+st.HadBytes > 0
	if unnamed >= needed || !hasBegun {
		return nil
	}
	list := transfer.ShortList(slices.Concat(s.failed(), names))
	if unnamed > 0 {
		list = "some of " + list
	}
	return fmt.Errorf("the receivers have left or become unreachable, and nobody got %s; run the command again to resume", list)
}
