package publish

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/zyre"
)

// needsUpgrade is the failure of a receiver that does not speak the protocol of mirrors.
const needsUpgrade = "it accepts no mirror: that needs zyre receive --archive, of a release after 0.10.0"

// A mirrorPeer is one receiver of a mirrorRun, from its appearance until it leaves.
type mirrorPeer struct {
	zyre.Peer
	id      engine.Identity
	member  string // the authenticated name, or ""
	label   string // escaped
	changed chan struct{}
	groups  []string // belongs to mirrorRun.serve

	// These belong to its goroutine.
	installed map[engine.File]bool // the versions whose commands have succeeded
	isKnown   map[string]bool      // the warnings and failures that have been printed since the last audit

	// These are guarded by mirrorRun.mu.
	isBusy, hasLeft bool
	result          peerResult // of its last complete attempt
	sent, deleted   int        // files, in all attempts
	needs           int64      // bytes, likewise
}

// A peerResult is the result of one round for each tree and group.
type peerResult struct {
	mirror.Summary
	report      rollout.Report // without its Type while there is no result
	isDeclined  bool           // it wants none of the files, or not all
	differences []jsonDifference
	err         error // a source has failed
}

// startPeer starts the rounds of a receiver. It takes the place of its earlier self, if it has restarted.
func (r *mirrorRun) startPeer(ctx context.Context, receiver zyre.Peer) {
	peer := &mirrorPeer{
		Peer: receiver, id: rollout.Identify(r.node, &receiver), changed: make(chan struct{}, 1), groups: r.groupsOf(&receiver),
		installed: map[engine.File]bool{}, isKnown: map[string]bool{}, isBusy: true,
	}
	member, _ := r.links.guard.Policy().Member(peer.id.Key)
	peer.member = member.Name
	peer.label = console.NameWithID(cmp.Or(peer.member, peer.Name), peer.ID)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.peers = slices.DeleteFunc(r.peers, func(old *mirrorPeer) bool {
		hasSameInbox := old.Headers[naming.InboxHeader] != "" && old.Headers[naming.InboxHeader] == peer.Headers[naming.InboxHeader]
		isReplaced := old.hasLeft && old.id.Key == peer.id.Key && (old.Name == peer.Name || hasSameInbox || r.To != "")
		if isReplaced {
			peer.sent += old.sent
			peer.deleted += old.deleted
		}
		return isReplaced || (old.hasLeft && r.Stay && !r.expectsDevices())
	})
	r.peers = append(r.peers, peer)
	r.work.Go(func() {
		defer clock.Wake(r.woken)
		if r.Stay {
			r.follow(ctx, peer)
		} else {
			r.complete(ctx, peer)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		peer.isBusy = false
		peer.hasLeft = ctx.Err() == nil && (r.Stay || peer.result.report.Type == "") && peer.result.err == nil
		if peer.hasLeft {
			r.departures++
		}
	})
}

// current returns a receiver as it is now, unless it has left or is no longer meant.
func (r *mirrorRun) current(peer *mirrorPeer) (_ zyre.Peer, ok bool) {
	now, ok := r.node.Peer(peer.ID)
	return now, ok && rollout.Identify(r.node, &now) == peer.id && r.tracker.IsFor(&now) && r.isAudience(now.Groups)
}

// follow keeps the copies of a receiver equal to the sources until it leaves.
func (r *mirrorRun) follow(ctx context.Context, peer *mirrorPeer) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	mirror.Repeat(ctx, peer.changed, func(isAudit bool) bool {
		if _, isHere := r.current(peer); !isHere {
			cancel()
			return true
		}
		result, err := r.attempt(ctx, peer, isAudit)
		if err == nil {
			r.setResult(peer, result)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		peer.isBusy = false
		return err == nil && result.report.Type == rollout.Confirmed
	})
}

// complete makes attempts until a receiver has a result, or has left.
func (r *mirrorRun) complete(ctx context.Context, peer *mirrorPeer) {
	for delay := retryBackoff.First; ; delay = retryBackoff.Next(delay) {
		result, err := r.attempt(ctx, peer, false)
		_, isHere := r.current(peer)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil && (result.report.Type != rollout.Missing || r.Check):
			r.setResult(peer, result)
			return
		case !isHere:
			return
		case err == nil:
			delay = min(delay, idleCheckInterval)
			r.mu.Lock()
			peer.result.report.File = result.report.File
			r.mu.Unlock()
		case delay == retryBackoff.Max:
			result.fail("", "it does not answer: "+console.WithoutPackages(err.Error()))
			r.setResult(peer, result)
			return
		}
		select {
		case <-time.After(delay):
		case <-peer.changed:
		case <-ctx.Done():
		}
	}
}

