package publish

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// keyOf returns the authenticated key of a peer, or zero without security.
func (d *direct) keyOf(p *zyre.Peer) curve.Key { return console.KeyOf(d.node, p.Headers) }

// isReceiver reports whether the latest offers were sent to the peer with the given key.
func (d *direct) isReceiver(key curve.Key) bool {
	wanted := d.key.Load()
	return wanted != nil && *wanted == key
}

// hasItsID reports whether a peer's ID still belongs to the same key.
func (d *direct) hasItsID(p *zyre.Peer) bool { return hooks.Guard(d.node).Key(p.ID) == d.keyOf(p) }

// member returns the authenticated name of a peer, or "".
func (d *direct) member(p *zyre.Peer) string {
	m, _ := hooks.Guard(d.node).Policy().Member(d.keyOf(p))
	return m.Name
}

// label returns a peer as text, with its authenticated name if it has one.
func (d *direct) label(p *zyre.Peer) string {
	return console.NameWithID(cmp.Or(d.member(p), p.Name), p.ID)
}

// find returns the peer that --to refers to. Once the name has matched a key in the roster or
// keyring, it never matches an unauthenticated peer, even if the key is revoked.
func (d *direct) find(peers []zyre.Peer) (zyre.Peer, error) {
	policy := hooks.Guard(d.node).Policy()
	switch {
	case policy.IsReserved(d.To):
		d.authenticated.Store(true)
	case d.authenticated.Load():
		return zyre.Peer{}, fmt.Errorf("%q is no longer listed in the roster or keyring", d.To)
	}
	return lookup.FindNode(d.node, peers, d.To)
}

// meant reports whether --to matches one of these peers.
func (d *direct) meant(peers []zyre.Peer) bool {
	return slices.ContainsFunc(peers, func(p zyre.Peer) bool {
		_, err := d.find([]zyre.Peer{p})
		return err == nil
	})
}

// receives reports whether --to matches a peer that accepts files. Other nodes with the same name
// are ignored.
func (d *direct) receives() bool { return d.meant(d.node.PeersByGroup(rollout.OffersGroup)) }

// awaitReceiver waits for the node that --to refers to.
func (d *direct) awaitReceiver(ctx context.Context) (zyre.Peer, error) {
	var warner sync.WaitGroup
	defer warner.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	warner.Go(func() { d.warnOfNamesake(ctx) })
	for {
		// The scope allows for a second receiver with the same name. The first one may leave meanwhile.
		w := lookup.Wait{Node: d.node, Time: d.ToTimeout, Scope: lookup.ScopeOfOne(d.node, d.To), Audience: lookup.Called(d.node, d.To), IsHere: d.receives}
		if err := cmp.Or(w.Run(ctx), ctx.Err()); err != nil {
			return zyre.Peer{}, err
		}
		if receivers := d.node.PeersByGroup(rollout.OffersGroup); d.meant(receivers) {
			return d.resolve(ctx, receivers)
		}
		if d.ToTimeout != forever {
			return zyre.Peer{}, fmt.Errorf("waited %v: %w%s", d.ToTimeout, d.whyNobody(), lookup.UnreachableHint(d.node, w.Audience))
		}
	}
}

// resolve is like find, but skips nodes with the same name that are no longer alive.
func (d *direct) resolve(ctx context.Context, peers []zyre.Peer) (zyre.Peer, error) {
	peer, err := lookup.ResolveNode(ctx, d.node, peers, d.To)
	if err != nil {
		return zyre.Peer{}, err
	}
	return d.find([]zyre.Peer{peer})
}

// whyNobody returns an error that explains why --to matches no receiver.
func (d *direct) whyNobody() error {
	peers := d.node.Peers()
	if d.meant(peers) {
		return fmt.Errorf("%s is here, but does not receive files: start zyre receive on that host", console.Escape(d.To))
	}
	_, err := d.find(peers)
	return err
}

// warnOfNamesake logs a warning if a node matches the name but does not accept files.
func (d *direct) warnOfNamesake(ctx context.Context) {
	if d.node.WaitFor(ctx, func() bool { return d.meant(d.node.Peers()) }) != nil {
		return
	}
	// A receiver connects to its peers a moment before it offers its service.
	if clock.Sleep(ctx, transfer.AnswerTimeout) == nil && !d.receives() {
		d.log.Warn("the peer is here, but does not receive files yet: start zyre receive on that host", "peer", d.To)
	}
}

// isGone reports whether a receiver has left, or was replaced by another with the same name.
func (d *direct) isGone(receiver *zyre.Peer) bool {
	peer, here := d.node.Peer(receiver.ID)
	if !here || !d.hasItsID(receiver) {
		return true
	}
	return !slices.Contains(peer.Groups, rollout.OffersGroup) && d.receives()
}

// awaitDirs returns an error unless a receiver has the empty directories.
func (d *direct) awaitDirs(ctx, here context.Context, peer *zyre.Peer) error {
	refusal, err := d.results.ConfirmDirs(here, peer)
	switch {
	case err != nil:
		d.log.Info("the receiver has not confirmed the empty directories", "peer", d.label(peer), "error", err)
		return again(ctx, transfer.AnswerTimeout)
	case refusal != "":
		return fmt.Errorf("%s: %s", d.label(peer), console.Escape(refusal))
	}
	return nil
}

// awaitCommand waits for the command of a receiver that has the files.  The error is errAgain if the
// receiver has not reported all results, for example because it restarted.
func (d *direct) awaitCommand(ctx, here context.Context, peer *zyre.Peer) error {
	name := cmp.Or(d.member(peer), peer.Name)
	d.inRun(ctx, func() { printWaiting(d.out, []string{name}) })
	reports, err := d.results.Await(here, peer)
	if err != nil {
		d.log.Info("the receiver has not reported the result of its command", "peer", name, "error", err)
		return again(ctx, transfer.AnswerTimeout)
	}
	for _, r := range reports {
		r.Device = name
		r.Peer = peer.ID.String()
		r.Label = d.label(peer)
		d.inRun(ctx, func() { d.printReport(d.out, &r) })
	}
	if reports[0].Type == rollout.Confirmed {
		return nil
	}
	reports[0].More = len(reports) - 1
	return fmt.Errorf("%s: %s", d.label(peer), reports[0].Why())
}

// inRun calls f on the goroutine of run, and waits for it, unless ctx ends first.
func (d *direct) inRun(ctx context.Context, f func()) {
	done := make(chan struct{})
	select {
	case d.lines <- func() {
		defer close(done)
		f()
	}:
		<-done
	case <-ctx.Done():
	}
}
