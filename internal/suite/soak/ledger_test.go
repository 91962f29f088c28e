//go:build long

package soak

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	largestMessage = 16 << 20
	// A message starts with its number as a varint. The numbers below firstLongNumber are reserved for
	// messages of one byte.
	firstLongNumber = 128
	maxMessages     = 1 << 20 // of one host
)

// filler supplies the rest of each message, from an offset that equals its number.
var filler = sync.OnceValue(func() []byte {
	b := make([]byte, largestMessage+maxMessages)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
})

// A lane is a sequence of messages that must stay in order.
type lane int

const (
	eventLane lane = iota // whispers and shouts
	topicLane
	laneCount
)

// A sentMessage is a message that was passed to a node.
type sentMessage struct {
	from    *member
	kind    string // "whisper", "shout" or "publication"
	number  uint64
	index   int // its position in its lane, across the runs of its host
	size    int
	sentAt  time.Duration
	refused bool   // the send returned an error
	arrived uint32 // a bit for each host
}

func (s *sentMessage) String() string {
	return fmt.Sprintf("%s %d of %s (%d bytes, sent at %.3f s)", s.kind, s.number, s.from.run, s.size, s.sentAt.Seconds())
}

func (s *sentMessage) lane() lane {
	if s.kind == "publication" {
		return topicLane
	}
	return eventLane
}

func (s *sentMessage) hasArrivedAt(host int) bool { return s.arrived&(1<<host) != 0 }

// appendContent appends the bytes of the message to b.
func (s *sentMessage) appendContent(b []byte) []byte {
	end := len(b) + s.size
	b = binary.AppendUvarint(b, s.number)
	return append(b, filler()[s.number:][:end-len(b)]...)
}

// A session is the time from an ENTER to its EXIT, as the sender sees it.
type session struct {
	from     *member
	to       int
	joinedAt map[string]time.Time      // by group; ENTER is under ""
	owed     [laneCount][]*sentMessage // the sends that returned nil, and that include this peer
	exit     *zyre.Event               // nil while it is open
}

// ledger records every message that is sent or received. world.mu guards it.
type ledger struct {
	w        *world
	lossless bool // no session between two senders may end

	messages [maxSenders]map[uint64]*sentMessage // by host and number
	oneByte  [maxSenders]uint64                  // the messages of one byte so far
	counts   [maxSenders][laneCount]int          // the messages so far
	sessions []*session
	open     map[*member]*[maxSenders]*session
	latest   map[inbox]*sentMessage
	// unconfirmed contains the members that have crashed, or whose Close has reported a loss.
	unconfirmed map[*member]bool
	// gaps contains the publications that followed an earlier one without AfterGap, although their publisher
	// had sent others in between.
	gaps []gap
}

// An inbox receives one lane of one host.
type inbox struct {
	to   *member
	from int
	lane lane
}

type gap struct {
	to            *member
	before, after *sentMessage
}

func newLedger(w *world, lossless bool) *ledger {
	l := &ledger{
		w: w, lossless: lossless,
		open: map[*member]*[maxSenders]*session{}, latest: map[inbox]*sentMessage{}, unconfirmed: map[*member]bool{},
	}
	for host := range l.messages {
		l.messages[host] = map[uint64]*sentMessage{}
	}
	return l
}

// observe follows the sessions of m.
func (l *ledger) observe(m *member, ev *zyre.Event) {
	to := int(ev.Peer[0])
	if to >= maxSenders {
		return // a relay
	}
	open := l.open[m]
	switch ev.Kind {
	case zyre.Enter:
		open[to] = &session{from: m, to: to, joinedAt: map[string]time.Time{"": time.Now()}}
		l.sessions = append(l.sessions, open[to])
	case zyre.Join:
		open[to].joinedAt[ev.Group] = time.Now()
	case zyre.Exit:
		if l.lossless && m.ctx.Err() == nil {
			l.w.broken("%s: a session has ended: %v", m.run, ev)
		}
		exit := *ev
		open[to].exit = &exit
		open[to] = nil
	}
}

// add records a message before it is sent, because it may arrive before the call returns. The message may be
// longer than size, so that its number fits.
func (l *ledger) add(m *member, kind string, size int) *sentMessage {
	s := &sentMessage{from: m, kind: kind, number: uint64(firstLongNumber + len(l.messages[m.host])), sentAt: time.Since(l.w.began)}
	s.index = l.counts[m.host][s.lane()]
	l.counts[m.host][s.lane()]++
	if size == 1 && l.oneByte[m.host] < firstLongNumber {
		s.number = l.oneByte[m.host]
		l.oneByte[m.host]++
	}
	s.size = max(size, len(binary.AppendUvarint(nil, s.number)))
	l.messages[m.host][s.number] = s
	return s
}

