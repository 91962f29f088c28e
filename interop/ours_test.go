//go:build interop

package interop

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// ours is a node of this project, in the test's process.
type ours struct {
	*zyre.Node
	t      *testing.T
	events *transcript[zyre.Event]
	tap    atomic.Pointer[func(*zyre.Event) bool] // if it returns true, the transcript doesn't get the event
	done   chan struct{}
}

// startOurs starts a node on the test's interface and closes it at the end of the test.
func startOurs(t *testing.T, cfg zyre.Config) *ours {
	t.Helper()
	if cfg.Interface == "" {
		cfg.Interface = iface
	}
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	node, err := zyre.Start(within(t, stepTimeout), cfg)
	if err != nil {
		t.Fatal(err)
	}
	o := &ours{Node: node, t: t, events: newTranscript[zyre.Event](), done: make(chan struct{})}
	go o.pump()
	t.Cleanup(o.close)
	return o
}

// pump moves events to the transcript until the node is closed.
func (o *ours) pump() {
	defer close(o.done)
	buf := make([]zyre.Event, 256)
	for {
		n, err := o.RecvBatch(context.Background(), buf)
		if err != nil {
			o.events.end(err)
			return
		}
		tap := o.tap.Load()
		for i := range buf[:n] {
			if tap == nil || !(*tap)(&buf[i]) {
				o.events.add(buf[i])
			}
		}
	}
}

// close closes the node, which says goodbye to its peers. It may be called again.
func (o *ours) close() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := o.Close(ctx); err != nil {
		o.t.Errorf("close: %v", err)
	}
	<-o.done
}

// await returns the next event of that kind from peer that meets all conditions, and its time
// of arrival.
func (o *ours) await(
	ctx context.Context, kind zyre.EventKind, peer zyre.ID, conditions ...func(*zyre.Event) bool,
) (zyre.Event, time.Time) {
	o.t.Helper()
	ev, at, err := o.events.take(ctx, func(e *zyre.Event) bool {
		unfulfilled := func(c func(*zyre.Event) bool) bool { return !c(e) }
		return e.Kind == kind && e.Peer == peer && !slices.ContainsFunc(conditions, unfulfilled)
	})
	if err != nil {
		o.t.Fatalf("our node did not report %v of %v: %v\n%v", kind, peer, err, o.events)
	}
	return ev, at
}

// refute fails the test if the node has reported an event of that kind from peer.
func (o *ours) refute(kind zyre.EventKind, peer zyre.ID) {
	o.t.Helper()
	if n := o.events.count(func(e *zyre.Event) bool { return e.Kind == kind && e.Peer == peer }); n > 0 {
		o.t.Errorf("our node reported %v of %v %d times\n%v", kind, peer, n, o.events)
	}
}

// whisper sends a message and fails the test on an error.
func (o *ours) whisper(ctx context.Context, peer zyre.ID, frames ...[]byte) {
	o.t.Helper()
	if err := o.Whisper(ctx, peer, frames...); err != nil {
		o.t.Fatalf("whisper: %v", err)
	}
}

// flood sends count numbered messages.
func (o *ours) flood(ctx context.Context, peer zyre.ID, count, size int) {
	o.t.Helper()
	var buf []byte
	for i := range count {
		buf = bulk(buf, i, size)
		if err := o.Whisper(ctx, peer, buf); err != nil {
			o.t.Fatalf("whisper %d of %d: %v\n%v", i, count, err, o.events)
		}
	}
}

// tally checks the next count whispers of peer and drops them. It sends the result after the
// last one.
func (o *ours) tally(peer zyre.ID, count int) <-chan tally {
	result := make(chan tally, 1)
	var l tally
	take := func(e *zyre.Event) bool {
		if e.Kind != zyre.Whisper || e.Peer != peer || l.next == count {
			return false
		}
		if l.take(e.Frames); l.next == count {
			result <- l
		}
		return true
	}
	o.tap.Store(&take)
	return result
}

// awaitTally waits for the result of a tally and fails the test if a message was wrong.
func (o *ours) awaitTally(ctx context.Context, result <-chan tally) {
	o.t.Helper()
	select {
	case l := <-result:
		if len(l.wrong) > 0 {
			o.t.Errorf("wrong messages: %v", l.wrong)
		}
	case <-ctx.Done():
		o.t.Fatalf("not all messages arrived\n%v", o.events)
	}
}

// inGroup and saying are conditions for await.
func inGroup(group string) func(*zyre.Event) bool {
	return func(e *zyre.Event) bool { return e.Group == group }
}

func saying(frames ...[]byte) func(*zyre.Event) bool {
	return func(e *zyre.Event) bool {
		return slices.EqualFunc(e.Frames, frames, func(a, b []byte) bool { return string(a) == string(b) })
	}
}
