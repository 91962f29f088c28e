package chat

import (
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// subscribers records the peers that are connected to fetch the published files. The zero value is empty and
// safe for concurrent use.
type subscribers struct {
	mu    sync.Mutex
	peers map[zyre.ID]bool
}

func (s *subscribers) note(change hooks.Subscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.peers == nil {
		s.peers = map[zyre.ID]bool{}
	}
	s.peers[change.Peer] = true
	if change.Ended {
		delete(s.peers, change.Peer)
	}
}

func (s *subscribers) has(id zyre.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.peers[id]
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
		if isInRoom && takesAll && !c.files.subscribers.has(p.ID) {
			absent = append(absent, hooks.Pending{ID: p.ID, HasHello: true, Name: p.Name, Groups: p.Groups})
		}
	}
	return absent
}
