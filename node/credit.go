package node

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// Pausing a connection also blocks the calls and lease renewals on it. A receiver whose application
// is slow can keep reading instead, and limit the sender's application messages with credit. Those
// then wait in Whisper and Shout. Credit belongs to one connection and is sent on its reverse
// direction, so it is never lost, and a new connection starts without a limit.

const (
	creditFormat = "credit,%d,%d" // messages, and bytes of content
	noLimitText  = "unlimited"

	// maxQueuedReports limits the reports that wait for a peer that does not read them.
	maxQueuedReports = 4
)

// credit is the amount that the application may still send on a mailbox.
type credit struct {
	limited bool // false until the peer grants credit, and after it lifts the limit
	msgs    int  // never negative
	bytes   int  // negative after a message that was larger than the rest of the credit

	// Both are mono.Never unless a message was refused since the peer's last report.
	refusedAt     mono.Time
	shoutDeadline mono.Time // when to close the mailbox because it blocks a shout

	shoutTimeout time.Duration // the timeout that ends at shoutDeadline
}

var noLimit = credit{refusedAt: mono.Never, shoutDeadline: mono.Never}

// sendCredit sends a grant to the peer behind an inbound link. Peers that accept preambles
// understand it.
func (t *linkTable) sendCredit(in *Credit, fx *Effects) {
	l := t.inbound[in.Link]
	if l == nil {
		return
	}
	text := noLimitText
	if in.Unlimited {
		if !l.creditLimited {
			return
		}
	} else {
		supportsCredit := l.peer != nil && l.peer.route().Preambles
		understands := l.creditLimited || supportsCredit
		if !understands || l.queuedReports >= maxQueuedReports {
			return
		}
		text = fmt.Sprintf(creditFormat, in.Msgs, in.Bytes)
	}
	l.creditLimited = !in.Unlimited
	l.report(text, fx)
}

// update applies a report, and returns whether it shows that the peer's application makes progress.
// Grants do not accumulate, so an idle sender cannot save up for a burst.
func (c *credit) update(text string) (progress bool) {
	if text == noLimitText {
		*c = noLimit
		return false
	}
	if text != readingText {
		var msgs, bytes int
		if _, err := fmt.Sscanf(text, creditFormat, &msgs, &bytes); err != nil || msgs < 0 || bytes < 0 {
			return false
		}
		c.limited = true
		c.msgs = max(c.msgs, msgs)
		c.bytes = max(c.bytes, bytes+min(c.bytes, 0))
	}
	c.noteProgress()
	return true
}

// noteProgress stops the timeouts, until the next message is refused.
func (c *credit) noteProgress() {
	c.refusedAt = mono.Never
	c.shoutDeadline = mono.Never
}

// needsCredit reports whether a message on b counts against its credit. When the node closes, held
// messages of ShoutLatest are sent without credit.
func (e *Engine) needsCredit(b *mailbox, content [][]byte) bool {
	if !b.credit.limited || e.closing() {
		return false
	}
	return e.cfg.IsLayer == nil || !e.cfg.IsLayer(content)
}

// lacksCredit reports whether a message has to wait for a report from p: for credit, or for an
// acknowledgment that makes room in the ledger. Any remaining credit admits one message of any size.
func (e *Engine) lacksCredit(p *peer, content [][]byte) bool {
	if p.isLedgerFull(e.cfg) {
		return true
	}
	return e.needsCredit(p.mailbox, content) && p.mailbox.credit.isUsedUp()
}

func (c *credit) isUsedUp() bool { return c.msgs <= 0 || c.bytes <= 0 }

// spendCredit accounts for a message that is sent.
func (e *Engine) spendCredit(b *mailbox, content [][]byte) {
	if e.needsCredit(b, content) {
		b.credit.msgs = max(b.credit.msgs-1, 0)
		b.credit.bytes -= framing.Size(content)
	}
}

// refuseWithoutCredit is like lacksCredit, and starts the timeout of a full queue if it returns true.
func (e *Engine) refuseWithoutCredit(now mono.Time, p *peer, content [][]byte) bool {
	if !e.lacksCredit(p, content) {
		return false
	}
	isFirst := p.mailbox.credit.refusedAt == mono.Never
	p.mailbox.credit.refusedAt = p.mailbox.credit.refusedAt.Min(now)
	if isFirst && p.profile.isGoZyre && p.awaitsOnlyCredit() {
		e.ticks.markActive(p, p.pingDue(e.timing()))
	}
	e.ticks.markActive(p, p.mailbox.overflowAt(e.cfg))
	return true
}