// fail records a failure, unless there is one already.
func (res *peerResult) fail(file, reason string) {
	if res.report.Type != rollout.Failed {
		res.report = rollout.Report{Type: rollout.Failed, File: file, Reason: usertext.Truncate(reason, engine.MaxReason)}
	}
}

// attempt runs one round for each tree and group. After an error, the receiver may answer another attempt.
func (r *mirrorRun) attempt(ctx context.Context, peer *mirrorPeer, isAudit bool) (res *peerResult, err error) {
	res = &peerResult{report: rollout.Report{Type: rollout.Confirmed}}
	now, _ := r.current(peer)
	if !slices.Contains(now.Groups, mirror.Group) {
		if now.ID.IsZero() {
			return res, zyre.ErrUnknownPeer
		}
		res.fail("", needsUpgrade)
		res.isDeclined = now.Headers[transfer.SelectiveHeader] != "" // It cannot be asked.
		return res, nil
	}
	if isAudit {
		clear(peer.isKnown)
	}
	var files []engine.File // for its command
	for _, t := range r.trees {
		snapshot := t.latest.Load()
		if !r.Stay {
			if snapshot, res.err = r.scan(ctx, t); res.err != nil {
				res.fail("", res.err.Error())
				return res, nil
			}
		}
		if snapshot == nil { // It is paused.
			res.wait(t.name)
			continue
		}
		for _, name := range snapshot.Replaced {
			res.wait(tree.Join(t.name, name))
		}
		for _, group := range r.groupsOf(&now) {
			round := &peerRound{mirrorRun: r, peer: peer, result: res, tree: t, snapshot: snapshot, group: group, lacks: map[string]bool{}}
			if err := round.run(ctx, isAudit); err != nil {
				return res, err
			}
			if rollout.PartOf(&now) == rollout.Runs && !r.Check {
				files = append(files, round.storedFiles()...)
			}
		}
	}
	return res, r.awaitCommand(ctx, peer, files, res)
}

// wait records that a file is not there yet, because it is being written.
func (res *peerResult) wait(file string) {
	if res.report.Type == rollout.Confirmed {
		res.report = rollout.Report{Type: rollout.Missing, File: file, Reason: "it was not sent, because it keeps changing"}
	}
}

// awaitCommand waits for the command of a receiver, for those of the stored files for which it has not succeeded yet.
func (r *mirrorRun) awaitCommand(ctx context.Context, peer *mirrorPeer, files []engine.File, res *peerResult) error {
	installed := make(map[engine.File]bool, len(files))
	files = slices.DeleteFunc(files, func(f engine.File) bool {
		_, installed[f] = peer.installed[f]
		return installed[f]
	})
	if len(files) == 0 {
		return nil
	}
	r.mu.Lock()
	printWaiting(r.out, []string{cmp.Or(peer.member, peer.Name)})
	isSelected := r.expectsDevices() && r.tracker.Selects(&peer.Peer)
	r.mu.Unlock()
	reports, err := rollout.NewOne(r.mesh, r.publisher).AwaitFiles(ctx, &peer.Peer, files, r.Reinstall && isSelected)
	if err != nil {
		return err
	}
	peer.installed = installed // A failed command runs again only for another version, or in another run.
	if reports[0].More = len(reports) - 1; res.report.Type == rollout.Confirmed || (reports[0].Type == rollout.Failed && res.report.Type != rollout.Failed) {
		res.report = reports[0]
	}
	return nil
}
