package zyre

import (
	"slices"

	"github.com/zyremesh/go-zyre/node"
)

// Observer watches what a node does, for logs and metrics. It does not take
// events away from the application. The node calls the functions one at a time,
// in the order of what happened, and waits for them: they must return at once,
// and must not call the node. Each of them may be nil.
type Observer struct {
	// Event is called for every event but Whisper and Shout, as soon as the
	// application can receive it. The last one is Stop. ev is only valid during
	// the call.
	Event func(ev *Event)
	// Group is called when this node has joined a group (Join) or left one
	// (Leave).
	Group func(kind EventKind, group string)
	// Message is called for every whisper and shout, sent or received. It makes
	// messages slower; an Observer without it does not.
	Message func(m Message)
	// Present makes Observe begin with what is there already: it calls Group for
	// each group of this node, and Event with an Enter for each peer and a Join for
	// each of its groups. Unlike with a call of Node.Peers, no change can come between.
	Present bool
}

// Message describes a whisper or a shout to an Observer.
type Message struct {
	Sent   bool      // true if this node sent it, false if it received it
	Kind   EventKind // Whisper or Shout
	Peer   ID        // the other side; zero for a shout that was sent
	Group  string    // the group of a shout
	Frames int       // number of content frames
	Bytes  int       // bytes of content
}

// observerList has the observers of the node. Guarded by Node.mu.
type observerList struct {
	observers        []*Observer
	observesMessages bool // any observer has a Message function
}

// Observe calls the functions of o for what the node does from now on. The
// returned function ends that: after it returns, no function of o is called
// again. It may be called more than once, but not by o.
func (n *Node) Observe(o Observer) (stop func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if o.Present {
		n.notifyPresent(&o)
	}
	n.observe(append(slices.Clone(n.observers), &o))
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.observe(slices.DeleteFunc(slices.Clone(n.observers), func(other *Observer) bool { return other == &o }))
	}
}

// notifyPresent passes the present groups and peers to o. The caller must hold mu.
func (n *Node) notifyPresent(o *Observer) {
	if o.Group != nil {
		for _, group := range n.engine.Groups() {
			o.Group(Join, group)
		}
	}
	if o.Event == nil {
		return
	}
	for _, p := range n.engine.Peers() {
		o.Event(&Event{Kind: Enter, Peer: p.ID, Name: p.Name, Headers: p.Headers, Endpoint: p.Endpoint})
		for _, group := range p.Groups {
			o.Event(&Event{Kind: Join, Peer: p.ID, Name: p.Name, Group: group})
		}
	}
}

// observe replaces the observers. The caller must hold mu.
func (n *Node) observe(all []*Observer) {
	n.observers = all
	n.observesMessages = slices.ContainsFunc(all, func(o *Observer) bool { return o.Message != nil })
}

// dispatch passes events to observers and messages to layers, in one order. It returns
// the events that are left for the application. The caller must hold mu.
func (n *Node) dispatch(events []Event) []Event {
	layers, left := n.layers.Load(), 0
	for i := range events {
		ev := &events[i]
		n.auth.trackPeer(ev)
		n.notifyEvent(ev)
		if l := layers.of(ev.Frames); l != nil {
			taken := *ev
			l.take(&taken)
			continue
		}
		if left < i {
			events[left] = *ev
		}
		left++
	}
	return events[:left]
}

// notifyEvent passes an event to the observers. The caller must hold mu.
func (n *Node) notifyEvent(ev *Event) {
	if ev.Kind == Whisper || ev.Kind == Shout {
		if n.observesMessages {
			n.notifyMessage(Message{Kind: ev.Kind, Peer: ev.Peer, Group: ev.Group, Frames: len(ev.Frames), Bytes: contentSize(ev.Frames)})
		}
		return
	}
	for _, o := range n.observers {
		if o.Event != nil {
			o.Event(ev)
		}
	}
}

// notifyMessage passes a message to the observers. The caller must hold mu.
func (n *Node) notifyMessage(m Message) {
	for _, o := range n.observers {
		if o.Message != nil {
			o.Message(m)
		}
	}
}

// notifyRun passes the messages of a run to the observers, before a receiver can get
// them. The caller must hold mu.
func (n *Node) notifyRun(c *chunk, sizes func(i int) (frames, bytes int)) {
	var ev Event
	for i := range c.n {
		c.run.event(&ev, i)
		frames, bytes := sizes(i)
		n.notifyMessage(Message{Kind: ev.Kind, Peer: ev.Peer, Group: ev.Group, Frames: frames, Bytes: bytes})
	}
}

// changeGroup makes the engine join or leave a group, and tells the observers if that
// changed anything.
func (n *Node) changeGroup(c node.Command, kind EventKind, group string) error {
	n.mu.Lock()
	defer n.unlock()
	var before []string
	if len(n.observers) > 0 {
		before = n.engine.Groups()
	}
	err := n.request(c)
	if len(n.observers) > 0 && len(n.engine.Groups()) != len(before) {
		for _, o := range n.observers {
			if o.Group != nil {
				o.Group(kind, group)
			}
		}
	}
	return err
}
