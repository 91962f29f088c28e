package node

import (
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// bulkBytes is the smallest write that counts as progress. PINGs and their answers are smaller.
	bulkBytes = 1 << 10
	// flushByteTime is the longest that a flush waits for one byte, on average: 4 kbit/s. So a peer
	// that only claims progress cannot keep this node from stopping.
	flushByteTime = 2 * time.Millisecond
)

// Unconfirmed counts the whispers and shouts that may not have reached a peer.
type Unconfirmed struct {
	Peer     zre.ID
	Name     string
	Messages int
}

// flushState covers the period from StopNode with Flush until GOODBYE is sent. The engine accepts
// no commands during it, but otherwise works normally, so that sessions survive and peers can
// confirm.
type flushState struct {
	active      bool          // the flush has started, and has not ended
	since       mono.Time     // when it started
	unconfirmed []Unconfirmed // the peers that exited or timed out with unacknowledged messages
	command     StopNode      // what started it
}

// awaits reports whether the flush covers a peer.
func (f *flushState) awaits(p *peer) bool {
	return f.command.Awaited == nil || f.command.Awaited.Contains(p.id)
}

// Unconfirmed returns the messages that peers had not confirmed when StopNode with Flush finished.
func (e *Engine) Unconfirmed() []Unconfirmed { return slices.Clone(e.flush.unconfirmed) }

// closing reports whether the engine refuses commands.
func (e *Engine) closing() bool { return e.stopping || e.flush.active }

// unconfirmed returns how many whispers and shouts p has not confirmed.
func (p *peer) unconfirmed() int {
	if p.mailbox.drained {
		return 0
	}
	return p.mailbox.unacked() + p.heldShouts.len()
}

// drained accepts TCP's acknowledgment as confirmation from a third-party peer that has never
// answered a PING, because it may not support PING.
func (e *Engine) drained(in *Drained) {
	d := e.links.outbound[in.Link]
	if d == nil || d.peer == nil || !e.flush.active {
		return
	}
	p := d.peer
	answers := p.profile.isGoZyre || d.mailbox.pingsSent > p.pings.unanswered
	if !answers && d.mailbox.queue.msgs == 0 && p.heldShouts.len() == 0 {
		d.mailbox.drained = true
	}
}

func (e *Engine) startFlush(now mono.Time, c *StopNode, fx *Effects) {
	e.flush = flushState{active: true, since: now, command: *c}
	for _, p := range e.peers.sorted {
		if p.mailbox != nil {
			b := p.mailbox
			bytes := max(b.ledger.unackedBytes+int64(b.queue.bytes), int64(b.ledger.kept.Size())) + int64(p.heldShouts.size())
			p.deadlines.flushAllowance = time.Duration(min(bytes, 1<<32)) * flushByteTime
		}
	}
	e.tickFlush(now, fx)
}

// tickFlush asks peers to confirm the messages sent to them, and stops the node when every peer has
// confirmed or timed out. A peer answers a PING only after it has read all earlier messages.
func (e *Engine) tickFlush(now mono.Time, fx *Effects) {
	waits := false
	for i := len(e.peers.sorted) - 1; i >= 0; i-- { // a PING may remove its peer
		p := e.peers.sorted[i]
		if !p.visible() || p.unconfirmed() == 0 || now >= e.flushDeadline(p) || !e.flush.awaits(p) {
			continue
		}
		waits = true
		e.wake(e.flushDeadline(p))
		if p.canSend() && p.pings.unanswered == 0 {
			e.ping(now, p, fx)
		}
	}
	if !waits {
		e.stop(now, false, fx)
	}
}

// flushDeadline returns when to abandon p unless the transfer makes progress.
func (e *Engine) flushDeadline(p *peer) mono.Time {
	progressAt := max(e.flush.since, p.mailbox.queue.bulkWrittenAt, p.mailbox.progressReportedAt, p.recv.partArrivedAt)
	if p.isLossless() {
		progressAt = max(progressAt, p.mailbox.ledger.progressAt)
	}
	progressAt = progressAt.Min(e.flush.since.Add(p.deadlines.flushAllowance))
	timeout := p.scaledTimeout(min(e.cfg.SlowPeer, e.cfg.Expired), dialRoundTrips)
	isTransferring := e.flush.since < p.mailbox.progressReportedAt && p.mailbox.progressReportedAt <= progressAt
	if isTransferring {
		timeout = max(timeout, e.cfg.Expired) // an outage or a congested link may interrupt it
	}
	return progressAt.Add(timeout)
}

// endFlush records the peers that have not confirmed everything.
func (e *Engine) endFlush(fx *Effects) {
	for _, p := range e.peers.sorted {
		if p.visible() {
			e.noteUnconfirmed(p, p.unconfirmed(), fx)
		}
	}
	e.flush.active = false
}

// exitDuringFlush records the messages that an exiting peer has lost. Messages that merely cross
// its GOODBYE do not count, or nodes that are closed together would all fail. Other implementations
// may leave without GOODBYE.
func (e *Engine) exitDuringFlush(now mono.Time, p *peer, exit *Event, fx *Effects) {
	leaves := exit.Reason == ReasonGoodbye || !p.profile.isGoZyre
	crossed := leaves && now.Sub(e.flush.since) < p.scaledTimeout(stopTimeout, 2)
	if !crossed {
		e.noteUnconfirmed(p, exit.Lost, fx)
	}
}

func (e *Engine) noteUnconfirmed(p *peer, messages int, fx *Effects) {
	if e.flush.active && messages > 0 && e.flush.awaits(p) {
		e.flush.unconfirmed = append(e.flush.unconfirmed, Unconfirmed{p.id, p.profile.name, messages})
		e.note(p.id, "the node stopped before the peer confirmed all messages", strconv.Itoa(messages), fx)
	}
}
