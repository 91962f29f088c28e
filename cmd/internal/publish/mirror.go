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
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A mirrorRun is one run of "publish --mirror". This file finds the receivers, mirror_tree.go lists the sources,
// mirror_peer.go and mirror_round.go run the rounds of each receiver, and mirror_result.go decides the result.
type mirrorRun struct {
	*Job
	mesh      *service.Mesh
	sender    *mirror.Sender
	publisher *rollout.Publisher
	request   mirror.Request          // what all rounds have in common
	stop      context.CancelCauseFunc // ends the run; the cause is console.ErrStop unless it has failed
	work      sync.WaitGroup

	mu      sync.Mutex
	out     *transfer.Printer // guarded by mu, like all below and the Job's left, deleted and tracker
	peers   map[engine.Identity]*mirrorPeer
	wait    *lookup.Wait // for receivers that have not appeared, or have left; nil once it is over
	version int          // counts the changes of the sources
	sent    int          // files, to all receivers
	needs   int64        // bytes that the receivers have lacked since all were last idle
}

// RunMirror makes the copies of all receivers equal to the sources. With Options.Stay, it keeps them so until ctx is
// done, and with Options.Check, it only compares them.
func (p *Job) RunMirror(ctx context.Context, m *service.Mesh, mtu *pathmtu.Watch, out *transfer.Printer) (err error) {
	p.node = m.Node()
	p.links.guard = hooks.Guard(p.node)
	r := &mirrorRun{Job: p, mesh: m, out: out, peers: map[engine.Identity]*mirrorPeer{}}
	p.tracker, err = rollout.NewTracker(ctx, m, rollout.Plan{Expect: p.Expect, Role: p.Role, Stay: p.Stay, Logger: p.Logger})
	if err != nil {
		return err
	}
	r.sender, err = mirror.NewSender(m)
	if err != nil {
		return err
	}
	defer r.sender.Close()
	opt := content.Options{Logger: p.Logger}
	hooks.Of(&opt).OpenMirrored = r.sender.Open
	hooks.Of(&opt).ServeOnly = r.sender.IsServing
	return p.withPublisher(ctx, m, opt, out, func(ctx context.Context, publisher *rollout.Publisher, _ <-chan content.Event) error {
		r.publisher = publisher
		host, _ := os.Hostname() // Hosts without a name count as one.
		r.request = mirror.Request{
			Run: rand.Text(), Stays: p.Stay, Force: p.Force, IsCheck: p.Check, IsPrivate: p.To != "",
			Host: tree.Tag(host), Origin: rollout.Origin(ctx, "", p.Logger), Port: hooks.Of(p.content).PiecesPort(),
		}
		return p.guard(ctx, mtu, p.node, r.run)
	})
}

func (r *mirrorRun) run(ctx context.Context) error {
	running, stop := context.WithCancelCause(ctx)
	r.stop = stop
	r.work.Go(func() { r.showProgress(running) })
	err := r.scanSources(running)
	if err == nil {
		err = r.serve(running)
	}
	stop(cmp.Or(err, console.ErrStop))
	r.work.Wait()
	for _, t := range r.trees {
		t.Close()
	}
	r.out.Clear()
	switch err := context.Cause(running); {
	case ctx.Err() != nil && r.Stay:
		return r.printVerdicts(r.out, r.verdicts(), false)
	case ctx.Err() != nil && r.Check:
		return errors.New("stopped before all copies were checked")
	case ctx.Err() != nil && !r.hasSucceeded():
		return errors.Join(r.errStopped(r.outstanding()), r.printVerdicts(r.out, r.verdicts(), false))
	case ctx.Err() == nil && !errors.Is(err, console.ErrStop):
		return err
	case r.Check:
		return errors.Join(r.judgeChecks(), r.out.Flush())
	}
	return r.judge()
}

