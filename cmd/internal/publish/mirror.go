package publish

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A mirrorRun is one run of "publish --mirror". mirror_tree.go lists the sources, mirror_peer.go runs the rounds of
// each receiver, and mirror_result.go decides the result.
type mirrorRun struct {
	*Job
	mesh      *service.Mesh
	sender    *mirror.Sender
	publisher *rollout.Publisher
	request   mirror.Request // what all rounds have in common
	work      sync.WaitGroup
	woken     chan struct{} // has a signal when serve has something to do

	mu         sync.Mutex
	out        *transfer.Printer // guarded by mu, like all below, Job.left, and the results in peers
	peers      []*mirrorPeer
	departures int // of receivers without a result
	files      int // in all sources, as of their last scans
}

// RunMirror makes the copies of all receivers equal to the sources. With Options.Stay, it keeps them so until ctx is
// done, and with Options.Check, it only compares them.
func (p *Job) RunMirror(ctx context.Context, m *service.Mesh, mtu *pathmtu.Watch, out *transfer.Printer) (err error) {
	p.node = m.Node()
	p.links.guard = hooks.Guard(p.node)
	r := &mirrorRun{Job: p, mesh: m, out: out, woken: make(chan struct{}, 1)}
	if p.tracker, err = rollout.NewTracker(ctx, m, rollout.Plan{Expect: p.Expect, Role: p.Role, Stay: p.Stay, Logger: p.Logger}); err != nil {
		return err
	}
	if r.sender, err = mirror.NewSender(m); err != nil {
		return err
	}
	defer r.sender.Close()
	opt := content.Options{Logger: p.Logger}
	hooks.Of(&opt).OpenMirrored = r.sender.Open
	hooks.Of(&opt).ServeOnly = r.sender.IsServing
	return transfer.WithContent(ctx, p.node, opt, func(ctx context.Context, c *content.Content, _ <-chan content.Event) error {
		p.content = c
		if r.publisher, err = p.newPublisher(m, c); err != nil {
			return err
		}
		defer r.publisher.Close()
		host, _ := os.Hostname() // Hosts without a name count as one.
		r.request = mirror.Request{
			Run: rand.Text(), Stays: p.Stay, Force: p.Force, IsCheck: p.Check, IsPrivate: p.To != "",
			Host: tree.Tag(host), Origin: rollout.Origin(ctx, "", p.Logger), Port: hooks.Of(c).PiecesPort(),
		}
		return p.guard(ctx, mtu, p.node, r.run)
	})
}

func (r *mirrorRun) run(ctx context.Context) error {
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	err := r.scanSources(running)
	if err == nil {
		err = r.serve(running)
	}
	cancel()
	r.work.Wait()
	for _, t := range r.trees {
		t.Close()
	}
	r.out.Clear()
	switch {
	case ctx.Err() != nil && r.Stay:
		return r.printVerdicts(r.out, r.verdicts(), false)
	case ctx.Err() != nil && r.Check:
		return errors.New("stopped before all copies were checked")
	case ctx.Err() != nil && !r.hasSucceeded():
		stop := fmt.Errorf("stopped before %s reached every receiver; run the command again to resume", r.title())
		return errors.Join(stop, r.printVerdicts(r.out, r.verdicts(), false))
	case ctx.Err() == nil && err != nil:
		return err
	case r.Check:
		return errors.Join(r.judgeChecks(), r.out.Flush())
	}
	return r.judge()
}

// scanSources lists the sources or, with --stay, begins to follow them.
func (r *mirrorRun) scanSources(ctx context.Context) error {
	for _, t := range r.trees {
		_ = r.links.guard.CheckOwn(ctx, access.Publish, t.name+"/*") // It waits for a newer roster if this one denies that.
		if r.Check {
			t.Digests.Distrust()
		}
		if !r.Stay {
			if _, err := r.scan(ctx, t); err != nil {
				return err
			}
			continue
		}
		r.work.Go(func() {
			for snapshot, err := range t.Follow(ctx) {
				if r.noteScan(t, snapshot); err != nil {
					r.warn("publishing is paused: " + console.Escape(err.Error()))
				}
				r.wakeAll()
			}
		})
	}
	if !r.Stay && r.files == 0 {
		return errors.Join(errors.New("there are no files to publish"), r.left.failure())
	}
	return nil
}

// scan returns the present state of a source, for a single run.
func (r *mirrorRun) scan(ctx context.Context, t *mirrorTree) (*mirror.Snapshot, error) {
	t.scanning.Lock()
	defer t.scanning.Unlock()
	snapshot, err := t.Scan(ctx)
	if err == nil {
		r.noteScan(t, snapshot)
	}
	return snapshot, err
}

// noteScan makes a snapshot the latest of its source, and reports what is new about its omissions. It may be nil.
func (r *mirrorRun) noteScan(t *mirrorTree, snapshot *mirror.Snapshot) {
	news, followed := t.takeOmissions()
	r.mu.Lock()
	defer r.mu.Unlock()
	old := t.latest.Swap(snapshot)
	if old != snapshot {
		r.files += snapshot.Files() - old.Files()
		r.mirrored.Store(int64(r.files))
	}
	if r.Stay && old != nil { // These are routine in a tree that is in use.
		news.paths[excluded] = nil
	}
	r.out.Clear()
	news.report(r.Stderr, r.Logger)
	warnOfFollowed(r.Stderr, followed)
	for why := 0; why < len(news.paths) && !r.Stay; why++ {
		r.left.paths[why] = append(r.left.paths[why], news.paths[why]...)
	}
}

