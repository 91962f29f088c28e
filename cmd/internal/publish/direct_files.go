package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// minBulkFiles is the number of files from which one connection for all is worth its round trips.
	minBulkFiles = 8
	// maxStaleOffers is how often the offers are repeated because a file is missing. It is normally skipped
	// after the first time.
	maxStaleOffers = 10
	// maxOpenOffers limits the offers that await their response.
	maxOpenOffers = 64
)

// checkFiles is like checkSources, but also ends an attempt that may be waiting for a file that will not come.
func (d *direct) checkFiles() (isPublished bool, err error) {
	before := len(d.files) - len(d.isChanging)
	isPublished, err = d.checkSources(d.out)
	if len(d.files)-len(d.isChanging) < before && d.restart != nil {
		d.restart()
	}
	return isPublished, err
}

// awaitFiles returns the files once they have been read. Unless needsAll is set, it leaves out those that keep
// changing. restart, which may be nil, is called when one of the returned files can no longer be sent.
func (d *direct) awaitFiles(ctx context.Context, needsAll bool, restart func()) (files []publishedFile, isAll bool, err error) {
	for mayStart := false; ; {
		d.inRun(ctx, func() {
			d.restart = nil
			isAll, err = d.checkFiles()
			onlyChangingAreLeft := len(d.isChanging) > 0 && len(d.unpublished()) <= len(d.isChanging)
			mayStart = isAll || (onlyChangingAreLeft && !needsAll)
			if mayStart {
				files = slices.DeleteFunc(slices.Clone(d.files), func(f publishedFile) bool { return d.isChanging[f.name] })
				d.restart = restart
			}
		})
		if mayStart || err != nil {
			return files, isAll, err
		}
		if err := clock.Sleep(ctx, publishCheckInterval); err != nil {
			return nil, false, err
		}
	}
}

// sendFiles returns when the peer has all files, has rejected one, or needs another attempt. here ends when it leaves.
func (d *direct) sendFiles(ctx, here context.Context, peer *zyre.Peer, withDirs bool) error {
	here, restart := context.WithCancel(here)
	defer restart()
	files, isAll, err := d.awaitFiles(ctx, false, restart)
	if err != nil {
		return err
	}
	files, refusal := d.withoutRefused(peer, files)
	if rollout.TakesBulk(peer) && len(files) >= minBulkFiles {
		isConfirmed := d.results.Send(here, peer)
		files = slices.DeleteFunc(files, func(f publishedFile) bool { return isConfirmed[f.name] })
	}
	if len(files) > 0 && here.Err() != nil {
		return again(ctx, 0)
	}
	err = d.offer(ctx, here, peer, files, withDirs)
	if err = errors.Join(err, refusal); err != nil || isAll {
		return err
	}
	_, _, err = d.awaitFiles(ctx, true, nil)
	return cmp.Or(err, errAgain)
}

// offer is the part of sendFiles that offers each file separately.
func (d *direct) offer(ctx, here context.Context, peer *zyre.Peer, files []publishedFile, withDirs bool) error {
	offers, err := d.describe(ctx, files, withDirs)
	hasVanished := errors.Is(err, fs.ErrNotExist) && d.staleOffers < maxStaleOffers
	if hasVanished {
		d.staleOffers++
	}
	if hasVanished || errors.Is(err, filemq.ErrChanged) {
		d.log.Info("a file has just changed, so the files will be offered again", "error", err)
		return again(ctx, idleCheckInterval)
	}
	if err != nil {
		return err
	}
	for i, refused := range d.callAll(here, peer, offers) {
		isOfAnother := !d.hasItsID(peer) // the response may come from another key that took over the ID
		wasInterrupted := refused != nil && here.Err() != nil
		if isOfAnother || wasInterrupted {
			return again(ctx, 0)
		}
		if failure, ok := errors.AsType[*service.Failure](refused); ok {
			refused = errors.New(console.Escape(failure.Text))
		}
		if refused != nil {
			err = errors.Join(err, fmt.Errorf("%s rejected %s: %w", d.label(peer), console.Escape(files[i].name), refused))
		}
	}
	return err
}

// describe returns an offer for each file. withDirs adds the empty directories to the first one.
func (d *direct) describe(ctx context.Context, files []publishedFile, withDirs bool) (all [][]byte, err error) {
	for i, f := range files {
		offers := make([][]byte, 1)
		if i == 0 && withDirs {
			offers, err = hooks.Of(d.content).OfferWithDirs(ctx, f.name)
		} else {
			offers[0], err = d.content.Offer(ctx, f.name)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.path, err)
		}
		all = append(all, offers[0])
	}
	return all, nil
}

// callAll sends offers concurrently, and returns the result of each.
func (d *direct) callAll(ctx context.Context, peer *zyre.Peer, offers [][]byte) []error {
	results := make([]error, len(offers))
	slots := make(chan struct{}, maxOpenOffers)
	var calls sync.WaitGroup
	for i, offer := range offers {
		slots <- struct{}{}
		calls.Go(func() {
			results[i] = d.call(ctx, peer, offer)
			<-slots
		})
	}
	calls.Wait()
	return results
}

// call repeats an offer until the peer has stored the file, the peer has rejected it, or ctx ends.
func (d *direct) call(ctx context.Context, peer *zyre.Peer, offer []byte) error {
	// The first attempt does not wait for the service, so that the reason for a delay is logged.
	opts := rollout.OnlyTo(rollout.Identify(d.node, peer))
	for pause := retryBackoff.First; ; pause = retryBackoff.Next(pause) {
		_, err := d.mesh.Call(ctx, content.OfferService, offer, opts...)
		if err == nil || isRejection(err) || ctx.Err() != nil {
			return err
		}
		d.logFailure(ctx, peer, err)
		if err := clock.Sleep(ctx, pause); err != nil {
			return err
		}
		opts = []service.CallOption{service.To(peer.ID), service.ToKey(d.keyOf(peer))}
	}
}

// isRejection reports whether the error of an offer is final. A receiver that the roster does not allow to accept
// offers counts as absent, because the rules may change.
func isRejection(err error) bool {
	failure, ok := errors.AsType[*service.Failure](err)
	return ok && failure.Code < 500 && !errors.Is(err, service.ErrInDoubt) && !errors.Is(err, service.ErrNoInstance)
}

// logFailure logs why an offer is repeated. Many offers often fail for the same reason.
func (d *direct) logFailure(ctx context.Context, peer *zyre.Peer, err error) {
	level := slog.LevelWarn
	if errors.Is(err, service.ErrBusy) {
		level = slog.LevelInfo
	}
	d.mu.Lock()
	_, isAllowed := d.failures.Allow(level, time.Now())
	d.mu.Unlock()
	if isAllowed {
		d.log.Log(ctx, level, "a file was not acknowledged, and will be offered again", "peer", d.label(peer), "error", err)
	}
}