// print calls lines while it holds mu, and flushes what that has printed.
func (r *mirrorRun) print(lines func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out.Clear()
	lines()
	if err := r.out.Flush(); err != nil {
		r.stop(err)
	}
}

// warn prints a warning that has been escaped.
func (r *mirrorRun) warn(text string) { r.print(func() { lookup.Warn(r.Stderr, text) }) }

// minGraceTime is how long a check waits for the other receivers after the selected ones. They also get as long again
// as those took.
const minGraceTime = 10 * time.Second

// serve starts the rounds of each receiver as soon as it appears, and returns when no more are to be expected.
func (r *mirrorRun) serve(ctx context.Context) error {
	if r.To != "" {
		return r.serveOne(ctx)
	}
	began, policy := time.Now(), r.links.guard.Policy()
	endSoon := sync.OnceFunc(func() {
		r.work.Go(func() {
			_ = clock.Sleep(ctx, max(minGraceTime, time.Since(began))) // If the run has ended, stop has no effect.
			r.stop(console.ErrStop)
		})
	})
	r.wait = r.newWait()
	for ctx.Err() == nil {
		changed := hooks.Of(r.node).Changed()
		isOver, areSelectedDone := r.startPeers(ctx)
		if isOver && !r.Stay {
			return nil
		}
		if r.Check && areSelectedDone {
			endSoon()
		}
		if next := r.links.guard.Policy(); next != policy && r.Stay { // Other names may be allowed now.
			policy = next
			for _, t := range r.trees {
				t.Doubt("")
			}
			r.print(r.wakeAll)
		}
		select {
		case <-changed:
		case <-time.After(checkIntervalOf(isOver)):
		case <-ctx.Done():
		}
	}
	return nil
}

// serveOne is serve for --to.
func (r *mirrorRun) serveOne(ctx context.Context) error {
	d := &direct{Job: r.Job, log: cmp.Or(r.Logger, slog.New(slog.DiscardHandler))}
	if !r.Check {
		r.print(func() { r.printReady(r.out) })
	}
	for {
		notice := time.AfterFunc(r.Wait, func() { r.warn("waiting for " + console.Escape(r.To)) })
		receiver, err := d.awaitReceiver(ctx)
		if notice.Stop(); err != nil {
			return err
		}
		var peer *mirrorPeer
		r.print(func() { peer = r.addPeer(&receiver) })
		if r.feed(ctx, peer); !peer.hasLeft {
			return nil
		}
	}
}

// newWait returns the wait for the receivers that have not appeared, or have left. Its user must hold mu.
func (r *mirrorRun) newWait() *lookup.Wait {
	w := r.waitForReceivers()
	w.IsHere = func() bool {
		if r.expectsDevices() {
			present := append(r.presentReceivers(), r.peersWith(func(peer *mirrorPeer) bool { return !peer.hasLeft })...)
			return r.tracker.HasSettled() && len(r.tracker.DevicesWithout(present)) == 0
		}
		hasLeft := func(peer *mirrorPeer) bool { return peer.hasLeft }
		return len(r.peers)+len(r.presentReceivers()) > 0 && len(r.peersWith(hasLeft)) == 0
	}
	return w
}

// peersWith returns the receivers that match. The caller must hold mu.
func (r *mirrorRun) peersWith(matches func(*mirrorPeer) bool) (found []zyre.Peer) {
	for _, peer := range r.peers {
		if matches(peer) {
			found = append(found, peer.Peer)
		}
	}
	return found
}

// presentReceivers returns the peers that the files are meant for.
func (r *mirrorRun) presentReceivers() []zyre.Peer {
	return slices.DeleteFunc(r.node.PeersByGroup(rollout.OffersGroup), func(peer zyre.Peer) bool {
		return !rollout.HasInbox(&peer) || len(r.groupsOf(&peer)) == 0
	})
}