// warn prints a warning that has been escaped.
func (r *mirrorRun) warn(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out.Clear()
	lookup.Warn(r.Stderr, text)
}

func (r *mirrorRun) wakeAll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, peer := range r.peers {
		clock.Wake(peer.changed)
	}
}

// serve starts the rounds of each receiver as soon as it appears, and returns when no more are to be expected.
func (r *mirrorRun) serve(ctx context.Context) error {
	if r.To != "" {
		return r.serveOne(ctx)
	}
	wait, policy := r.newMirrorWait(), r.links.guard.Policy()
	isWaiting, departures := true, 0
	var graceEnds time.Time
	for began := time.Now(); ; {
		changed := hooks.Of(r.node).Changed()
		isOver := isWaiting && wait.IsOver() // first, so that the receiver that has ended it is served
		r.startPeers(ctx)
		state := r.progress()
		switch {
		case state.err != nil:
			return state.err
		case state.departures > departures && !r.Stay: // It may be restarting.
			departures = state.departures
			wait = r.newMirrorWait()
			isWaiting = true
		case isOver && r.Stay:
			isWaiting = false
			for _, text := range r.unreachable() {
				r.warn(text)
			}
		case isOver:
			isWaiting = false
		}
		if r.Check && r.expectsDevices() && state.areSelectedDone && graceEnds.IsZero() {
			graceEnds = time.Now().Add(max(minGraceTime, time.Since(began)))
		}
		if isLate := !graceEnds.IsZero() && time.Now().After(graceEnds); !r.Stay && !isWaiting && (!state.isBusy || isLate) {
			return nil
		}
		if next := r.links.guard.Policy(); next != policy && r.Stay { // Other names may be allowed now.
			policy = next
			for _, t := range r.trees {
				t.Doubt("")
			}
			r.wakeAll()
		}
		select {
		case <-changed:
		case <-r.woken:
		case <-time.After(checkIntervalOf(!isWaiting && !state.isBusy)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// minGraceTime is how long a check waits for the other receivers after the selected ones. They also get as long again
// as those took.
const minGraceTime = 10 * time.Second

// serveOne is serve for --to.
func (r *mirrorRun) serveOne(ctx context.Context) error {
	d := &direct{Job: r.Job, node: r.node, log: cmp.Or(r.Logger, slog.New(slog.DiscardHandler))}
	if !r.Check {
		r.out.Linef("%s %-9s %s will be sent to %s", r.out.Clock(), "READY", console.Escape(r.title()), console.Escape(r.To))
	}
	for {
		notice := time.AfterFunc(r.Wait, func() { r.warn("waiting for " + console.Escape(r.To)) })
		receiver, err := d.awaitReceiver(ctx)
		if notice.Stop(); err != nil {
			return err
		}
		r.startPeer(ctx, receiver)
		state := r.progress()
		for ; state.isBusy && state.err == nil; state = r.progress() {
			select {
			case <-r.woken:
			case <-time.After(publishCheckInterval):
			}
		}
		if state.err != nil || !state.lacksOne {
			return cmp.Or(state.err, ctx.Err())
		}
	}
}

// newMirrorWait returns the wait for the receivers that have not appeared, or have left.
func (r *mirrorRun) newMirrorWait() *lookup.Wait {
	w := &lookup.Wait{Node: r.node, Time: r.Wait, Scope: waitrule.All, Audience: r.receivers(r.node)}
	if !r.Stay {
		w.Notice = lookup.NoticeOn(r.Stderr)
	}
	if r.expectsDevices() {
		w.Scope = waitrule.AllNamed
	}
	w.IsHere = func() bool {
		present := r.presentReceivers()
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, peer := range r.peers {
			if peer.hasLeft && !r.expectsDevices() {
				return false
			} else if !peer.hasLeft {
				present = append(present, peer.Peer)
			}
		}
		if r.expectsDevices() {
			return r.tracker.HasSettled() && len(r.tracker.DevicesWithout(present)) == 0
		}
		return len(present) > 0
	}
	return w
}

// presentReceivers returns the peers that the files are meant for.
func (r *mirrorRun) presentReceivers() []zyre.Peer {
	return slices.DeleteFunc(r.node.PeersByGroup(rollout.OffersGroup), func(peer zyre.Peer) bool {
		return !rollout.HasInbox(&peer) || !r.isAudience(peer.Groups) || !r.tracker.IsFor(&peer)
	})
}

// startPeers starts the rounds of the new receivers.
func (r *mirrorRun) startPeers(ctx context.Context) {
	r.mu.Lock()
	known := map[engine.Identity]*mirrorPeer{}
	for _, peer := range r.peers {
		if !peer.hasLeft {
			known[peer.id] = peer
		}
	}
	r.mu.Unlock()
	for _, receiver := range r.presentReceivers() {
		peer, groups := known[rollout.Identify(r.node, &receiver)], r.groupsOf(&receiver)
		if peer == nil {
			r.startPeer(ctx, receiver)
		} else if !slices.Equal(groups, peer.groups) {
			peer.groups = groups
			clock.Wake(peer.changed)
		}
		delete(known, rollout.Identify(r.node, &receiver))
	}
	for _, peer := range known { // It has left, or is no longer meant.
		clock.Wake(peer.changed)
	}
}

// groupsOf returns those of the job's groups that a peer gets files for.
func (p *Job) groupsOf(peer *zyre.Peer) []string {
	return slices.DeleteFunc(slices.Clone(p.Groups), func(group string) bool { return group != "" && !slices.Contains(peer.Groups, group) })
}
