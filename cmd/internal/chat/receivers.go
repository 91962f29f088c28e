package chat

import (
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

func (f *transfers) noteSubscription(change hooks.Subscription) {
	if change.Ended {
		f.subscribers.Delete(change.Peer)
	} else {
		f.subscribers.Store(change.Peer, true)
	}
}

// absentReceivers returns the peers that run zyre receive in a room with published files, and are not
// connected to fetch them.
func (c *Session) absentReceivers() (absent []hooks.Pending) {
	hasFiles := map[string]bool{c.room: len(c.files.inboxOnly) > 0}
	for _, m := range c.files.published {
		hasFiles[m.Room] = true
	}
	for _, p := range c.node.PeersByGroup(rollout.OffersGroup) {
		isInRoom := slices.ContainsFunc(p.Groups, func(group string) bool { return hasFiles[group] })
		takesAll := rollout.HasInbox(&p) && p.Headers[transfer.SelectiveHeader] == ""
		_, isSubscribed := c.files.subscribers.Load(p.ID)
		if isInRoom && takesAll && !isSubscribed {
			absent = append(absent, hooks.Pending{ID: p.ID, HasHello: true, Name: p.Name, Groups: p.Groups})
		}
	}
	return absent
}
