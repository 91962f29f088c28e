//go:build long

package lossy

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// An app is the application of a station. One goroutine both receives and sends, so it knows exactly which peers
// each shout is for. Its messages are too few to fill a queue, so a send never blocks.
type app struct {
	*station
	trial *trial
	pace  time.Duration // the average time between two messages
	rng   *rand.Rand

	peers    []zyre.Peer         // in the order of their ENTER
	members  []string            // the peers that have joined the group
	count    int                 // the messages so far
	sent     map[string][]string // by peer
	received map[string][]string // by peer
}

func newApp(tr *trial, s *station, pace time.Duration, rng *rand.Rand) *app {
	return &app{station: s, trial: tr, pace: pace, rng: rng, sent: map[string][]string{}, received: map[string][]string{}}
}

// run sends while packets are lost, and once more when all nodes must have connected. It receives until ctx ends.
func (a *app) run(ctx context.Context) {
	for ctx.Err() == nil && time.Since(a.trial.began) < lossyFor {
		a.receiveFor(ctx, 1+upTo(a.rng, 2*a.pace))
		if a.rng.IntN(3) == 0 {
			a.shout(ctx)
		} else if len(a.peers) > 0 {
			a.whisper(ctx, pick(a.rng, a.peers...))
		}
	}
	a.receiveFor(ctx, lossyFor+calmFor-time.Second-time.Since(a.trial.began))
	a.shout(ctx)
	a.receiveFor(ctx, calmFor)
}

func (a *app) receiveFor(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	for ev, err := range a.node.Events(ctx) {
		if err == nil {
			a.handle(&ev)
		}
	}
}

func (a *app) handle(ev *zyre.Event) {
	switch ev.Kind {
	case zyre.Enter:
		a.enter(ev)
	case zyre.Join:
		a.members = append(a.members, ev.Name)
	case zyre.Whisper, zyre.Shout:
		a.received[ev.Name] = append(a.received[ev.Name], string(ev.Frames[0]))
	case zyre.Exit:
		a.trial.fail("%s reports the EXIT of %s: reason %s, %d lost", a.name, ev.Name, ev.Reason, ev.Lost)
	default:
		a.trial.note("%s reports %v of %s", a.name, ev.Kind, ev.Name)
	}
}

// enter greets half of the peers immediately, because they may not have reported their ENTER yet.
func (a *app) enter(ev *zyre.Event) {
	peer, _ := a.node.Peer(ev.Peer)
	a.trial.note("%s reports the ENTER of %s, on a %s path", a.name, ev.Name, peer.Path)
	a.peers = append(a.peers, peer)
	if hook := a.trial.enterHooks[route{a.name, ev.Name}]; hook != nil {
		hook()
	}
	if a.rng.IntN(2) == 0 {
		a.whisper(a.trial.t.Context(), peer)
	}
}

func (a *app) whisper(ctx context.Context, to zyre.Peer) {
	a.send("whisper", []string{to.Name}, func(text []byte) error { return a.node.Whisper(ctx, to.ID, text) })
}

func (a *app) shout(ctx context.Context) {
	a.send("shout", a.members, func(text []byte) error { return a.node.Shout(ctx, group, text) })
}

// send passes a new message to the node, and records it for its recipients.
func (a *app) send(kind string, recipients []string, call func(text []byte) error) {
	if a.trial.hasFailed() {
		return
	}
	a.count++
	text := fmt.Sprint(kind, a.count)
	if err := call([]byte(text)); err != nil {
		a.trial.fail("%s cannot send %s: %v", a.name, text, err)
	}
	for _, name := range recipients {
		a.sent[name] = append(a.sent[name], text)
	}
}
