package lossy

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const never = time.Duration(math.MaxInt64)

// A kind is a way to send a message.
type kind int

const (
	whisper kind = iota
	shout
	publication
)

func (k kind) String() string { return [...]string{"whisper", "shout", "publication"}[k] }

// An account records what the application of a station has done and seen. Each field has one writer, and is
// checked after all of them have ended. Times count from the start of the simulation.
type account struct {
	*station
	mesh *mesh

	sessions     []*session
	received     [3][]int  // the numbers of the messages, by kind
	sent         []message // by number
	flushErrors  []time.Duration
	settled      int // the messages that a Flush has confirmed or reported as unconfirmed
	closeBeganAt time.Duration
	closeErr     error
}

// A session is the time from an ENTER to its EXIT, as one of the two nodes sees it.
type session struct {
	peer        string
	enter, exit time.Duration // exit is never if the node was closed first
	reason      string
	lost        int
}

// A message is one call of Whisper, Shout or Publish.
type message struct {
	kind      kind
	at        time.Duration // when the call returned
	err       error
	isFlushed bool
}

// openAccount receives the events and publications of s until its node is closed. Whoever waits on
// entered is woken by each ENTER that involves a.
func openAccount(m *mesh, s *station, entered chan<- struct{}, receiving *sync.WaitGroup) *account {
	acc := &account{station: s, mesh: m, closeBeganAt: never}
	receiving.Go(func() { acc.receiveEvents(entered) })
	if s.cfg.Relay {
		return acc
	}
	// Each station has its own topic. A peer that delays a publication for a local subscription exits after SlowPeer.
	sub, err := s.node.Subscribe(s.name)
	if err != nil {
		m.t.Fatal(err)
	}
	receiving.Go(func() {
		for pub, err := range sub.Messages(m.t.Context()) {
			if err == nil {
				acc.receive(publication, pub.Payload)
			}
		}
	})
	return acc
}

func (acc *account) receiveEvents(entered chan<- struct{}) {
	open := map[string]*session{}
	for ev := range acc.node.Events(acc.mesh.t.Context()) {
		switch ev.Kind {
		case zyre.Enter:
			acc.mesh.note("%s reports the ENTER of %s", acc.name, ev.Name)
			open[ev.Name] = &session{peer: ev.Name, enter: acc.mesh.age(), exit: never}
			acc.sessions = append(acc.sessions, open[ev.Name])
			if acc.name == "a" || ev.Name == "a" {
				select {
				case entered <- struct{}{}:
				default:
				}
			}
		case zyre.Exit:
			acc.mesh.note("%s reports the EXIT of %s: reason %s, %d lost", acc.name, ev.Name, ev.Reason, ev.Lost)
			s := open[ev.Name]
			s.exit = acc.mesh.age()
			s.reason = ev.Reason
			s.lost = ev.Lost
		case zyre.Whisper:
			acc.receive(whisper, ev.Frames[0])
		case zyre.Shout:
			acc.receive(shout, ev.Frames[0])
		default:
		}
	}
}

func (acc *account) receive(k kind, payload []byte) {
	acc.received[k] = append(acc.received[k], int(binary.BigEndian.Uint32(payload)))
}

// flush calls Flush. It must not run concurrently with a send, so that the messages that it covers are known.
func (acc *account) flush(ctx context.Context) {
	err := acc.node.Flush(ctx)
	switch {
	case err == nil:
		for i := acc.settled; i < len(acc.sent); i++ {
			acc.sent[i].isFlushed = true
		}
	case errors.Is(err, zyre.ErrUnconfirmed):
		acc.flushErrors = append(acc.flushErrors, acc.mesh.age())
	case errors.Is(err, ctx.Err()):
		return
	default:
		acc.mesh.fail("%s cannot flush: %v", acc.name, err)
	}
	if *verbose || err != nil {
		acc.mesh.note("%s flushes %d messages: %v", acc.name, len(acc.sent), err)
	}
	acc.settled = len(acc.sent)
}

func (acc *account) close() {
	acc.mesh.note("%s begins to close", acc.name)
	acc.closeBeganAt = acc.mesh.age()
	acc.closeErr = acc.node.Close(acc.mesh.t.Context())
	acc.mesh.note("%s has closed: %v", acc.name, acc.closeErr)
}

// traffic describes what a station sends.
type traffic struct {
	kinds   []kind
	size    int
	pace    time.Duration // the average time between two messages
	from    time.Duration // when it begins
	limit   int           // number of messages; zero for no limit
	flushes float64       // the share of messages after which it calls Flush
}

// A sender sends the traffic of one station to the other.
type sender struct {
	*account
	traffic
	to  *station
	rng *rand.Rand
}

// run sends until the simulation has the given age, and then flushes.
func (s *sender) run(ctx context.Context, until time.Duration) {
	payload := make([]byte, s.size)
	sleep(ctx, s.from-s.mesh.age())
	for ctx.Err() == nil && s.mesh.age() < until && (s.limit == 0 || len(s.sent) < s.limit) {
		if s.node.WaitFor(ctx, s.seesPeer) != nil {
			return
		}
		sleep(ctx, 1+upTo(s.rng, 2*s.pace))
		s.send(ctx, pick(s.rng, s.kinds...), payload)
		if s.rng.Float64() < s.flushes {
			// Most calls give up soon, so that the traffic continues during a fade.
			flushCtx, cancel := context.WithTimeout(ctx, upTo(s.rng, pick(s.rng, s.pace, s.pace, 100*s.pace)))
			s.flush(flushCtx)
			cancel()
		}
	}
	s.flush(ctx)
}

func (s *sender) seesPeer() bool {
	_, isVisible := s.node.Peer(s.to.node.ID())
	return isVisible
}

func (s *sender) send(ctx context.Context, k kind, payload []byte) {
	binary.BigEndian.PutUint32(payload, uint32(len(s.sent)))
	var err error
	switch k {
	case whisper:
		err = s.node.Whisper(ctx, s.to.node.ID(), payload)
	case shout:
		err = s.node.Shout(ctx, group, payload)
	case publication:
		err = s.node.Publish(ctx, s.to.name, payload)
	}
	if err == nil || ctx.Err() == nil {
		s.sent = append(s.sent, message{kind: k, at: s.mesh.age(), err: err})
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
