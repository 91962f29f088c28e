package fanout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// audienceState records who has received the messages of an Audience.
type audienceState struct {
	find func() []zyre.Peer
	// recipients has the first message that each gets. It includes those that have left, so that none gets a
	// message twice.
	recipients  map[zyre.ID]serial
	gaps        map[zyre.ID]*gap
	first, last serial // its messages; 0 without any
	dropped     int    // the messages that have exceeded maxKept
}

// A gap is the messages of an audience from before a recipient connected. It stays open while the command waits,
// because a node can connect before the hub, relay or gateway that gives it a claim.
type gap struct {
	label    string // the recipient, for warnings
	last     serial
	isNew    bool   // closeGaps has not seen it
	obstacle string // why they are not sent although they are owed, if that is so
}

// The values of gap.obstacle.
const (
	mayHaveRestarted = "a recipient has left or is not responding, and may have restarted as such a node"
	wouldReorder     = "newer messages were sent first"
)

// A replay is the kept messages of an audience from first to before end.
type replay struct {
	to         zyre.ID
	first, end serial
}

// newcomers returns the connected recipients that are not recorded yet.
func (a *audienceState) newcomers() []zyre.Peer {
	return lookup.FilterPeers(a.find(), func(p zyre.Peer) bool {
		_, isKnown := a.recipients[p.ID]
		return !isKnown
	})
}

// reached returns the number of recipients without a gap.
func (a *audienceState) reached() int { return len(a.recipients) - len(a.gaps) }

// admit records the new recipients of all audiences, and queues the kept messages that they are owed. The caller
// must hold mu.
func (f *Fanout) admit() {
	if !f.isIdle() && f.recordNewcomers() && len(f.waits) > 0 {
		f.queueReplays()
	}
}

// queueReplays queues the kept messages for the recipients that have a claim to them by now.
func (f *Fanout) queueReplays() {
	owed := f.closeGaps(viewOf(f.node))
	if len(owed) == 0 {
		return
	}
	for _, m := range f.kept.messages {
		for _, r := range owed[m.audience] {
			if r.first <= m.serial && m.serial < r.end {
				f.enqueue(r.to, m)
			}
		}
	}
	for _, replays := range owed {
		for _, r := range replays {
			f.release(r.to)
		}
	}
	f.changed.Broadcast()
}

// recordNewcomers makes the new members of all audiences recipients of the following messages, and reports whether
// there were any.
func (f *Fanout) recordNewcomers() (hasAny bool) {
	// A peer that enters during one round would otherwise get the messages of some audiences before the others.
	for hasFound := true; hasFound; {
		hasFound = false
		for _, a := range f.audiences {
			for _, p := range a.newcomers() {
				hasFound = true
				hasAny = true
				a.recipients[p.ID] = f.last + 1
				if a.last > 0 {
					a.gaps[p.ID] = &gap{label: console.NameWithID(p.Name, p.ID), last: a.last, isNew: true}
				}
				f.changed.Broadcast()
			}
		}
	}
	return hasAny
}

// closeGaps returns the replays that are due, and removes their gaps.
func (f *Fanout) closeGaps(v view) map[*audienceState][]replay {
	f.claims.update(v)
	hasLostRecipient := sync.OnceValue(f.hasLostRecipient)
	owed := map[*audienceState][]replay{}
	for _, a := range f.audiences {
		for id, g := range a.gaps {
			own := max(f.claims.nodes.of(id), a.first)
			first := min(own, max(f.claims.indirect(id, v.Peers[id]), a.first))
			end := a.recipients[id]
			if g.isNew && f.claims.isUnexplained(id, v.Peers[id]) {
				f.hold(id, g.label)
			}
			g.isNew = false
			switch {
			case first > g.last:
				continue
			case f.newest[id] >= end && !f.isHeld(id):
				g.obstacle = cmp.Or(g.obstacle, wouldReorder)
				continue
			case first < own && hasLostRecipient():
				g.obstacle = mayHaveRestarted
				first = own // It may have been pending itself when a later wait began.
			default:
				delete(a.gaps, id)
			}
			if first < end {
				owed[a] = append(owed[a], replay{id, first, end})
				a.recipients[id] = first
				f.warnOfDropped(a, g)
			}
		}
	}
	return owed
}

// hasLostRecipient reports whether a node that was sent a message has left or is not responding. The message
// may have made it restart with a new ID.
func (f *Fanout) hasLostRecipient() bool {
	for id := range f.newest {
		if peer, isConnected := f.node.Peer(id); !isConnected || peer.State != zyre.Ready {
			return true
		}
	}
	return false
}

func (f *Fanout) warnOfDropped(a *audienceState, g *gap) {
	const form = "%s connected too late for the first %s: only the last %d MiB are kept for late recipients"
	if a.dropped > 0 {
		lookup.Warn(f.stderr, fmt.Sprintf(form, g.label, console.Count(a.dropped, "message"), maxKept>>20))
	}
}

// warnOfGaps names the recipients that were not sent what they were owed, once the waits are over.
func (f *Fanout) warnOfGaps() {
	labels := map[string][]string{} // by obstacle
	for _, a := range f.audiences {
		for _, g := range a.gaps {
			if g.obstacle != "" {
				labels[g.obstacle] = append(labels[g.obstacle], g.label)
			}
			g.obstacle = ""
		}
	}
	for _, obstacle := range slices.Sorted(maps.Keys(labels)) {
		slices.Sort(labels[obstacle])
		who := waitrule.ListNodes(slices.Compact(labels[obstacle]))
		lookup.Warn(f.stderr, "earlier messages or calls were not sent to "+who+", which connected late: "+obstacle)
	}
}
