package logwrite

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
)

// maxKept limits the bytes of the records that are kept while further collectors may connect.
const maxKept = 32 << 20

// lateCollectors is the wait for further collectors, which runs while a delivery serves the connected ones.
type lateCollectors struct {
	since time.Time
	wait  time.Duration // counts from since

	ended    chan struct{} // nil until the wait begins
	cancel   context.CancelFunc
	inTime   int  // the collectors that were connected while the reporter still had every record
	isServed bool // the wait has ended, and they have caught up
}

func (l *lateCollectors) isActive() bool { return l.ended != nil && !l.isServed }

func (l *lateCollectors) stop() {
	if l.ended != nil {
		l.cancel()
		<-l.ended
	}
}

// serveLate begins the wait for further collectors after the first delivery, and frees the records that were kept
// for them once they are served. oldest is the reporter's oldest record.
func (d *delivery) serveLate(ctx context.Context, oldest uint64, isServed bool) {
	l := &d.late
	if oldest == 1 || l.ended == nil {
		l.inTime = len(d.connected)
	}
	// A script's line does not wait long for a collector that cannot store, so it must find the others first.
	needsOthers := d.isArgument && slices.ContainsFunc(d.latest.recipients, func(r *recipient) bool { return r.IsFailing })
	switch {
	case l.ended == nil && (d.delivered > 0 || needsOthers):
		l.ended = make(chan struct{})
		ctx, l.cancel = context.WithCancel(ctx)
		go func() {
			d.awaitOthers(ctx)
			close(l.ended)
			clock.Wake(d.buffer.needsPoll)
		}()
	case l.isActive() && isServed:
		l.isServed = true
		hooks.Of(d.reporter).Reserve(0)
		if tooLate := len(d.connected) - l.inTime; tooLate > 0 && d.holdsLines {
			const form = "%s connected too late for the first lines: only the last %d MiB are kept for late collectors"
			d.warnf(form, console.Count(tooLate, "collector"), maxKept>>20)
		}
	}
}

// awaitOthers waits for the collectors that the node knows of, or may be connecting to. It warns about those that
// do not connect.
func (d *delivery) awaitOthers(ctx context.Context) {
	unsubscribed := func() []hooks.Pending {
		list := hooks.Of(d.reporter).Unsubscribed()
		for i := range list {
			peer, isHere := d.node.Peer(list[i].ID)
			list[i].HasHello = isHere
			list[i].Name = peer.Name
		}
		return list
	}
	w := lookup.Wait{Node: d.node, Time: d.late.wait, Scope: waitrule.Known, Unready: unsubscribed, Since: d.late.since, Notice: lookup.NoticeOn(d.stderr)}
	if w.Run(ctx) != nil {
		return // The node has closed.
	}
	lookup.Warn(d.stderr, lookup.Describe(append(hooks.Of(d.node).Discovery(false).Pending, unsubscribed()...), nil, "a collector"))
}
