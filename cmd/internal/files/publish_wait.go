package files

import (
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// newWait returns the wait for the receivers.
func (p *publishJob) newWait(node *zyre.Node, c *content.Content, s *publicationState) *lookup.Wait {
	w := &lookup.Wait{Node: node, Time: p.Wait, Scope: lookup.All, Audience: p.receivers(node)}
	if !p.Stay {
		w.Stderr = p.Stderr
	}
	w.IsHere = func() bool { return s.mostClients > 0 || s.sent(&s.last) || c.Stats().Clients > 0 }
	w.Unready = func() []hooks.Pending { return p.absentReceivers(node) }
	if p.expectsDevices() {
		w.Scope = lookup.AllNamed
		w.IsHere = func() bool { return !p.tracker.LacksDevice() }
	}
	if p.Batch > 0 { // The tracker waits for each device in its turn, and no other receiver gets the files.
		w.Unready = nil
	}
	return w
}

// receivers returns the audience of the files.
func (p *publishJob) receivers(node *zyre.Node) lookup.Audience {
	byGroups := lookup.WithGroups(p.isAudience)
	return func(pending *hooks.Pending) lookup.Match {
		if p.Role != "" && !pending.Key.IsZero() && !hooks.Guard(node).Policy().HasRole(pending.Key, p.Role) {
			return lookup.No
		}
		return byGroups(pending)
	}
}

// checkWait updates s.connecting. A transfer can outlast the wait, so that begins again, once for each
// receiver that loses its connection.
func (p *publishJob) checkWait(s *publicationState) {
	s.connecting = !s.wait.IsOver()
	if s.connecting || p.Stay || s.wait.Unready == nil {
		return
	}
	for _, r := range s.wait.Unready() {
		if peer, isHere := s.wait.Node.Peer(r.ID); isHere && !s.rejoining[r.ID] {
			if _, wasConnected := p.tracker.IsAbsent(&peer); wasConnected {
				s.rejoining[r.ID] = true
				s.wait = &lookup.Wait{Node: s.wait.Node, Time: p.Wait, Scope: lookup.Named, Audience: s.wait.Audience, Unready: s.wait.Unready}
				s.connecting = !s.wait.IsOver()
			}
		}
	}
}

// absentReceivers returns the connected peers that run zyre receive, and should be fetching the files.
func (p *publishJob) absentReceivers(node *zyre.Node) (absent []hooks.Pending) {
	for _, peer := range node.PeersByGroup(rollout.OffersGroup) {
		// A selective receiver that does not want the files reports that when the tracker asks it.
		wouldAnswer := peer.Headers[transfer.SelectiveHeader] == "" || rollout.KeepsOrder(&peer)
		isMeant := p.isAudience(peer.Groups) && p.tracker.IsFor(&peer)
		if isAbsent, _ := p.tracker.IsAbsent(&peer); rollout.HasInbox(&peer) && wouldAnswer && isMeant && isAbsent {
			absent = append(absent, hooks.Pending{ID: peer.ID, HasHello: true, Name: peer.Name, Groups: peer.Groups})
		}
	}
	return absent
}
