package publish

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// listUnselected names the receivers that get nothing because they would install it, whenever there are more of them.
func (p *Job) listUnselected(out *transfer.Printer) {
	if len(p.Expect) == 0 {
		return
	}
	var names []string
	for _, peer := range p.node.PeersByGroup(rollout.OffersGroup) {
		if rollout.HasInbox(&peer) && p.isAudience(peer.Groups) && p.tracker.IsFor(&peer) && p.tracker.LeavesOut(&peer) {
			member, _ := hooks.Guard(p.node).Policy().Member(rollout.Identify(p.node, &peer).Key)
			names = append(names, cmp.Or(member.Name, peer.Name))
		}
	}
	if len(names) > p.unselected {
		p.unselected = len(names)
		slices.Sort(names)
		out.Clear()
		lookup.Warn(p.Stderr, "leaving out "+console.Escape(transfer.ShortList(names))+
			": a receiver with an install command takes part only if --expect selects it")
	}
}
