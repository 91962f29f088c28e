package lossy

import (
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

// checkConnected waits until the given time after the last fade, and checks that a and b have a session then.
func (p *pair) checkConnected(after time.Duration) {
	p.runUntil(p.spells[1].until + after)
	_, seesB := p.a.node.Peer(p.b.node.ID())
	_, seesA := p.b.node.Peer(p.a.node.ID())
	if !seesA || !seesB {
		p.fail("not connected: a and b have no session %v after the last fade", after)
	}
}

// checkExits checks that the network has cut two stations off for Expired before each EXIT that one reports
// of the other, unless either was closing.
func (p *pair) checkExits(acc, peer *account) {
	var previousExit time.Duration
	for _, s := range acc.sessionsWith(peer) {
		if s.exit >= min(acc.closeBeganAt, peer.closeBeganAt) {
			return
		}
		cutOff := p.longestCutOff(acc.station, peer.station, max(previousExit, firstEnter(s, peer.sessionsWith(acc))), s.exit)
		if cutOff < node.DefaultExpired {
			p.fail("early EXIT: %s reports that of %s at %v, reason %s, but they were cut off for only %v", acc.name, peer.name, s.exit, s.reason, cutOff)
		}
		previousExit = s.exit
		p.hasEndedASession = true
	}
}

// firstEnter returns when either node first reported the ENTER of s, given the sessions of the peer.
func firstEnter(s *session, others []*session) time.Duration {
	for _, other := range others {
		if other.enter < s.enter && s.enter <= other.exit {
			return other.enter
		}
	}
	return s.enter
}

// longestCutOff returns the longest time between from and until for which x and y were cut off. Silence counts
// only during a spell: at other times, it is the nodes' own. But a calm that is too short for every connection to
// retransmit does not end a spell.
func (p *pair) longestCutOff(x, y *station, from, until time.Duration) time.Duration {
	const shortestCalm = 2 * time.Second
	within := func(first, last spell) time.Duration {
		return p.contacts.longestSilence(x, y, max(from, first.from), min(until, last.until))
	}
	first, second := p.spells[0], p.spells[1]
	if second.from-first.until < shortestCalm {
		return within(first, second)
	}
	return max(within(first, first), within(second, second))
}

func (acc *account) sessionsWith(peer *account) []*session {
	return slices.DeleteFunc(slices.Clone(acc.sessions), func(s *session) bool { return s.peer != peer.name })
}

// checkMessages checks what became of the messages that one station has sent to the other.
func (p *pair) checkMessages(from, to *account) {
	arrived := make([]bool, len(from.sent))
	for k, numbers := range to.received {
		for i, number := range numbers {
			if number >= len(from.sent) || from.sent[number].err != nil || (i > 0 && number <= numbers[i-1]) {
				p.fail("wrong message: %v %d of %s is repeated, out of order or was refused", kind(k), number, from.name)
				return
			}
			arrived[number] = true
		}
	}
	sessions := from.sessionsWith(to)
	for _, s := range sessions {
		p.checkSession(from, s, arrived)
	}
	for _, at := range from.flushErrors {
		if !slices.ContainsFunc(sessions, func(s *session) bool { return s.exit <= at && s.lost > 0 }) {
			p.fail("needless error: Flush of %s fails at %v, but no session has lost a message", from.name, at)
		}
	}
	if err := from.closeErr; err != nil && (p.closeAt == 0 || !errors.Is(err, zyre.ErrUnconfirmed)) {
		p.fail("needless error: %s cannot close: %v", from.name, err)
	}
}

// checkSession checks the messages of one session. Those whose call returned at the instant of the ENTER or
// EXIT may belong to no session, and are skipped.
func (p *pair) checkSession(from *account, s *session, arrived []bool) {
	var missing [3]int // by kind
	isClosed := s.exit > from.closeBeganAt && from.closeErr == nil && s.reason != node.ReasonGoodbye
	for number, m := range from.sent {
		switch {
		case m.at <= s.enter || m.at >= s.exit:
		case m.err != nil:
			p.fail("needless error: %s cannot send %v %d at %v: %v", from.name, m.kind, number, m.at, m.err)
			return
		case arrived[number] && missing[m.kind] > 0:
			p.fail("gap in a session: %v %d of %s has arrived, but not the %d before it", m.kind, number, from.name, missing[m.kind])
			return
		case arrived[number]:
		case m.isFlushed || isClosed:
			p.fail("false confirmation: %v %d of %s, sent at %v, has not arrived; confirmed by Flush: %t", m.kind, number, from.name, m.at, m.isFlushed)
			return
		default:
			missing[m.kind]++
		}
	}
	if total, counted := missing[whisper]+missing[shout]+missing[publication], from.countedLosses(s); total > counted {
		p.fail("uncounted loss: %d messages of the session that %s entered at %v have not arrived, but it counts %d", total, from.name, s.enter, counted)
	}
}

// countedLosses returns the losses that the node has reported for a session: in its EXIT, or else in Stats.Lost.
func (acc *account) countedLosses(s *session) int {
	if s.exit != never {
		return s.lost
	}
	rest := int(acc.node.Stats().Lost)
	for _, other := range acc.sessions {
		rest -= other.lost
	}
	return rest
}
