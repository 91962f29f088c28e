package zyre

import (
	"slices"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/node"
)

// Observer monitors a node, for logs and metrics. The application still receives
// all events. Any of the functions may be nil.
//
// The node calls the functions one at a time and in order, while it holds its internal lock. The
// functions must return quickly, and must not call the node, except for [Node.Identity] and to stop an
// Observer or a Handle function. Pass other work to another goroutine. The node detects the following
// mistakes, and logs them as errors:
//
//   - Calling the node. Methods that send, wait, join, leave, connect or close return
//     ErrInCallback, and so do those of the node's layers, such as service.Mesh.Call. Other
//     methods, such as Peers, abort the function with a panic that the node recovers. The
//     node keeps running.
//   - Panicking. The node recovers and keeps running.
//   - Blocking for more than a second or two. The node is frozen, and even Close
//     waits, until the function returns.
type Observer struct {
	// Event is called for every event except Whisper and Shout, when it is queued for
	// the application. The last event is Stop. ev is valid only during the call, and
	// neither it nor its Headers may be modified.
	Event func(ev *Event)
	// Group is called when this node has joined a group (Join) or left one
	// (Leave).
	Group func(kind EventKind, group string)
	// Message is called for every whisper and shout that is sent or received. Setting
	// it reduces message throughput.
	Message func(m Message)
	// Present makes Observe replay the current state first. It calls Group for each group that this
	// node has joined. It then calls Event with an Enter for each peer, and with a Join for each of
	// that peer's groups. Unlike calling Node.Peers first, this cannot miss a change.
	Present bool
}

// Message describes a whisper or shout, as reported to an Observer.
type Message struct {
	Sent   bool      // true if this node sent it, false if it received it
	Kind   EventKind // Whisper or Shout
	Peer   ID        // the other side; zero for a shout that was sent
	Group  string    // the group of a shout
	Frames int       // number of content frames
	Bytes  int       // bytes of content
}

// observer is a registered Observer.
type observer struct {
	Observer
	stopped atomic.Bool // set by stop, which cannot change the list if a callback calls it
}

// observerList has the observers of the node. Guarded by Node.mu.
type observerList struct {
	list         []*observer
	wantMessages bool // any observer has a Message function
	onStall      func(node.Stall)
}

// setOnStall implements hooks.Node.OnStall.
func (n *Node) setOnStall(f func(node.Stall)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.observers.onStall = f
}

// Observe registers o until stop is called. After stop returns, no function of o is
// called again. stop may be called more than once, and from a function of o.
func (n *Node) Observe(o Observer) (stop func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	added := &observer{Observer: o}
	if o.Present {
		n.notifyPresent(added)
	}
	n.mu.observers.list = append(n.mu.observers.list, added)
	n.pruneObservers()
	return func() {
		added.stopped.Store(true)
		if n.mu.InCallback() {
			return // the next change of the list removes it
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.pruneObservers()
	}
}

// notifyPresent passes the current groups and peers to o. The caller must hold mu.
func (n *Node) notifyPresent(o *observer) {
	for _, group := range n.mu.engine.Groups() {
		n.callGroup(o, Join, group)
	}
	if o.Event == nil {
		return
	}
	for _, p := range n.mu.engine.Peers() {
		n.callEvent(o, &Event{Kind: Enter, Peer: p.ID, Name: p.Name, Headers: p.Headers, Endpoint: p.Endpoint})
		for _, group := range p.Groups {
			n.callEvent(o, &Event{Kind: Join, Peer: p.ID, Name: p.Name, Group: group})
		}
	}
}

func (n *Node) callEvent(o *observer, ev *Event) {
	if o.Event != nil && !o.stopped.Load() {
		n.mu.Call(func() { o.Event(ev) })
	}
}

func (n *Node) callGroup(o *observer, kind EventKind, group string) {
	if o.Group != nil && !o.stopped.Load() {
		n.mu.Call(func() { o.Group(kind, group) })
	}
}

// pruneObservers removes the observers that were stopped. The caller must hold mu.
func (n *Node) pruneObservers() {
	n.mu.observers.list = slices.DeleteFunc(n.mu.observers.list, func(o *observer) bool { return o.stopped.Load() })
	n.mu.observers.wantMessages = slices.ContainsFunc(n.mu.observers.list, func(o *observer) bool { return o.Message != nil })
}

// dispatch passes events to observers and messages to layers, in one order. It returns
// the events that are left for the application. The caller must hold mu.
func (n *Node) dispatch(events []Event) []Event {
	layers := n.layers.Load()
	left := 0
	for i := 0; i < len(events); {
		ev := &events[i]
		n.auth.trackPeer(ev)
		n.notifyEvent(ev)
		if l := layers.of(ev.Frames); l != nil {
			i += n.pass(l, events[i:])
			continue
		}
		if left < i {
			events[left] = *ev
		}
		left++
		i++
	}
	return events[:left]
}

// notifyEvent passes an event to the observers. The caller must hold mu.
func (n *Node) notifyEvent(ev *Event) {
	if ev.Kind == Whisper || ev.Kind == Shout {
		if n.mu.observers.wantMessages {
			n.notifyMessage(Message{Kind: ev.Kind, Peer: ev.Peer, Group: ev.Group, Frames: len(ev.Frames), Bytes: framing.Size(ev.Frames)})
		}
		return
	}
	for _, o := range n.mu.observers.list {
		n.callEvent(o, ev)
	}
}

// notifyMessage passes a message to the observers. The caller must hold mu.
func (n *Node) notifyMessage(m Message) {
	for _, o := range n.mu.observers.list {
		if o.Message != nil && !o.stopped.Load() {
			n.mu.Call(func() { o.Message(m) })
		}
	}
}

// notifyRun passes the messages of a run to the observers, before a receiver can get
// them. The caller must hold mu.
func (n *Node) notifyRun(run *eventqueue.Run, sizes func(i int) (frames, bytes int)) {
	var ev Event
	for i := range run.Len() {
		run.Event(&ev, i)
		frames, bytes := sizes(i)
		n.notifyMessage(Message{Kind: ev.Kind, Peer: ev.Peer, Group: ev.Group, Frames: frames, Bytes: bytes})
	}
}

// changeGroup makes the engine join or leave a group, and notifies the observers if that changed anything.
func (n *Node) changeGroup(c node.Command, kind EventKind, group string) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	var before []string
	isWatched := len(n.mu.observers.list) > 0 || n.mu.waiters.changed.IsAwaited()
	if isWatched {
		before = n.mu.engine.Groups()
	}
	err := n.request(c)
	if isWatched && len(n.mu.engine.Groups()) != len(before) {
		n.mu.waiters.changed.Broadcast()
		for _, o := range n.mu.observers.list {
			n.callGroup(o, kind, group)
		}
	}
	return err
}
