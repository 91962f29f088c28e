//go:build long

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxSenders is the number of hosts that may send. Relays have higher numbers.
const maxSenders = 3

// traffic is the layer that sends and receives the messages of a ledger.
type traffic struct {
	*ledger
	senders     int
	slowReaders bool          // applications sometimes pause
	large       []int         // the sizes of the large messages that are still to be sent
	rush        chan struct{} // closed to make all senders send now

	hasThirdParty bool              // the host after the senders runs a thirdParty
	floods        [maxSenders]flood // still to be sent, by host
}

// A flood is a run of messages without a pause.
type flood struct {
	to          int // unless they are shouts
	count, size int
	isShout     bool
}

// receivers returns the number of hosts that receive messages.
func (tr *traffic) receivers() int {
	if tr.hasThirdParty {
		return tr.senders + 1
	}
	return tr.senders
}

func (tr *traffic) start(m *member) error {
	if m.host >= tr.senders {
		return nil
	}
	m.locked(func() { tr.open[m] = new([maxSenders]*session) })
	m.node.Observe(zyre.Observer{Present: true, Event: func(ev *zyre.Event) { m.locked(func() { tr.observe(m, ev) }) }})
	sub, err := m.node.Subscribe("ledger/+")
	if err != nil {
		return err
	}
	// The readers outlive the member, because a node acknowledges messages until it is closed.
	var readers sync.WaitGroup
	pauses := rand.New(rand.NewPCG(m.rng.Uint64(), 0))
	readers.Go(func() { tr.readEvents(m, pauses) })
	readers.Go(func() { tr.readTopics(m, sub) })
	m.atEnd(func(ctx context.Context) error {
		defer readers.Wait()
		if err := m.node.Close(ctx); errors.Is(err, zyre.ErrUnconfirmed) {
			m.locked(func() { tr.unconfirmed[m] = true })
		}
		return nil
	})
	for _, burst := range []func(*sender){(*sender).whisperOrShout, (*sender).publish} {
		s := &sender{traffic: tr, m: m, rng: rand.New(rand.NewPCG(m.rng.Uint64(), 0))}
		m.work.Go(func() { s.run(burst) })
	}
	return nil
}

func (tr *traffic) unsettled(*world) error {
	for _, m := range tr.w.members[:tr.senders] {
		for to, s := range tr.open[m][:tr.receivers()] {
			if s == nil && to != m.host {
				return fmt.Errorf("%s has no session with h%d", m.run, to)
			}
		}
	}
	return tr.unaccounted()
}

func (tr *traffic) readEvents(m *member, rng *rand.Rand) {
	kinds := map[zyre.EventKind]string{zyre.Whisper: "whisper", zyre.Shout: "shout"}
	for ev := range m.node.Events(context.Background()) {
		if kinds[ev.Kind] == "" {
			continue
		}
		content := ev.Frames[0]
		if len(ev.Frames) > 1 {
			content = bytes.Join(ev.Frames, nil)
		}
		m.locked(func() { tr.receive(m, ev.Peer, kinds[ev.Kind], content) })
		if tr.slowReaders && rng.IntN(100) == 0 {
			clock.Sleep(m.ctx, upTo(rng, time.Second))
		}
	}
}

func (tr *traffic) readTopics(m *member, sub *zyre.Subscription) {
	for p, err := range sub.Messages(context.Background()) {
		if err == nil && p.Peer != m.node.ID() {
			m.locked(func() { tr.receivePublication(m, &p) })
		}
	}
}

// hurry makes all senders send now, so that the next fault finds messages in flight.
func (tr *traffic) hurry() {
	tr.w.locked(func() {
		close(tr.rush)
		tr.rush = make(chan struct{})
	})
}

// flood makes a sender start a flood.
func (tr *traffic) flood(from int, f flood) {
	tr.w.locked(func() { tr.floods[from] = f })
	tr.hurry()
}

func upTo(rng *rand.Rand, d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }

// A sender sends one lane of a member.
type sender struct {
	*traffic
	m       *member
	rng     *rand.Rand
	hurried bool   // a fault is about to happen
	buf     []byte // the content of the current call
}

func (s *sender) run(burst func(*sender)) {
	for {
		var rush chan struct{}
		s.m.locked(func() { rush = s.rush })
		select {
		case <-s.m.ctx.Done():
			return
		case <-rush:
			s.hurried = true
		case <-time.After(upTo(s.rng, 2*s.m.pace)):
			s.hurried = false
		}
		for range 1 + s.rng.IntN(4) {
			active := false
			s.m.note(func() { active = !s.m.quiet })
			if active {
				burst(s)
			}
		}
	}
}

