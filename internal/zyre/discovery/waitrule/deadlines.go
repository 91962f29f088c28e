package waitrule

import (
	"cmp"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
)

// deadlines are the times at which a Wait gives up.
type deadlines struct {
	base     time.Time // the end of Time
	overtime time.Time // for all pending nodes
	last     time.Time // the latest that overtime can be

	// The others apply once there is a recipient.
	newcomers     time.Time // until when they extend the wait
	introductions time.Time // for those of the newest peer, which may be a relay; zero if they are not awaited
	handshake     time.Time // for a connection that has not identified itself
	discovered    time.Time // for a node that is known to be running
	hub           time.Time // for a silent hub or seed
	remembered    time.Time // for a silent address from an earlier run
}

// deadlines returns the current deadlines. If d is nil, overtime and introductions do not allow for slow links.
func (w *Wait[N]) deadlines(d *hooks.Discovery) deadlines {
	var rtt, longestRTT time.Duration
	if d != nil {
		rtt = d.RTT
		longestRTT = w.longestRTT(d)
	}
	base := w.began.Add(w.Time)
	usualOvertime := base.Add(peerwait.Overtime(w.Time))
	last := base.Add(maxOvertime)
	unnamed := w.foundAt.Add(maxOvertime)
	offline := unnamed
	if w.mostPeers > 0 { // A listing needs no recipient, so it may have no peers.
		offline = cmp.Or(w.Since, w.foundAt).Add(min(w.Time, maxOvertime))
	}
	if !w.isInitial {
		overtime := base.Add(min(max(peerwait.Overtime(w.Time), leaves.ConnectTime(longestRTT)), maxOvertime))
		return deadlines{
			base: base, overtime: overtime, last: last, newcomers: earlier(usualOvertime, unnamed),
			handshake: unnamed, discovered: unnamed, hub: offline, remembered: offline,
		}
	}
	// The result of Initial is final, and the user cannot raise its Time, so pending nodes get all of maxOvertime.
	// A handshake does not, because anybody can open a connection.
	due := deadlines{
		base: base, overtime: last, last: last, newcomers: unnamed,
		handshake: usualOvertime, discovered: last, hub: last, remembered: offline,
	}
	if w.Since.IsZero() {
		due.introductions = w.changedAt.Add(QuietTime + 2*min(rtt, distantRTT))
	}
	return due
}

// longestRTT returns the round-trip time that the overtime allows for. Until a peer has entered, any link may be
// slow. A wait that is shorter than such a round trip is not extended.
func (w *Wait[N]) longestRTT(d *hooks.Discovery) time.Duration {
	switch {
	case w.Time < distantRTT:
		return 0
	case !d.HasPeers:
		return distantRTT
	}
	return d.RTT
}

// of returns when a wait that has a recipient gives up on p, unless the overtime ends earlier.
func (due *deadlines) of(p *hooks.Pending) time.Time {
	switch {
	case p.Kind == hooks.PendingHandshake:
		return due.handshake
	case p.IsConfigured:
		return due.last
	case p.IsRemembered():
		return due.remembered
	case p.MayBeOffline:
		return due.hub
	}
	return due.discovered
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
