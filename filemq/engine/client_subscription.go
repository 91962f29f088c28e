package engine

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// subState is the state of a subscription.
type subState uint8

const (
	idle      subState = iota
	preparing          // waits for the files of the inbox
	ready              // waits for the answers to earlier subscriptions
	asked              // ICANHAZ was sent
)

// subscription is a subscription of a client.
type subscription struct {
	sub   int
	path  string
	state subState

	serial   uint64   // serial of the Prepare
	message  wire.Msg // the ICANHAZ to send
	unlisted Prepared // the files that do not fit into message
	partials []Held   // the incomplete files in message, sorted by name
	plain    bool     // the server has to send large files itself

	preservesModes bool // Prepared.Modes

	repairAt mono.Time // when to subscribe again
	backoff  time.Duration
	failed   mono.Time // time of the last failure
}

// prepare requests the inbox's file list, which the subscription reports to the server.
func (c *Client) prepare(w *subscription, fx *Effects) {
	c.serial++
	w.state = preparing
	w.serial = c.serial
	fx.Prepares = append(fx.Prepares, Prepare{Sub: w.sub, Serial: w.serial})
}

// prepared subscribes with the files of the inbox.
func (c *Client) prepared(now mono.Time, in *Prepared, fx *Effects) {
	i := slices.IndexFunc(c.subs, func(w *subscription) bool { return w.sub == in.Sub })
	if i < 0 || c.subs[i].state != preparing || c.subs[i].serial != in.Serial {
		return
	}
	w := c.subs[i]
	if in.Err != nil {
		// Without the list of files, the server would send everything again.
		fx.Events = append(fx.Events, Event{Kind: Failed, Link: c.server.link, Path: w.path, Err: in.Err})
		w.state = idle
		c.repair(now, w)
		return
	}
	w.state = ready
	w.partials = slices.Clone(in.Begun)
	order.Sort(w.partials, func(a, b Held) int { return cmp.Compare(a.Entry.Path, b.Entry.Path) })
	w.unlisted = *in
	w.unlisted.Begun = w.partials
	w.message = c.subscribeMsg(w, &w.unlisted)
	w.unlisted.Files = slices.Clone(w.unlisted.Files) // the input is the caller's
	c.sendSubscribe(now, fx)
}

// subscribeMsg returns the ICANHAZ of a subscription, and removes the files that it lists from in.
func (c *Client) subscribeMsg(w *subscription, in *Prepared) wire.Msg {
	m := wire.Msg{Kind: wire.ICANHAZ, Path: w.path}
	m.Options.Add(optionResync, "1")
	m.Options.Add(optionCredit, strconv.Itoa(c.cfg.Limits.Window))
	if c.cfg.Name != "" {
		m.Options.Add(optionName, c.cfg.Name)
	}
	if c.cfg.Zstd {
		m.Options.Add(optionZstd, "1")
	}
	if c.Options.Reports {
		m.Options.Add(optionResults, "1")
	}
	if c.Options.Archive {
		m.Options.Add(optionArchive, "1")
	}
	if c.Options.OnChanging != nil {
		m.Options.Add(optionChanging, "1")
	}
	w.moveList(&m, in, min(c.cfg.Limits.CacheBytes, maxListBytes))
	switch {
	case w.plain || !in.Pieces:
	case in.Early:
		m.Options.Add(optionPieces, piecesEarly)
	default:
		m.Options.Add(optionPieces, "1")
	}
	if in.Delta {
		m.Options.Add(optionDelta, "1")
	}
	m.Options.Add(optionModes, modesWithGroups)
	w.preservesModes = in.Modes
	if !in.Modes {
		m.Options.Add(optionLimits, "1")
	}
	return m
}

// sendSubscribe sends one ICANHAZ at a time, because the replies do not include the path.
func (c *Client) sendSubscribe(now mono.Time, fx *Effects) {
	if c.server.state != open || c.server.pendingSub != nil {
		return
	}
	for _, w := range c.subs {
		if w.state == ready {
			w.state = asked
			c.server.pendingSub = w
			c.server.unlisted = w.unlisted
			c.sendList(now, w.message, fx)
			w.unlisted = Prepared{}
			w.message = wire.Msg{}
			return
		}
	}
}

// subscribed handles the answer. After the first one, it grants credit.
func (c *Client) subscribed(now mono.Time, fx *Effects) {
	w := c.server.pendingSub
	c.server.pendingSub = nil
	if c.server.unlisted.hasFiles() {
		fx.warnTruncated("the server has read only a part of our list, because it is full or does not support longer ones", w.path)
	}
	c.server.unlisted = Prepared{}
	flow := &c.server.flow
	flow.rtt = min(flow.rtt, now.Sub(flow.askedAt))
	fx.Events = append(fx.Events, Event{Kind: Subscribed, Link: c.server.link, Path: w.path})
	c.server.backoff = dialBackoff.First
	if !c.server.granted {
		c.server.granted = true
		c.server.arrived = 0
		c.send(now, wire.Msg{Kind: wire.NOM, Credit: firstCredit}, fx)
	}
	c.sendSubscribe(now, fx)
}

// repair schedules a new ICANHAZ, so that failed files are sent again.
func (c *Client) repair(now mono.Time, w *subscription) {
	if now.Sub(w.failed) > resubscribeReset {
		w.backoff = resubscribeBackoff.First
	}
	w.failed = now
	if w.repairAt == mono.Never {
		w.repairAt = now.Add(w.backoff)
		w.backoff = resubscribeBackoff.Next(w.backoff)
	}
	c.wake(w.repairAt)
}
