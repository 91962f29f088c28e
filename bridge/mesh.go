package bridge

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// firstEventTimeout is how long Connect waits for an event, to check that the node delivers events.
const firstEventTimeout = 10 * time.Millisecond

// Author identifies the original sender of a shout that a bridge forwarded.
type Author struct {
	Site string  // the site where the shout originated
	Peer zyre.ID // zero if the sender is not a node, such as a plain NATS client
	Name string  // the sender's name
}

// Origin returns the original sender of a shout that a bridge forwarded. It reports false if the shout
// originated in this mesh. The last frame of a forwarded shout holds this information, and is not part
// of the content.
func Origin(ev zyre.Event) (Author, bool) {
	s, ok := engine.ParseMark(ev.Group, ev.Frames)
	if !ok || ev.Kind != zyre.Shout {
		return Author{}, false
	}
	return Author{s.Site, s.Peer, s.Name}, true
}

// enterMesh joins the groups, and reports the current peers to the engine.
func (b *Bridge) enterMesh() error {
	b.unobserve = b.node.Observe(zyre.Observer{Event: b.observe, Present: true})
	peers := b.node.Peers()
	b.do(func(now mono.Time) {
		for _, p := range peers {
			b.engine.Entered(now, p.ID, keyOf(p.Headers))
			for _, group := range p.Groups {
				b.engine.Member(now, p.ID, group, true)
			}
		}
	})
	ctx, cancel := context.WithTimeout(b.ctx, firstEventTimeout)
	defer cancel()
	_, err := b.readEvents(ctx, make([]zyre.Event, 1))
	if err != nil && !errors.Is(err, context.DeadlineExceeded) && len(b.cfg.Groups) > 0 {
		return fmt.Errorf("a bridge must be able to receive its node's shouts: %w", err)
	}
	joinedBefore := b.node.Groups()
	for _, group := range append([]string{calls.BusyGroup}, b.cfg.Groups...) {
		if slices.Contains(joinedBefore, group) {
			continue
		}
		if err := b.node.Join(group); err != nil {
			return fmt.Errorf("join group %q: %w", group, err)
		}
		b.joined = append(b.joined, group)
	}
	return nil
}

// rosterKey returns the node's key for calls.Config.Key.
func rosterKey(node *zyre.Node) string {
	guard := hooks.Guard(node)
	if !guard.Policy().IsRoster() {
		return ""
	}
	key := guard.Self().Key
	return hex.EncodeToString(key[:])
}

// keyOf returns the key in a peer's headers, which a secure node has authenticated.
func keyOf(headers map[string]string) string {
	key, _ := curve.ParseKey(headers[zre.KeyHeader]) // Without security, the engine ignores it.
	return hex.EncodeToString(key[:])
}

// mayServe returns the function for engine.Config.MayServe, which is nil in an open mesh. The
// bridge's mu guards its state.
func mayServe(g *access.Guard) func(zyre.ID, string) bool {
	if g == nil {
		return nil
	}
	checker := access.NewServiceChecker(g)
	return func(peer zyre.ID, name string) bool {
		return !g.Policy().HasRules() || checker.Allows(g.Key(peer), access.Serve, name+".$info", nil)
	}
}

// observe reports service instances to the engine. It bypasses the event queue, so that a flood of
// shouts cannot delay them. It must not call the node.
func (b *Bridge) observe(ev *zyre.Event) {
	b.do(func(now mono.Time) {
		switch ev.Kind {
		case zyre.Join, zyre.Leave:
			b.engine.Offers(ev.Peer, ev.Group, ev.Kind == zyre.Join)
		case zyre.Exit:
			b.engine.Exited(ev.Peer)
		case zyre.Stop:
			b.engine.Close(now)
			b.engine.Leave(now)
		}
	})
}

// readMesh passes the node's events to the engine. For Close, it catches up with the
// events that are queued, so that their shouts are forwarded.
func (b *Bridge) readMesh() {
	buf := make([]zyre.Event, maxBatch)
	var err error
	for err == nil {
		_, err = b.readWhenReady(b.open, buf)
	}
	if b.open.Err() == nil && len(b.cfg.Groups) > 0 && !errors.Is(err, zyre.ErrClosed) {
		b.report("receive the shouts of its node", err)
	}
	b.readBacklog(buf)
	close(b.caughtUp)
	for err = nil; err == nil; {
		_, err = b.readWhenReady(b.ctx, buf)
	}
}

// otherBridges returns the bridges in the mesh that support BUSY. The caller must not hold mu.
func (b *Bridge) otherBridges() []zyre.Peer {
	peers := b.node.PeersByGroup(calls.BusyGroup)
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(peers, func(p zyre.Peer) bool { return !b.engine.Believes(p.ID) })
}

// readBacklog reads the events that are queued now.
func (b *Bridge) readBacklog(buf []zyre.Event) {
	// Stats may still count a few events that were received, so a read must not wait for long.
	for left := b.node.Stats().Events; left > 0; left = min(left, b.node.Stats().Events) {
		ctx, cancel := context.WithTimeout(b.ctx, firstEventTimeout)
		n, err := b.readWhenReady(ctx, buf)
		cancel()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return
		}
		left -= n
	}
}

// readWhenReady reads a batch of events. It pauses while too many of this site's shouts are
// unconfirmed. This applies backpressure to the sender of a flood, instead of letting it reach a place
// where messages are dropped.
func (b *Bridge) readWhenReady(ctx context.Context, buf []zyre.Event) (int, error) {
	b.toServer.awaitRoom()
	if err := b.await(ctx, func() bool { return !b.engine.Congested(clock.MonoSinceBoot()) }); err != nil {
		return 0, err
	}
	return b.readEvents(ctx, buf)
}

func (b *Bridge) readEvents(ctx context.Context, buf []zyre.Event) (int, error) {
	n, err := b.node.RecvBatch(ctx, buf)
	if err != nil {
		return 0, err
	}
	b.do(func(now mono.Time) {
		for i := range buf[:n] {
			b.event(now, &buf[i])
		}
	})
	clear(buf[:n])
	return n, nil
}

// event passes an event to the engine. The caller must hold mu.
func (b *Bridge) event(now mono.Time, ev *zyre.Event) {
	switch ev.Kind {
	case zyre.Enter:
		b.engine.Entered(now, ev.Peer, keyOf(ev.Headers))
	case zyre.Join, zyre.Leave:
		b.engine.Member(now, ev.Peer, ev.Group, ev.Kind == zyre.Join)
	case zyre.Exit:
		b.engine.Gone(now, ev.Peer)
	case zyre.Whisper:
		if len(ev.Frames) > 0 {
			b.engine.Whispered(now, ev.Peer, ev.Frames[0])
		}
	case zyre.Shout:
		if ev.Group == calls.BusyGroup && b.engine.Believes(ev.Peer) {
			b.uplink.noteBusy(now)
		}
		b.engine.Heard(now, engine.Shout{Group: ev.Group, Peer: ev.Peer, Name: ev.Name, Frames: ev.Frames})
	}
}

// measureMesh reports the highest round-trip latency to any other bridge to the engine.
func (b *Bridge) measureMesh() {
	var trip time.Duration
	for _, p := range b.otherBridges() {
		trip = max(trip, p.RTT)
	}
	b.do(func(mono.Time) { b.engine.MeshTrip(trip) })
}
