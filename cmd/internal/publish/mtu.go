package publish

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

// guard runs work, and cancels it if MTU black holes keep breaking the sessions with all receivers.
// That happens when the offers of many files fill a packet.
func (p *Job) guard(ctx context.Context, mtu *pathmtu.Watch, node *zyre.Node, work func(context.Context) error) error {
	receivers := func() []zyre.Peer {
		peers := node.PeersByGroup(rollout.OffersGroup)
		if p.To == "" {
			return peers
		}
		return slices.DeleteFunc(peers, func(peer zyre.Peer) bool {
			_, err := lookup.FindNode(node, []zyre.Peer{peer}, p.To)
			return err != nil
		})
	}
	p.stall = mtu.NewStall(receivers)
	if p.Stay {
		return work(ctx)
	}
	return mtu.Guard(ctx, receivers, work)
}

// checkStall returns an error if MTU black holes block all receivers that still lack files, and
// there is nothing else to wait for.
func (p *Job) checkStall(st *content.Stats, out *transfer.Printer) error {
	hole := p.stall.Check(st)
	if hole == nil || p.Stay {
		return nil
	}
	if othersAreWorking := len(p.tracker.Waiting(time.Now())) > st.Behind; othersAreWorking {
		return nil
	}
	out.Clear()
	return errors.Join(hole, p.verdict(out))
}
