package rollout

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// pollBackoff is the delay before a receiver without a final result is queried again.
var pollBackoff = backoff.Policy{First: 50 * time.Millisecond, Max: time.Minute}

// poller is the goroutine that performs a engine.Poll.
type poller struct {
	tracker *Tracker
	poll    *engine.Poll
	wake    chan struct{} // signaled to cut the backoff short
	cancel  context.CancelFunc

	hasDirs bool        // the receiver has confirmed the empty directories, or need not
	held    engine.File // until then, the file whose result waits for them
}

func (t *Tracker) startPoller(poll *engine.Poll) *poller {
	ctx, cancel := context.WithCancel(t.ctx)
	p := &poller{tracker: t, poll: poll, wake: make(chan struct{}, 1), cancel: cancel}
	t.work.Go(func() { p.run(ctx) })
	return p
}

// run queries the receiver until all its results are final, or ctx is done.
func (p *poller) run(ctx context.Context) {
	ask := p.query
	if p.poll.ByOffers {
		ask = p.offer
	}
	p.takeReports(ctx)
	for delay := pollBackoff.First; ; delay = pollBackoff.Next(delay) {
		var unsettled []engine.File
		p.apply(ctx, func(e *engine.Tally) { unsettled = e.Unsettled(p.poll) })
		if len(unsettled) == 0 {
			return
		}
		for files := range slices.Chunk(unsettled, engine.MaxFiles) {
			if ask(ctx, files) != nil {
				break // retried after the backoff; if it persists, the verdict reports the file
			}
		}
		select {
		case <-time.After(delay):
		case <-p.wake:
		case <-ctx.Done():
			return
		}
	}
}

// takeReports obtains the results of many files from the table, which is much cheaper than queries. That
// is not possible if the answers decide what is sent, or include the result of a command.
func (p *poller) takeReports(ctx context.Context) {
	t := p.tracker
	peer, _ := t.node.Peer(p.poll.Peer.ID) // If it has left, it is in no group.
	sendsAtOnce := !t.plan.Stay && t.plan.Batch == 0 && !t.plan.Reinstall
	onlyStores := TakesBulk(&peer) && PartOf(&peer) == Stores
	var files []engine.File
	if sendsAtOnce && onlyStores && p.poll.IsExpected {
		p.apply(ctx, func(e *engine.Tally) { files = e.Unsettled(p.poll) })
	}
	if len(files) <= engine.MaxFiles {
		return
	}
	p.apply(ctx, func(e *engine.Tally) { e.QuerySent(p.poll) })
	t.preview(ctx, p.poll.Peer, files)
	p.apply(ctx, func(e *engine.Tally) { e.QueryEnded(time.Now(), p.poll, nil) })
	t.awaitReports(ctx, p.poll.Peer)
	for _, file := range files[1:] { // The first one is left for checkDirs.
		if state, _ := t.stateOf(p.poll.Peer, file); state == verdict.Stored {
			p.record(ctx, file, engine.Result{State: engine.OK})
		}
	}
}

// apply passes an input to the engine, unless ctx is done. The verdict of an interrupted publisher
// must describe the receivers as they were, not the cancellation of its own queries.
func (p *poller) apply(ctx context.Context, input func(*engine.Tally)) {
	p.tracker.apply(func() {
		if ctx.Err() == nil {
			input(p.tracker.engine)
		}
	})
}

func (p *poller) record(ctx context.Context, file engine.File, result engine.Result) {
	mayBeBlocked := result.State == engine.Waiting && p.tracker.plan.Batch > 0
	if result.State.IsStored() && !p.poll.OrderOnly && !mayBeBlocked {
		p.tracker.table(func(t *verdict.Table) { t.Confirm(p.poll.Peer, file) })
	}
	p.apply(ctx, func(e *engine.Tally) { e.Answered(time.Now(), p.poll, file, result) })
}

// query sends one query, and records its results.
func (p *poller) query(ctx context.Context, files []engine.File) error {
	p.apply(ctx, func(e *engine.Tally) { e.QuerySent(p.poll) })
	defer p.apply(ctx, func(e *engine.Tally) { e.QueryEnded(time.Now(), p.poll, files) })
	refusal, err := p.checkDirs(ctx, files[0])
	if err != nil {
		return err
	}
	req := Request{Files: files, OrderOnly: p.poll.OrderOnly, Reinstall: p.poll.Reinstall, Expected: p.poll.IsExpected}
	return p.tracker.query(ctx, p.poll.Peer, req, func(file engine.File, result engine.Result) {
		if refusal != "" && file == p.held && result.State == engine.OK {
			result = engine.Result{State: engine.Refused, Reason: "it has arrived, but " + refusal}.Sanitized()
		}
		p.record(ctx, file, result)
	})
}

// checkDirs returns why the receiver lacks an empty directory, or "". The engine knows only files, so the
// first one stays unconfirmed meanwhile. It is then also the first file of each later round of queries.
func (p *poller) checkDirs(ctx context.Context, first engine.File) (refusal string, err error) {
	p.held = cmp.Or(p.held, first)
	if p.hasDirs || first != p.held {
		return "", nil
	}
	peer, isConnected := p.tracker.node.Peer(p.poll.Peer.ID)
	if !isConnected {
		return "", zyre.ErrUnknownPeer
	}
	if ConfirmsDirs(&peer) && p.tracker.expectsDevices() && !p.poll.OrderOnly {
		refusal, err = p.tracker.confirmDirs(ctx, p.poll.Peer)
	}
	p.hasDirs = refusal == "" && err == nil
	return refusal, err
}

// offer obtains the results of a receiver that answers no queries. It accepts an offer only once
// it has stored the file, so that is as good as a confirmation.
func (p *poller) offer(ctx context.Context, files []engine.File) error {
	t := p.tracker
	files, refused := splitRefused(&zyre.Peer{}, files) // Every receiver in ArchiveGroup answers queries.
	for _, file := range refused {
		p.record(ctx, file, archiveRefusal)
	}
	for _, file := range files {
		offer, err := t.content.Offer(ctx, file.Name)
		if err == nil {
			_, err = t.mesh.Call(ctx, content.OfferService, offer, OnlyTo(p.poll.Peer)...)
		}
		failure, isRefused := errors.AsType[*service.Failure](err)
		switch {
		case err == nil:
			p.record(ctx, file, engine.Result{State: engine.OK})
		case isRefused:
			p.record(ctx, file, engine.Result{State: engine.Refused, Reason: console.WithoutPackages(failure.Text)}.Sanitized())
		default:
			return err
		}
	}
	return nil
}
