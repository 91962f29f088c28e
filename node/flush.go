package node

import (
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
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

// isConfirmed reports whether p has confirmed all whispers and shouts, except for upkeep.
func (p *peer) isConfirmed() bool {
	l := &p.mailbox.ledger
	return l.confirmed() >= l.lastAwaited && p.heldShouts.len() == 0
}

// lacksOnlyUpkeep reports whether all that p has not acknowledged is upkeep. b has p's ledger.
func (p *peer) lacksOnlyUpkeep(b *mailbox) bool {
	return b != nil && b.ledger.acked >= b.ledger.lastAwaited && p.heldShouts.len() == 0
}

// unconfirmed returns how many messages p has not confirmed.
func (p *peer) unconfirmed() int {
	l := &p.mailbox.ledger
	if l.confirmed() == l.sent {
		return p.heldShouts.len()
	}
	return p.mailbox.unacked() + p.mailbox.unackedInBatches() + p.heldShouts.len()
}

// drained accepts TCP's acknowledgment as confirmation from a third-party peer that has never
// answered a PING, because it may not support PING.
func (e *Engine) drained(now mono.Time, in *Drained) {
	d := e.links.outbound[in.Link]
	if d == nil || d.peer == nil || !e.flush.active {
		return
	}
	p := d.peer
	if p.seemsToLackPing(now, e.cfg) && d.mailbox.queue.msgs == 0 && p.heldShouts.len() == 0 {
		d.mailbox.ledger.ackedByTCP = d.mailbox.ledger.sent
	}
}

// flushAllowance returns how long progress can extend the wait for the messages that p has not confirmed.
func (p *peer) flushAllowance() time.Duration {
	b := p.mailbox
	bytes := max(b.ledger.unackedBytes+int64(b.queue.bytes), int64(b.ledger.kept.Size())) + int64(p.heldShouts.size())
	return time.Duration(min(bytes, 1<<32)) * flushByteTime
}

func (e *Engine) startFlush(now mono.Time, c *StopNode, fx *Effects) {
	e.flush = flushState{active: true, since: now, command: *c}
	for _, p := range e.peers.sorted {
		if p.mailbox != nil {
			p.deadlines.flushAllowance = p.flushAllowance()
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
		if !p.visible() || p.isConfirmed() || now >= e.flush.deadline(p, e.cfg) || !e.flush.awaits(p) {
			continue
		}
		waits = true
		e.ticks.wake(e.flush.deadline(p, e.cfg))
		if p.canSend() && p.pings.unanswered == 0 && p.doesPingConfirm() {
			e.ping(now, p, fx)
		}
	}
	if !waits {
		e.stop(now, false, fx)
	}
}

// deadline returns when to abandon p unless the transfer makes progress.
func (f *flushState) deadline(p *peer, cfg *Config) mono.Time {
	return p.giveUpAt(f.since, p.deadlines.flushAllowance, cfg)
}

// giveUpAt returns when a wait for p's confirmation times out. Progress extends it for up to allowance.
func (p *peer) giveUpAt(since mono.Time, allowance time.Duration, cfg *Config) mono.Time {
	progressAt := max(since, p.mailbox.queue.bulkWrittenAt, p.mailbox.progressReportedAt, p.recv.partArrivedAt)
	if p.isLossless() {
		progressAt = max(progressAt, p.mailbox.ledger.progressAt)
	}
	progressAt = progressAt.Min(since.Add(allowance))
	timeout := p.scaledTimeout(min(cfg.SlowPeer, cfg.Expired), dialRoundTrips)
	isTransferring := since < p.mailbox.progressReportedAt && p.mailbox.progressReportedAt <= progressAt
	answersInBursts := p.isThirdParty() && p.mailbox.unacked() >= pingSpacing
	if isTransferring || answersInBursts {
		timeout = max(timeout, cfg.Expired) // an outage or a congested link may interrupt a transfer
	}
	return progressAt.Add(timeout)
}

// endFlush records the peers that have not confirmed everything.
func (e *Engine) endFlush(fx *Effects) {
	for _, p := range e.peers.sorted {
		if p.visible() && !p.isConfirmed() && e.flush.noteUnconfirmed(p, p.unconfirmed(), fx) {
			e.totals.lost += uint64(p.unconfirmed())
		}
		p.endMarks(p.mailbox)
	}
	e.flush.active = false
}

// noteExit records the messages that an exiting peer has lost. Messages that merely cross
// its GOODBYE do not count, or nodes that are closed together would all fail. Other implementations
// may leave without GOODBYE.
func (f *flushState) noteExit(now mono.Time, p *peer, exit *Event, fx *Effects) {
	leaves := exit.Reason == ReasonGoodbye || !p.profile.isGoZyre
	crossed := leaves && now.Sub(f.since) < p.scaledTimeout(stopTimeout, 2)
	if !crossed {
		f.noteUnconfirmed(p, exit.Lost, fx)
	}
}

// noteUnconfirmed records messages that p has not confirmed, and reports whether the flush covers them.
func (f *flushState) noteUnconfirmed(p *peer, messages int, fx *Effects) bool {
	if !f.active || messages == 0 || !f.awaits(p) {
		return false
	}
	f.unconfirmed = append(f.unconfirmed, Unconfirmed{p.id, p.profile.name, messages})
	fx.note(p.id, "the node stopped before the peer confirmed all messages", strconv.Itoa(messages))
	return true
}
