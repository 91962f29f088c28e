package actor

import (
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// closingText marks the Fault record of an actor that begins to close. The records from there to
// Closed are events that were still queued.
const closingText = "closing"

// IsClosing reports whether r marks the beginning of a close.
func IsClosing(r *history.Record) bool { return r.Kind == history.Fault && r.Text == closingText }

// note records something about this actor.
func (a *actor) note(r history.Record) {
	r.Node = a.id
	r.Life = a.spec.Life
	a.rec.add(r)
}

func (a *actor) ownGroup(group string, in bool) {
	kind := history.Left
	if in {
		kind = history.Joined
	}
	a.note(history.Record{Kind: kind, Group: group})
}

// kinds maps events to records.
var kinds = map[zyre.EventKind]history.Kind{
	zyre.Enter: history.Enter, zyre.Exit: history.Exit, zyre.Join: history.Join, zyre.Leave: history.Leave,
	zyre.Evasive: history.Evasive, zyre.Silent: history.Silent, zyre.Leader: history.Leader,
	zyre.Whisper: history.Whisper, zyre.Shout: history.Shout,
}

// recordEvent records an event. It skips STOP, and messages of programs that are not actors.
func (a *actor) recordEvent(ev *zyre.Event, c content) {
	r := history.Record{
		Kind: kinds[ev.Kind], Node: a.id, Life: a.spec.Life,
		Peer: ev.Peer, Group: ev.Group, Reason: ev.Reason, Lost: ev.Lost,
	}
	switch ev.Kind {
	case zyre.Stop:
		return
	case zyre.Enter:
		r.Name = ev.Name
	case zyre.Whisper, zyre.Shout:
		if !c.ok {
			return
		}
		r.Heard(ev.Frames[0])
	}
	a.rec.add(r)
}
