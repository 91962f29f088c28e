package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// flushPatience is how long Flush waits for a receiver of a file that has reached nobody.
	flushPatience = 3 * time.Second
	// A new node listens for firstBeaconsTime, in which every peer sends a beacon. Peers that are still
	// connecting then extend that up to maxDiscoveryTime.
	firstBeaconsTime = 1200 * time.Millisecond
	maxDiscoveryTime = 13 * time.Second
	// Between two checks, Flush pauses for flushInterval, or for flushPauseFactor times as long as one takes.
	flushInterval    = 10 * time.Millisecond
	flushPauseFactor = 10
	// maxNamedReceivers is how many receivers the error of Flush describes.
	maxNamedReceivers = 10
)

var errFlushInCallback = errors.New("content: Flush was called from a callback, which delays the transfers: call it from another goroutine")

// Flush waits until the receivers have stored the files that were published before the call, or newer
// versions of them. Call it before the program exits, because Close does not wait for transfers. It waits
// for the node's first discovery, and for as long as transfers make progress. It does not wait for deletions.
//
// The error matches [zyre.ErrUnconfirmed], and names the receiver and the cause, if:
//
//   - a file has reached nobody, and no receiver has appeared for 3 s;
//   - a receiver could not store a file, has left without it, or has made no progress for a minute;
//   - a file was removed before it was sent, or a file is still changing after 10 s.
//
// A peer that declines the sender or the file is not a failure. Files stay published after an error, so
// Flush may be called again. It then omits the departures and removed files that it has reported. It does
// not make a receiver retry sooner.
//
// A receiver confirms a file once it is flushed to disk. For a third-party implementation that cannot
// report that, the acknowledgment of the transfer is enough.
//
// If ctx ends first, the error also matches ctx.Err(). After Close, it is [ErrClosed]. Flush fails if it is
// called from a callback in Options.
func (c *Content) Flush(ctx context.Context) error {
	if err := goroutine.CheckReentry(c.node); err != nil {
		return err
	}
	out := c.outbox.get()
	switch {
	case c.ctx.Err() != nil:
		return ErrClosed
	case c.callbacks.Inside():
		return errFlushInCallback
	case out == nil:
		return nil
	}
	open, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	problems, err := c.flush(open, out)
	switch {
	case err != nil && ctx.Err() == nil:
		return ErrClosed
	case err != nil:
		problems = append(problems, ctx.Err().Error())
		return errtext.New(unconfirmed+strings.Join(problems, "; "), zyre.ErrUnconfirmed, ctx.Err())
	case len(problems) > 0:
		return errtext.New(unconfirmed+strings.Join(problems, "; "), zyre.ErrUnconfirmed)
	}
	return nil
}

const unconfirmed = "content: files may not have arrived: "

// flush returns a sentence for each failure. An error means that it was interrupted.
func (c *Content) flush(ctx context.Context, out *filestore.Store) (problems []string, err error) {
	var promised []verdict.Name
	c.results.with(func(t *verdict.Table) { promised = t.Promised() })
	out.Rescan()
	err = out.Settle(ctx)
	status := c.outbox.status()
	for _, name := range status.Changing {
		promised = slices.DeleteFunc(promised, func(other verdict.Name) bool { return other == nameOf(name) })
	}
	if n := len(status.Changing); n > 0 {
		problems = append(problems, "cannot send "+someFiles(nameOf(status.Changing[0]), n-1)+": it keeps changing")
	}
	if err == nil {
		err = poll(ctx, func() bool { return c.isServed(status.Revision) })
	}
	if err != nil {
		return problems, err
	}
	w := &verdict.Wait{Began: time.Now(), Patience: flushPatience, Discovery: maxDiscoveryTime}
	c.results.with(func(t *verdict.Table) {
		t.Pin(w)
		promised = append(promised, t.PromisePending()...) // the files of Options.Outbox
	})
	var v verdict.Verdict
	var discovery peerwait.Answer
	err = poll(ctx, func() bool {
		discovery = c.discovery() // first, so that the table sees the peer that has ended it
		c.look()
		c.results.with(func(t *verdict.Table) { v = t.Judge(time.Now(), w) })
		return v.IsFinal && discovery != peerwait.Wait
	})
	if discovery == peerwait.Unknown {
		c.log.Warn("a receiver may have been missed: the node is still connecting to peers")
	}
	c.results.with(func(t *verdict.Table) {
		if err != nil {
			v = t.Summarize(time.Now(), w)
		} else if lost := t.Finish(promised); len(lost) > 0 {
			problems = append(problems, "cannot send "+someFiles(lost[0], len(lost)-1)+": it was removed, or is unreadable")
		}
	})
	return append(problems, describe(&v)...), err
}

// poll waits until isDone returns true.
func poll(ctx context.Context, isDone func() bool) error {
	for began := time.Now(); !isDone(); began = time.Now() {
		if err := clock.Sleep(ctx, max(flushInterval, flushPauseFactor*time.Since(began))); err != nil {
			return err
		}
	}
	return nil
}

// discovery decides whether the node has been running for long enough to know its peers.
func (c *Content) discovery() peerwait.Answer {
	const overtime = maxDiscoveryTime - firstBeaconsTime
	node := hooks.Of(c.node)
	limits := peerwait.Limits{Base: firstBeaconsTime, IfPossible: overtime, IfConnecting: overtime}
	return peerwait.Decide(node.Discovery(false).Uptime, limits, node.Evidence())
}

// describe returns a sentence for each failure in a verdict.
func describe(v *verdict.Verdict) (problems []string) {
	named := v.Shortfalls[:min(len(v.Shortfalls), maxNamedReceivers)]
	for _, s := range named {
		problems = append(problems, fmt.Sprintf("%q %s", cmp.Or(s.Name, s.ID.String()), s.Explain(strconv.Quote)))
	}
	if more := len(v.Shortfalls) - len(named) + v.Forgotten; more > 0 {
		problems = append(problems, fmt.Sprintf("%d more receivers lack files", more))
	}
	if n := len(v.Unreached); n > 0 {
		problems = append(problems, someFiles(v.Unreached[0], n-1)+" reached nobody")
	}
	return problems
}

func someFiles(first verdict.Name, more int) string {
	return verdict.AndMore(strconv.Quote(first.Name), more)
}
