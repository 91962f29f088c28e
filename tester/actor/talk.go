package actor

import (
	"context"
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

// next numbers a message. If it cannot be sent, the next message gets the same numbers.
func (a *actor) next(m history.Message) (msg history.Message, counter *uint64) {
	counter = a.toGroup[m.Group]
	if m.Group == "" {
		counter = a.toPeer[m.To]
	}
	if counter == nil {
		counter = new(uint64)
		if m.Group == "" {
			a.toPeer[m.To] = counter
		} else {
			a.toGroup[m.Group] = counter
		}
	}
	m.Life = a.spec.Life
	m.N = a.number + 1
	m.Seq = *counter + 1
	return m, counter
}

// whisper sends a message, and records it or that the peer has left.
func (a *actor) whisper(to zyre.ID, c content) error {
	m, counter := a.next(history.Message{To: to})
	ctx, cancel := context.WithTimeout(context.Background(), sendTimeout)
	defer cancel()
	err := a.node.Whisper(ctx, to, m.Append(nil), c.append(nil, a.spec.Talk.Size))
	a.sent(history.Whispered, &m, counter, err)
	return err
}

// shout sends a message to a group.
func (a *actor) shout(group string) {
	m, counter := a.next(history.Message{Group: group})
	ctx, cancel := context.WithTimeout(context.Background(), sendTimeout)
	defer cancel()
	err := a.node.Shout(ctx, group, m.Append(nil), content{kind: sayWord}.append(nil, a.spec.Talk.Size))
	a.sent(history.Shouted, &m, counter, err)
}

// sent counts and records a message.
func (a *actor) sent(kind history.Kind, m *history.Message, counter *uint64, err error) {
	if err == nil {
		a.number++
		*counter++
	}
	a.recordSend(kind, m, err)
}
