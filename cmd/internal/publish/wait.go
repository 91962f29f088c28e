package publish

import (
	"cmp"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// waitForReceivers returns a wait that lacks only IsHere.
func (p *Job) waitForReceivers() *lookup.Wait {
	w := &lookup.Wait{Node: p.node, Time: p.Wait, Scope: waitrule.All, Audience: p.receivers(p.node)}
	if !p.Stay {
		w.Notice = lookup.NoticeOn(p.Stderr)
	}
	if p.expectsDevices() {
		w.Scope = waitrule.AllNamed
	}
	return w
}

// newWait returns the wait for the receivers of Run.
func (p *Job) newWait(c *content.Content) *lookup.Wait {
	w := p.waitForReceivers()
	hasHadClient := false
	w.IsHere = func() bool {
		st := c.Stats()
		hasHadClient = hasHadClient || st.Clients > 0 || st.Sent+st.Had > 0
		return hasHadClient
	}
	w.Unready = func() []hooks.Pending { return p.absentReceivers(p.node) }
	if p.expectsDevices() {
		w.IsHere = func() bool { return !p.tracker.LacksDevice() }
	}
	if p.Batch > 0 { // The tracker waits for each device in its turn, and no other receiver gets the files.
		w.Unready = nil
	}
	return w
}

// receivers returns the audience of the files.
func (p *Job) receivers(node *zyre.Node) waitrule.Audience {
	byGroups := lookup.WithGroups(p.isAudience)
	return func(pending *hooks.Pending) waitrule.Match {
		if p.Role != "" && !pending.Key.IsZero() && !hooks.Guard(node).Policy().HasRole(pending.Key, p.Role) {
			return waitrule.No
		}
		return byGroups(pending)
	}
}

// absentReceivers returns the connected peers that run zyre receive, and should be fetching the files.
func (p *Job) absentReceivers(node *zyre.Node) (absent []hooks.Pending) {
	for _, peer := range node.PeersByGroup(rollout.OffersGroup) {
		// A selective receiver that does not want the files reports that when the tracker asks it.
		isMeant := p.isAudience(peer.Groups) && p.tracker.IsFor(&peer) && !p.tracker.LeavesOut(&peer)
		if shouldFetch := rollout.HasInbox(&peer) && isMeant; shouldFetch && p.tracker.IsAbsent(&peer) {
			absent = append(absent, hooks.Pending{ID: peer.ID, HasHello: true, Name: peer.Name, Groups: peer.Groups})
		}
	}
	return absent
}

// newcomerTime is how long a receiver that has just appeared may take to subscribe.
const newcomerTime = 3 * time.Second

// awaitsNewcomer reports whether an absent receiver has not had that time yet. It would make the command fail.
func (p *Job) awaitsNewcomer(s *publicationState) (isAwaited bool) {
	if p.Stay || p.expectsDevices() {
		return false
	}
	since := map[zyre.ID]time.Time{}
	for _, r := range p.absentReceivers(p.node) {
		since[r.ID] = cmp.Or(s.absentSince[r.ID], time.Now())
		isAwaited = isAwaited || time.Since(since[r.ID]) < newcomerTime
	}
	s.absentSince = since
	return isAwaited
}
