package actor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// minShoutInterval is the shortest time between two shouts that answer shouts. Without
// it, shouts would multiply in groups of more than three.
const minShoutInterval = 500 * time.Millisecond

// handleEvent records an event, and does what the application does in response.
func (a *actor) handleEvent(ev *zyre.Event) {
	c := parseContent(ev.Frames)
	a.recordEvent(ev, c)
	switch ev.Kind {
	case zyre.Enter:
		a.peers = append(a.peers, ev.Peer)
	case zyre.Exit:
		a.peers = slices.DeleteFunc(a.peers, func(id zyre.ID) bool { return id == ev.Peer })
	}
	if a.closing {
		return
	}
	switch ev.Kind {
	case zyre.Enter, zyre.Exit:
		if a.spec.Talk.Greet && !a.quietMode {
			_ = a.whisper(ev.Peer, content{kind: sayWord}) // fails if the peer has exited
		}
	case zyre.Whisper:
		if c.ok {
			a.answerWhisper(ev.Peer, c)
		}
	case zyre.Shout:
		if c.ok && a.spec.Talk.Answer && !a.quietMode {
			a.answerShout(ev)
		}
	}
}

func (a *actor) answerWhisper(from zyre.ID, c content) {
	switch c.kind {
	case probeWord:
		_ = a.whisper(from, content{kind: echoWord, ref: c.ref}) // if it fails, the peer probes again
	case echoWord:
		if asked := a.probes[c.ref]; asked != nil {
			delete(a.probes, c.ref)
			asked <- c.ref // buffered, so this never blocks: see prober
		}
	default:
		if a.spec.Talk.Answer && !a.quietMode && a.rng.IntN(2) == 0 {
			_ = a.whisper(from, content{kind: sayWord}) // the peer may have left meanwhile
		}
	}
}

func (a *actor) answerShout(ev *zyre.Event) {
	switch a.rng.IntN(3) {
	case 0:
		_ = a.whisper(ev.Peer, content{kind: sayWord}) // the peer may have left meanwhile
	case 1:
		if now := time.Now(); now.Sub(a.lastShoutReply) >= minShoutInterval {
			a.lastShoutReply = now
			a.shout(ev.Group)
		}
	}
}

// whisperAny whispers to a random peer.
func (a *actor) whisperAny() {
	if len(a.peers) > 0 && !a.quiet() {
		_ = a.whisper(a.peers[a.rng.IntN(len(a.peers))], content{kind: sayWord}) // the peer may have left meanwhile
	}
}

// churn joins or leaves a group, and shouts to one.
func (a *actor) churn() {
	if a.quiet() {
		return
	}
	i := a.rng.IntN(len(a.groups))
	group := groupName(i)
	a.groups[i] = !a.groups[i]
	if a.groups[i] {
		a.ownGroup(group, true)
		_ = a.node.Join(group) // fails only if the node has closed
	} else {
		a.ownGroup(group, false)
		_ = a.node.Leave(group) // fails only if the node has closed
	}
	a.shout(groupName(a.rng.IntN(len(a.groups))))
}

// groupName returns the name of the i-th group of Talk.Churn.
func groupName(i int) string { return fmt.Sprintf("GROUP%02d", i) }

// quiet reports whether the application sends only answers.
func (a *actor) quiet() bool { return a.closing || a.paused || a.quietMode }

// A destination is a peer or a group.
type destination struct {
	peer  zyre.ID
	group string
}

// whisper sends a message, and records it or that the peer has left.
func (a *actor) whisper(to zyre.ID, c content) error {
	return a.send(destination{peer: to}, c)
}

// shout sends a message to a group.
func (a *actor) shout(group string) {
	_ = a.send(destination{group: group}, content{kind: sayWord}) // only sent messages are recorded
}

// send numbers, sends and records a message. If it cannot be sent, the next message gets the same numbers.
func (a *actor) send(to destination, c content) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), sendTimeout)
	defer cancel()
	m := history.Message{Life: a.spec.Life, N: a.number + 1, Seq: a.sentTo[to] + 1, To: to.peer, Group: to.group}
	frames := [][]byte{m.Append(nil), c.append(nil, a.spec.Talk.Size)}
	kind := history.Whispered
	if to.group == "" {
		err = a.node.Whisper(ctx, to.peer, frames...)
	} else {
		kind = history.Shouted
		err = a.node.Shout(ctx, to.group, frames...)
	}
	switch {
	case err == nil:
		a.number++
		a.sentTo[to]++
		a.note(history.Record{Kind: kind, Peer: m.To, Group: m.Group, N: m.N, Seq: m.Seq})
	case errors.Is(err, zyre.ErrUnknownPeer):
		a.note(history.Record{Kind: history.Refused, Peer: m.To})
	}
	return err
}
