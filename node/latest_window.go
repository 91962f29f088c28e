package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	minWindow   = 1 << 10
	firstWindow = 16 << 10
	maxWindow   = 4 << 20
	// windowDelay is how long messages of ShoutLatest should wait in the queues of the network.
	windowDelay = 80 * time.Millisecond
)

// window limits the ShoutLatest bytes in flight, because those can no longer be replaced. A PING
// confirms their arrival. That works with every implementation and operating system, and also
// accounts for queues in routers.
type window struct {
	size     int           // the limit for inFlight; between minWindow and maxWindow
	inFlight int           // bytes that were sent and not confirmed
	probed   int           // the part of inFlight sent before the outstanding PING; 0 without one
	probedAt mono.Time     // when that PING was sent
	minRTT   time.Duration // the shortest recent round trip of such a PING

	isExhausted bool // Pace has found no room since the last resize
}

// window returns the window of p's mailbox, which it creates on first use.
func (p *peer) window() *window {
	if p.mailbox.latestWindow == nil {
		p.mailbox.latestWindow = &window{size: firstWindow, minRTT: p.rtt.sustained}
	}
	return p.mailbox.latestWindow
}

// takeWindow counts m as in flight to p, if there is room and credit for it.
func (e *Engine) takeWindow(p *peer, m *zre.Msg) bool {
	if !p.canSend() || e.lacksCredit(p, m.Content) {
		return false
	}
	b := p.mailbox
	size := shoutSize(m)
	w := p.window()
	if w.inFlight >= w.size || b.queue.bytes >= w.size || !b.queue.hasRoom(size, &e.cfg.Limits) {
		return false
	}
	w.inFlight += size
	return true
}

// probeWindow sends a PING once half of the window is in use.
func (e *Engine) probeWindow(now mono.Time, p *peer, fx *Effects) {
	w := p.mailbox.latestWindow
	if w != nil && w.probed == 0 && w.inFlight >= w.size/2 && p.pings.unanswered == 0 {
		w.probed = w.inFlight
		w.probedAt = now
		e.ping(now, p, fx)
	}
}

// updateWindow frees the part of the window that has arrived.
func (p *peer) updateWindow(now mono.Time, cfg *Config) {
	w := p.mailbox.latestWindow
	if w == nil {
		return
	}
	took := now.Sub(w.probedAt)
	grace := p.answerGrace(cfg)
	answerWaits := p.recv.paused || now.Sub(p.recv.partArrivedAt) < grace
	switch {
	case p.pings.unanswered == 0 && w.probed > 0:
		w.inFlight -= w.probed
		w.probed = 0
		w.resize(took, p.heldShouts != nil || w.isExhausted)
		w.isExhausted = false
	case p.pings.unanswered > 0 && answerWaits && took >= grace && p.mailbox.queue.msgs == 0:
		// The reply is queued behind the peer's own messages, so its delay does not reflect ours.
		w.inFlight = 0
		w.probed = 0
		w.probedAt = now
	}
}

// resize adapts the window to a PING's round-trip time. limited is true if messages wait for it.
func (w *window) resize(took time.Duration, limited bool) {
	if took < w.minRTT || w.size == minWindow {
		w.minRTT = took // the smallest window causes no queue, so the link itself has changed
	}
	target := w.minRTT + windowDelay
	switch {
	case took > target:
		w.size = max(minWindow, int(float64(w.size)*float64(target)/float64(took)))
	case limited:
		w.size = min(maxWindow, 2*w.size)
	case w.size > firstWindow:
		w.size -= w.size / 8 // an unused window would fill a link that gets slow
	}
}
