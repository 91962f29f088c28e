package publish

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A mirrorPeer is one receiver of a mirrorRun, from its appearance until it leaves.
type mirrorPeer struct {
	zyre.Peer
	id      engine.Identity
	member  string // the authenticated name, or ""
	label   string // escaped
	changed chan struct{}

	// These belong to its goroutine.
	asked    map[engine.File]bool           // the files of the last attempt whose commands have ended
	failures map[engine.File]rollout.Report // among those
	notices  mirror.Notices

	// These are guarded by mirrorRun.mu.
	groups          []string
	isBusy, hasLeft bool
	has             int         // the files that it has reported in its latest attempt
	result          *peerResult // nil until an attempt is complete
}

func (peer *mirrorPeer) name() string { return cmp.Or(peer.member, peer.Name) }

// addPeer adds a receiver, in the place of its earlier self if it has restarted. The caller must hold mu.
func (r *mirrorRun) addPeer(receiver *zyre.Peer) *mirrorPeer {
	peer := &mirrorPeer{
		Peer: *receiver, id: rollout.Identify(r.node, receiver), changed: make(chan struct{}, 1),
		failures: map[engine.File]rollout.Report{}, groups: r.groupsOf(receiver), isBusy: true,
	}
	member, _ := r.links.guard.Policy().Member(peer.id.Key)
	peer.member = member.Name
	peer.label = console.NameWithID(peer.name(), peer.ID)
	r.peers[peer.id] = peer
	r.forgetRestarted()
	return peer
}

// forgetRestarted removes the receivers that have left, and no longer matter for the result. One that was killed can
// leave after its successor has entered. The caller must hold mu.
func (r *mirrorRun) forgetRestarted() {
	maps.DeleteFunc(r.peers, func(_ engine.Identity, old *mirrorPeer) bool {
		isSuccessor := func(peer *mirrorPeer) bool {
			inbox := peer.Headers[naming.InboxHeader]
			isSame := peer.id.Key == old.id.Key && (peer.Name == old.Name || (inbox != "" && inbox == old.Headers[naming.InboxHeader]))
			return !peer.hasLeft && (isSame || r.To != "")
		}
		return old.hasLeft && (len(r.peersWith(isSuccessor)) > 0 || (r.Stay && !r.tracker.Selects(&old.Peer)))
	})
}

// current returns a receiver as it is now, with the groups that it gets files for. It has none once it has left.
func (r *mirrorRun) current(peer *mirrorPeer) (_ zyre.Peer, groups []string) {
	now, isHere := r.node.Peer(peer.ID)
	if !isHere || rollout.Identify(r.node, &now) != peer.id {
		return now, nil
	}
	return now, r.groupsOf(&now)
}

// feed runs the rounds of a receiver until it leaves or, without --stay, has a result.
func (r *mirrorRun) feed(ctx context.Context, peer *mirrorPeer) {
	if r.Stay {
		r.follow(ctx, peer)
	} else {
		r.complete(ctx, peer)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	peer.isBusy = false
	if ctx.Err() != nil || (!r.Stay && peer.result != nil) {
		return
	}
	peer.hasLeft = true
	r.forgetRestarted()
	if !r.Stay { // It may be restarting.
		r.wait = r.newWait()
	}
}

// follow keeps the copies of a receiver equal to the sources until it leaves.
func (r *mirrorRun) follow(ctx context.Context, peer *mirrorPeer) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	const warnAfter = 3 // failures in a row; a receiver that is closing causes one
	failures := 0
	mirror.Repeat(ctx, peer.changed, func(isAudit bool) bool {
		if isAudit {
			peer.notices.BeginAudit()
		}
		res, err := r.attempt(ctx, peer, isAudit)
		switch failures++; {
		case err == nil:
			failures = 0
		case errors.Is(err, errLeft):
			cancel()
		case failures == warnAfter && ctx.Err() == nil:
			r.warn(peer.label + " is not being updated; retrying: " + console.Escape(console.WithoutPackages(err.Error())))
		}
		r.print(func() {
			peer.isBusy = false
			if err == nil {
				r.setResult(peer, res)
			}
		})
		return err == nil && res.report.Type == rollout.Confirmed
	})
}

