package zrelog

import (
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zyre"
)

// eventOf maps node events to record events.
var eventOf = map[zyre.EventKind]Event{
	zyre.Enter: Enter, zyre.Exit: Exit, zyre.Join: Join, zyre.Leave: Leave,
	zyre.Evasive: Evasive, zyre.Silent: Silent, zyre.Leader: Leader,
}

// event handles a node event. It blocks the node while it runs.
func (r *Reporter) event(ev *zyre.Event) {
	if ev.Kind == zyre.Stop {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.stopSenders(errClosed)
		return
	}
	kind, ok := eventOf[ev.Kind]
	if !ok || !r.track(ev) {
		return
	}
	rec := Record{
		Time: r.now(), Peer: ev.Peer, Level: Info, Event: kind, Group: ev.Group, Text: ev.Name,
	}
	switch kind {
	case Enter:
		rec.Attrs = map[string]any{AttrEndpoint: zone.Strip(ev.Endpoint)}
		if hooks.Of(r.node).IsLeaf {
			rec.Attrs[AttrLeaf] = true
		}
		if len(ev.Headers) > 0 {
			headers := make(map[string]any, len(ev.Headers))
			for name, value := range ev.Headers {
				headers[name] = value
			}
			rec.Attrs[AttrHeaders] = headers
		}
	case Exit:
		rec.Attrs = map[string]any{AttrReason: ev.Reason}
		if ev.Lost > 0 {
			rec.Attrs[AttrLost] = int64(ev.Lost)
		}
		if ev.Reason != zyre.ReasonGoodbye {
			rec.Level = Warning
		}
	case Evasive, Silent:
		rec.Level = Warning
	}
	r.report(&rec)
	if kind == Evasive || kind == Silent {
		r.watchQuiet(ev)
	}
}

// track records the present peers and collectors. It reports false if reporting is off.
func (r *Reporter) track(ev *zyre.Event) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.on {
		return false
	}
	switch ev.Kind {
	case zyre.Enter:
		r.peers[ev.Peer] = r.addPeer(ev)
	case zyre.Exit:
		r.dropPeer(r.peers[ev.Peer], ev.Peer)
		delete(r.peers, ev.Peer)
		delete(r.quiet, ev.Peer)
	}
	return true
}

// groupChanged handles a group that the node itself has joined or left.
func (r *Reporter) groupChanged(kind zyre.EventKind, group string) {
	r.report(&Record{Time: r.now(), Level: Info, Event: eventOf[kind], Group: group, Text: r.name})
}

// message reports a whisper or shout. It delays the message while it runs.
func (r *Reporter) message(m zyre.Message) {
	rec := Record{
		Time: r.now(), Level: Info, Event: Recv, Peer: m.Peer, Group: m.Group, Text: m.Kind.String(),
		Attrs: map[string]any{AttrFrames: int64(m.Frames), AttrBytes: int64(m.Bytes)},
	}
	if m.Sent {
		rec.Event = Send
	}
	r.report(&rec)
}
