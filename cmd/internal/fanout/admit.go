package fanout

import (
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// audienceState records who has received the messages of an Audience.
type audienceState struct {
	find        func() []zyre.Peer
	recipients  map[zyre.ID]recipient // including those that have left, so that none gets a message twice
	hasMessages bool
	dropped     int // the messages that have exceeded maxKept
}

// newcomers returns the connected recipients that are not recorded yet.
func (a *audienceState) newcomers() []zyre.Peer {
	return lookup.FilterPeers(a.find(), func(p zyre.Peer) bool {
		_, isKnown := a.recipients[p.ID]
		return !isKnown
	})
}

// admit records the new recipients of all audiences, and queues the kept messages for them. The caller must
// hold mu.
func (f *Fanout) admit() {
	if f.isIdle() {
		return
	}
	owed := map[*audienceState][]zyre.Peer{}
	// A peer that enters during one round would otherwise get the messages of some audiences before the others.
	for hasFound := true; hasFound; {
		hasFound = false
		for _, a := range f.audiences {
			for _, p := range a.newcomers() {
				hasFound = true
				if f.isOwed(a, &p) {
					owed[a] = append(owed[a], p)
				}
				a.recipients[p.ID] = f.recipientOf(&p)
				f.changed.Broadcast()
			}
		}
	}
	if len(owed) == 0 {
		return
	}
	for _, m := range f.kept.messages {
		for _, p := range owed[m.audience] {
			f.enqueue(p.ID, m)
		}
	}
}

// isOwed reports whether a new recipient gets the kept messages of a, and warns about those that it misses.
func (f *Fanout) isOwed(a *audienceState, p *zyre.Peer) bool {
	who := console.NameWithID(p.Name, p.ID)
	switch {
	case len(f.waits) == 0, !a.hasMessages:
		return false
	case f.hasRestarted(a, p):
		lookup.Warn(f.stderr, "not sending again to "+who+", which seems to be a recipient that has restarted")
		return false
	case a.dropped > 0:
		const form = "%s connected too late for the first %s: only the last %d MiB are kept for late recipients"
		lookup.Warn(f.stderr, fmt.Sprintf(form, who, console.Count(a.dropped, "message"), maxKept>>20))
	}
	return true
}