// oweToGroup records that a shout or publication has been accepted. A peer that has joined at this
// very instant may have done so after the call.
func (l *ledger) oweToGroup(s *sentMessage) {
	group := talkGroup
	if s.lane() == topicLane {
		group = naming.TopicGroup
	}
	for _, open := range l.open[s.from] {
		if open == nil {
			continue
		}
		if at, isMember := open.joinedAt[group]; isMember && at.Before(time.Now()) {
			open.owe(s)
		}
	}
}

func (s *session) owe(m *sentMessage) { s.owed[m.lane()] = append(s.owed[m.lane()], m) }

// refuse records that a send has returned an error.
func (l *ledger) refuse(s *sentMessage, err error) {
	s.refused = true
	if s.arrived != 0 || l.lossless && s.from.ctx.Err() == nil {
		l.w.broken("%v has failed, and has arrived at the hosts %b: %v", s, s.arrived, err)
	}
}

// receive checks that a message is intact, new, and later than its predecessor. It returns the
// message and that predecessor, each of which may be nil.
func (l *ledger) receive(m *member, from zyre.ID, kind string, content []byte) (s, before *sentMessage) {
	number, head := binary.Uvarint(content)
	s = l.messages[from[0]][number]
	isIntact := s != nil && s.kind == kind && len(content) == s.size && bytes.HasPrefix(filler()[number:], content[head:])
	if !isIntact {
		l.w.broken("%s receives a %s of %d bytes from h%d that was never sent: %.16x", m.run, kind, len(content), from[0], content)
		return nil, nil
	}
	in := inbox{m, s.from.host, s.lane()}
	before = l.latest[in]
	switch {
	case s.refused:
		l.w.broken("%s receives %v, whose send has failed", m.run, s)
	case s.hasArrivedAt(m.host):
		l.w.broken("%s receives %v again", m.run, s)
	case before != nil && before.index > s.index:
		l.w.broken("%s receives %v after %v", m.run, s, before)
	}
	s.arrived |= 1 << m.host
	l.latest[in] = s
	return s, before
}

func (l *ledger) receivePublication(m *member, p *zyre.Publication) {
	s, before := l.receive(m, p.Peer, "publication", p.Payload)
	switch {
	case p.Dropped > 0 || p.AfterGap && l.lossless:
		l.w.broken("%s receives %v with Dropped %d and AfterGap %t", m.run, s, p.Dropped, p.AfterGap)
	case before != nil && !p.AfterGap && s.index > before.index+1:
		l.gaps = append(l.gaps, gap{m, before, s})
	}
}

// unaccounted returns an error if a message has neither arrived nor been reported as lost.
func (l *ledger) unaccounted() error {
	for _, s := range l.sessions {
		missing, err := s.missing()
		switch {
		case err != nil:
			return err
		case len(missing) == 0:
		case s.exit != nil && len(missing) > s.exit.Lost:
			return fmt.Errorf("h%d lacks %d messages, such as %v, but the sender reports %v", s.to, len(missing), missing[0], s.exit)
		case s.exit == nil && !l.unconfirmed[s.from]:
			return fmt.Errorf("h%d lacks %d messages, such as %v, and no loss is reported", s.to, len(missing), missing[0])
		}
	}
	return l.unreportedGap()
}

// missing returns the messages that have not arrived. They must be the last ones of their lanes.
func (s *session) missing() (all []*sentMessage, _ error) {
	for _, owed := range s.owed {
		var missing []*sentMessage
		for _, m := range owed {
			if !m.hasArrivedAt(s.to) {
				missing = append(missing, m)
			} else if len(missing) > 0 {
				return nil, fmt.Errorf("h%d lacks %v, but has received %v in the same session", s.to, missing[0], m)
			}
		}
		all = append(all, missing...)
	}
	return all, nil
}

// unreportedGap returns an error if a subscriber has missed a publication between two others without AfterGap.
// What a restarted publisher sends before it has met the subscriber does not count.
func (l *ledger) unreportedGap() error {
	for _, g := range l.gaps {
		for _, s := range l.sessions {
			if s.to != g.to.host || s.from.host != g.after.from.host {
				continue
			}
			for _, m := range s.owed[topicLane] {
				if g.before.index < m.index && m.index < g.after.index {
					return fmt.Errorf("%s lacks %v, but receives %v without AfterGap", g.to.run, m, g.after)
				}
			}
		}
	}
	return nil
}
