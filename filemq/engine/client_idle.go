package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
)

// sendHeartbeat sends HUGZ.
func (c *Client) sendHeartbeat(now mono.Time, fx *Effects) {
	c.server.unanswered++
	c.send(now, wire.Msg{Kind: wire.HUGZ}, fx)
}

// beginDormancy slows the heartbeats of a low-power client, unless it is waiting for something.
func (c *Client) beginDormancy(now mono.Time) {
	isWaiting := c.incoming != nil || c.server.unanswered > 0 || !c.isSettled()
	if c.Options.LowPower && !isWaiting {
		c.server.isDormant = true
		c.wake(now) // that tick cancels the usual timers
	}
}

// endDormancy restores the usual timers. The server has owed nothing, so its silence counts from now.
func (c *Client) endDormancy(now mono.Time) {
	if s := &c.server; s.isDormant {
		s.isDormant = false
		s.lastHeard = now
		c.wake(now.Add(c.cfg.Interval))
	}
}

// noteForWatch reports a message of the server to the watch.
func (c *Client) noteForWatch(now mono.Time, m *wire.Msg) {
	w := c.Watch
	if w == nil {
		return
	}
	switch m.Kind {
	case wire.HUGZOK:
		w.Answer(now)
	case wire.HUGZ: // see answerHeartbeat
		w.Restart(now)
	case wire.CHEEZBURGER:
		w.Progress(now)
		covers := func(sub *subscription) bool {
			_, isBelow := Below(m.Name, sub.path)
			return isBelow
		}
		if slices.ContainsFunc(c.subs, covers) { // a C server also sends other changes
			w.Restart(now)
		}
	}
}

// stepWatch advances the watch, and asks its questions.
func (c *Client) stepWatch(now mono.Time, busy bool, fx *Effects) {
	w := c.Watch
	if w == nil {
		return
	}
	s := &c.server
	mustAsk, next := w.Step(now, idlewatch.Client{
		IsOffline: s.state == offline, IsSettled: c.isSettled(), IsBusy: busy, Unanswered: s.unanswered,
		MayHaveGap: s.lostSubscription && !s.resyncs && !s.flow.windowed, RoundTrip: s.flow.rtt,
	})
	if mustAsk {
		c.grant(now, fx) // a server that waits for credit is silent too
		c.sendHeartbeat(now, fx)
	}
	c.wake(next)
}

// isSettled reports whether the client waits neither for a subscription nor for an inbox.
func (c *Client) isSettled() bool {
	isSubscribing := func(w *subscription) bool { return w.state == preparing || w.state == ready }
	if c.server.state != open || c.server.pendingSub != nil {
		return false
	}
	return len(c.ending) == 0 && !slices.ContainsFunc(c.subs, isSubscribing)
}