// complete makes attempts until a receiver has a result, or has left.
func (r *mirrorRun) complete(ctx context.Context, peer *mirrorPeer) {
	for delay := retryBackoff.First; ctx.Err() == nil; delay = retryBackoff.Next(delay) {
		before := r.sender.SentBytes() + r.content.Stats().SentBytes
		res, err := r.attempt(ctx, peer, false)
		hasProgressed := r.sender.SentBytes()+r.content.Stats().SentBytes > before
		switch {
		case ctx.Err() != nil || errors.Is(err, errLeft):
			return
		case err == nil && (res.report.Type != rollout.Missing || r.Check):
			r.print(func() { r.setResult(peer, res) })
			return
		case errors.Is(err, service.ErrBusy) && peer.notices.IsNew("busy"):
			r.warn(peer.label + " is busy with other mirrors; waiting")
		case err == nil || hasProgressed || errors.Is(err, service.ErrBusy):
			delay = min(delay, idleCheckInterval)
		case delay == retryBackoff.Max:
			res.fail("", "it does not answer: "+console.WithoutPackages(err.Error()), false)
			r.print(func() { r.setResult(peer, res) })
			return
		}
		select {
		case <-time.After(delay):
		case <-peer.changed:
		case <-ctx.Done():
		}
		for _, t := range r.trees { // A file may have changed.
			r.scan(ctx, t)
		}
	}
}

var errLeft = errors.New("the receiver has left")

// attempt runs one round for each tree and group. After an error other than errLeft, the receiver may answer another
// attempt.
func (r *mirrorRun) attempt(ctx context.Context, peer *mirrorPeer, isAudit bool) (*peerResult, error) {
	res := &peerResult{report: rollout.Report{Type: rollout.Confirmed}}
	r.mu.Lock()
	res.version = r.version
	r.mu.Unlock()
	now, groups := r.current(peer)
	if len(groups) == 0 {
		return res, errLeft
	}
	hasCommand := rollout.PartOf(&now) == rollout.Runs && !r.Check
	var stored []engine.File
	for _, t := range r.trees {
		for _, group := range groups {
			round := &peerRound{mirrorRun: r, peer: peer, result: res, tree: t, snapshot: t.latest.Load(), group: group, lacks: map[string]bool{}}
			hasFiles, err := round.run(ctx, isAudit)
			if err != nil {
				return res, err
			}
			if hasFiles && hasCommand {
				stored = append(stored, round.storedFiles()...)
			}
		}
	}
	res.report.Command = len(stored) > 0
	return res, r.awaitCommand(ctx, peer, stored, res)
}

// awaitCommand adds the results of a receiver's command for its files. It asks only about new versions, because each
// round is a new publication, for which a failed command would run again.
func (r *mirrorRun) awaitCommand(ctx context.Context, peer *mirrorPeer, stored []engine.File, res *peerResult) error {
	isStored := make(map[engine.File]bool, len(stored))
	var unasked []engine.File
	for _, f := range stored {
		if isStored[f] = true; !peer.asked[f] {
			unasked = append(unasked, f)
		}
	}
	if len(unasked) > 0 {
		r.print(func() { printWaiting(r.out, []string{peer.name()}) })
		confirmation, failures, err := rollout.NewOne(r.mesh, r.publisher).AwaitFiles(ctx, &peer.Peer, unasked, r.reinstalls(peer))
		if err != nil {
			return err
		}
		maps.Copy(peer.failures, failures)
		if res.report.Type == rollout.Confirmed {
			res.report = confirmation
		}
	}
	peer.asked = isStored
	maps.DeleteFunc(peer.failures, func(f engine.File, _ rollout.Report) bool { return !isStored[f] })
	res.hasFailed = res.hasFailed || len(peer.failures) > 0
	for _, f := range stored {
		if failure, hasFailed := peer.failures[f]; hasFailed && res.report.Type != rollout.Failed {
			res.report = failure
			res.report.More = len(peer.failures) - 1
		}
	}
	return nil
}

// reinstalls reports whether --reinstall applies to a receiver.
func (r *mirrorRun) reinstalls(peer *mirrorPeer) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Reinstall && r.tracker.Selects(&peer.Peer)
}