// groupsOf returns those of the job's groups that a peer gets files for.
func (r *mirrorRun) groupsOf(peer *zyre.Peer) []string {
	if !r.isAudience(peer.Groups) || !r.tracker.IsFor(peer) || r.tracker.LeavesOut(peer) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Groups), func(group string) bool { return group != "" && !slices.Contains(peer.Groups, group) })
}

// startPeers starts the rounds of the new receivers, and wakes those that have left or changed their groups. isOver
// means that nobody is awaited, and that a single run has all its results.
func (r *mirrorRun) startPeers(ctx context.Context) (isOver, areSelectedDone bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.wait != nil && r.wait.IsOver() { // first, so that the receiver that has ended it is served
		r.wait = nil
		if r.Stay {
			r.out.Clear()
			r.warnOfUnreachable()
		}
	}
	groups := map[engine.Identity][]string{}
	for _, receiver := range r.presentReceivers() {
		id := rollout.Identify(r.node, &receiver)
		groups[id] = r.groupsOf(&receiver)
		if old := r.peers[id]; old == nil || old.hasLeft {
			peer := r.addPeer(&receiver)
			r.work.Go(func() { r.feed(ctx, peer) })
		}
	}
	if r.expectsDevices() && !r.Check {
		r.noteAwaited(r.out, r.absentDevices(), time.Now())
		_ = r.out.Flush() // The next one returns the error too.
	}
	if isOver = r.wait == nil; isOver {
		r.listUnselected(r.out)
	}
	for id, peer := range r.peers {
		if !slices.Equal(groups[id], peer.groups) {
			peer.groups = groups[id]
			clock.Wake(peer.changed)
		}
		isOver = isOver && (r.Stay || !peer.isBusy)
	}
	hasResult := func(peer *mirrorPeer) bool { return peer.result != nil }
	return isOver, r.Check && r.expectsDevices() && len(r.tracker.DevicesWithout(r.peersWith(hasResult))) == 0
}

// wakeAll asks for another round at each receiver. The caller must hold mu.
func (r *mirrorRun) wakeAll() {
	for _, peer := range r.peers {
		clock.Wake(peer.changed)
	}
}

// showProgress prints the progress of all receivers until ctx is done.
func (r *mirrorRun) showProgress(ctx context.Context) {
	var before int64 // the bytes that had arrived when all were last idle
	for isIdle := false; clock.Sleep(ctx, checkIntervalOf(isIdle && r.Stay)) == nil; {
		r.mu.Lock()
		st := r.stats()
		have := int64(st.SentBytes + st.SharedBytes + st.HadBytes)
		if isIdle = st.Behind == 0; isIdle {
			before = have
			r.needs = 0
		}
		var err error
		switch {
		case r.needs > 0:
			err = r.out.Progress(r.title(), min(have-before, r.needs), r.needs, r.json("PROGRESS", &st))
		case !r.Stay && r.mirrored.Load() == 0:
			err = r.out.Status("reading the source")
		case !isIdle:
			err = r.out.Status(fmt.Sprintf("%s: %d done", r.title(), r.confirmed()))
		}
		if err != nil {
			r.stop(err)
		}
		r.mu.Unlock()
	}
}

// stats returns the counters of all receivers. The caller must hold mu.
func (r *mirrorRun) stats() content.Stats {
	st := r.content.Stats()
	for _, peer := range r.peers {
		if !peer.hasLeft {
			st.Clients++
		}
		if peer.isBusy {
			st.Behind++
		}
	}
	st.SentBytes += r.sender.SentBytes()
	st.Sent = uint64(r.sent)
	st.Had = uint64(max(0, r.confirmed()-r.sent))
	return st
}

// confirmed adds up the files that the receivers have reported. The caller must hold mu.
func (r *mirrorRun) confirmed() (files int) {
	for _, peer := range r.peers {
		files += peer.has
	}
	return files
}

// deletions returns the end of the summary.
func (p *Job) deletions() string {
	if !p.Mirror {
		return ""
	}
	return fmt.Sprintf("; %d deleted", p.deleted)
}
