package shared

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/reach"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	aloneTime = 2 * time.Second        // Open waits for other members to appear
	lookTime  = 250 * time.Millisecond // between two looks at the node's connections, which cause no events
)

// member is another peer in the group of the map. The Map's mu guards it.
type member struct {
	id     zyre.ID
	ctx    context.Context // ends when it leaves
	end    context.CancelFunc
	joined time.Time

	known    bool          // it has called sync, so it does not only listen to the group
	greeted  chan struct{} // closed when known is set
	takesPut bool          // it has announced the endpoint put

	asking   bool // our call of sync is under way
	answered bool // one such call was complete
	serving  int  // its calls of sync under way
	served   bool // one such call was complete

	large   backlog
	wasFast time.Time     // when a put last showed a fast link
	sending chan struct{} // closed when the goroutine that sends large has ended; nil if none runs
}

// event handles an event of the node, and must not call the node.
func (sm *Map) event(ev *zyre.Event) {
	switch {
	case ev.Kind == zyre.Join && ev.Group == sm.group:
		sm.joined(ev.Peer)
	case ev.Kind == zyre.Exit || ev.Kind == zyre.Leave && ev.Group == sm.group:
		sm.left(ev.Peer, ev.Kind == zyre.Exit)
	case ev.Kind == zyre.Stop:
		sm.end()
	}
}

func (sm *Map) joined(id zyre.ID) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	if sm.members[id] == nil {
		m := &member{id: id, joined: time.Now(), greeted: make(chan struct{})}
		m.ctx, m.end = context.WithCancel(sm.ctx)
		sm.members[id] = m
	}
	delete(sm.former, id)
	sm.schedule.Joined(sm.now(), id)
	sm.signal()
}

func (sm *Map) left(id zyre.ID, exited bool) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	if m := sm.members[id]; m != nil {
		m.end()
		delete(sm.members, id)
	}
	if exited {
		delete(sm.former, id)
	} else {
		sm.former[id] = true
	}
	sm.schedule.Left(sm.now(), id)
	sm.state.Exited(sm.wall(), id)
	delete(sm.refused, id)
	sm.changed()
	sm.signal()
}

// complete waits until the map has what a member has, or until no member is to be expected.
func (sm *Map) complete(ctx context.Context) error {
	node := sm.mesh.Node()
	began := time.Now()
	searching := began // since when the node can hear of peers
	look := time.NewTicker(lookTime)
	defer look.Stop()
	for {
		select {
		case <-sm.synced:
			return nil
		case <-look.C:
		case <-sm.ctx.Done():
			return zyre.ErrClosed
		case <-ctx.Done():
			return fmt.Errorf("map %q: no member has sent its entries: %w", sm.name, ctx.Err())
		}
		if time.Since(began) < reach.MeetingTime && dialsHub(node) {
			searching = time.Now()
		}
		wait := aloneTime
		if reach.Meeting(node) {
			wait = reach.MeetingTime
		}
		if time.Since(searching) >= wait && sm.Members() == 0 {
			return nil
		}
	}
}

// dialsHub reports whether the first dial of a gossip hub is under way.
func dialsHub(node *zyre.Node) bool {
	return slices.ContainsFunc(node.Diagnose().Hubs, func(h zyre.HubReport) bool {
		return !h.Own && !h.Connected && h.Error == ""
	})
}