// size chooses the size of a message. It favors those around which the sender changes its method.
func (s *sender) size() (size int) {
	if s.hurried && s.rng.IntN(8) == 0 {
		s.m.locked(func() {
			if len(s.large) > 0 {
				size = s.large[0]
				s.large = s.large[1:]
			}
		})
	}
	switch n := s.rng.IntN(100); {
	case size > 0:
		return size
	case n < 5:
		return 1
	case n < 15:
		return 254 + s.rng.IntN(4)
	case n < 20 && s.hurried:
		return pick(s.rng, 16<<10, 64<<10, 256<<10) - 20 + s.rng.IntN(40)
	case n < 25:
		return 1 + s.rng.IntN(20_000)
	}
	return 1 + s.rng.IntN(100)
}

// prepare adds a message to the ledger, and returns its content in the sender's buffer.
func (s *sender) prepare(kind string, size int) (msg *sentMessage, content []byte) {
	s.m.locked(func() { msg = s.add(s.m, kind, size) })
	start := len(s.buf)
	s.buf = msg.appendContent(s.buf)
	return msg, s.buf[start:]
}

// overwrite destroys the content of the last call, as a caller may.
func (s *sender) overwrite() {
	clear(s.buf)
	s.buf = s.buf[:0]
}

// frames sometimes splits content into several frames, which may be empty.
func (s *sender) frames(content []byte) (frames [][]byte) {
	for s.rng.IntN(4) == 0 {
		cut := s.rng.IntN(pick(s.rng, min(len(content), 20), len(content)) + 1)
		frames = append(frames, content[:cut])
		content = content[cut:]
	}
	return append(frames, content)
}

func (s *sender) whisperOrShout() {
	s.sendFlood()
	to := (s.m.host + 1 + s.rng.IntN(s.receivers()-1)) % s.receivers()
	switch s.rng.IntN(8) {
	case 0:
		s.whisperBatch(to)
	case 1, 2, 3:
		s.shout(s.size())
	default:
		s.whisperOne(to, s.size())
	}
}

func (s *sender) sendFlood() {
	var f flood
	s.m.note(func() {
		f = s.floods[s.m.host]
		s.floods[s.m.host] = flood{}
	})
	for range f.count {
		if f.isShout {
			s.shout(f.size)
		} else {
			s.whisperOne(f.to, f.size)
		}
	}
}

func (s *sender) shout(size int) {
	msg, content := s.prepare("shout", size)
	s.sentToGroup(msg, s.m.node.Shout(s.m.ctx, talkGroup, s.frames(content)...))
}

func (s *sender) whisperOne(to, size int) {
	msg, content := s.prepare("whisper", size)
	s.whisper(to, []*sentMessage{msg}, func() (int, error) {
		if err := s.m.node.Whisper(s.m.ctx, hostID(to), s.frames(content)...); err != nil {
			return 0, err
		}
		return 1, nil
	})
}

func (s *sender) whisperBatch(to int) {
	var msgs []*sentMessage
	var batch [][][]byte
	for range 1 + s.rng.IntN(30) {
		msg, content := s.prepare("whisper", 2+s.rng.IntN(260))
		msgs = append(msgs, msg)
		batch = append(batch, [][]byte{content})
	}
	s.whisper(to, msgs, func() (int, error) { return s.m.node.WhisperBatch(s.m.ctx, hostID(to), batch...) })
}

// whisper calls send, which returns how many of msgs the node has accepted. They belong to the session
// in which the call began, even if that ends while the caller writes them.
func (s *sender) whisper(to int, msgs []*sentMessage, send func() (int, error)) {
	var open *session
	s.m.locked(func() { open = s.open[s.m][to] })
	accepted, err := 0, zyre.ErrUnknownPeer
	if open != nil {
		accepted, err = send()
	}
	s.overwrite()
	s.m.locked(func() {
		for _, msg := range msgs[:accepted] {
			open.owe(msg)
		}
		for _, msg := range msgs[accepted:] {
			s.refuse(msg, err)
		}
	})
}

func (s *sender) publish() {
	msg, content := s.prepare("publication", s.size())
	s.sentToGroup(msg, s.m.node.Publish(s.m.ctx, pick(s.rng, "ledger/a", "ledger/b"), content))
}

func (s *sender) sentToGroup(msg *sentMessage, err error) {
	s.overwrite()
	s.m.locked(func() {
		if err != nil {
			s.refuse(msg, err)
		} else {
			s.oweToGroup(msg)
		}
	})
}
