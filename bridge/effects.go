package bridge

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// perform queues the effects of the engine. The caller must hold mu, so that they stay in order.
func (b *Bridge) perform(fx calls.Effects) {
	b.performAtServer(&fx)
	b.performInMesh(&fx)
	for _, served := range fx.Serve {
		b.toOffers.put(0, func() { b.serve(served) })
	}
	for _, inspection := range fx.Inspect {
		b.tasks.Go(func() { b.inspect(inspection) })
	}
	for _, r := range fx.Begin {
		b.begin(r)
	}
	for _, r := range fx.Cancel {
		cause := context.Canceled
		if r.TimedOut {
			cause = context.DeadlineExceeded // see callerContext
		}
		r.Ref.(*waiter).cancel(cause)
	}
	for _, ref := range fx.Wake {
		clock.Wake(ref.(*waiter).wake)
	}
	for _, n := range fx.Notices {
		b.queueNotice(n)
	}
}

// waiter is the goroutine of a call.
type waiter struct {
	wake   chan struct{}
	cancel context.CancelCauseFunc // nil for a call of this mesh
}

// wait waits until the engine wakes the goroutine.
func (w *waiter) wait(ctx context.Context) error {
	select {
	case <-w.wake:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (b *Bridge) performAtServer(fx *calls.Effects) {
	for _, sub := range fx.Subscribe {
		b.toServer.put(0, func() { b.subscribe(sub) })
	}
	for _, subject := range fx.Unsubscribe {
		b.toServer.put(0, func() { b.unsubscribe(subject) })
	}
	if s := b.session; s != nil && len(fx.Publish) > 0 {
		messages := fx.Publish
		maxPayload := s.maxPayload
		size := 0
		for i := range messages {
			size += len(messages[i].Data) + headerEstimate
		}
		b.toServer.put(size, func() {
			for i := range messages {
				b.report("publish", s.publish(&messages[i], maxPayload))
			}
		})
	}
	if fx.Ping {
		b.toServer.put(0, b.uplink.requestPing)
	}
}

func (b *Bridge) performInMesh(fx *calls.Effects) {
	if fx.Leave {
		b.toMesh.put(0, func() { b.report("leave its site's bridge group", b.node.Leave(calls.BridgeGroup(b.cfg.Site))) })
	}
	if fx.Join {
		b.toMesh.put(0, func() { b.report("join its site's bridge group", b.node.Join(calls.BridgeGroup(b.cfg.Site))) })
	}
	for i := range fx.Deliver {
		s := &fx.Deliver[i]
		frames := append(slices.Clip(s.Frames), s.Mark())
		size := 0
		for _, f := range s.Frames {
			size += len(f)
		}
		b.toMesh.put(size, func() { b.report("shout", b.node.Shout(b.ctx, s.Group, frames...)) })
	}
	for _, w := range fx.Whisper {
		b.toMesh.put(len(w.Data), func() { _ = b.node.Whisper(b.ctx, w.To, w.Data) }) // It fails only if either node is gone.
	}
	if fx.Busy {
		b.toMesh.put(0, func() { _, _ = b.node.TryShout(calls.BusyGroup, []byte(calls.BusyMessage)) }) // If it is dropped, another BUSY follows soon.
	}
}

// queueNotice logs a notice, unless it has been repeated too often. The caller must hold mu.
func (b *Bridge) queueNotice(n calls.Notice) {
	args := append([]any{"site", b.cfg.Site}, n.Args...)
	if !n.Vital {
		kind := n.Text
		if len(n.Args) > 1 && n.Args[0] == "service" {
			kind += fmt.Sprint(n.Args[1])
		}
		suppressed, ok := b.limiter.Allow(kind, time.Now())
		if !ok {
			return
		}
		if suppressed > 0 {
			args = append(args, "suppressed", suppressed)
		}
	}
	b.toLog.put(0, func() { b.log.Log(context.Background(), slog.Level(n.Level), n.Text, args...) })
}

// notice logs a line of the driver itself. The caller must not hold mu.
func (b *Bridge) notice(level calls.Level, text string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx.Err() == nil {
		b.queueNotice(calls.Notice{Level: level, Text: text, Args: args})
	}
}

// report logs an error, if there is one.
func (b *Bridge) report(what string, err error) {
	if err != nil {
		b.notice(calls.Error, "the bridge cannot "+what, "err", err)
	}
}
