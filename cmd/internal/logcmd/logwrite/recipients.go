package logwrite

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxFruitless is after how many connections without a confirmation a further one is no longer progress.
	maxFruitless = 5
	// maxDeparted limits the collectors whose fruitless connections are remembered.
	maxDeparted = 64
)

// A recipient is a connected collector.
type recipient struct {
	hooks.LogCollector

	name      string
	due       uint64    // the last line when it was last seen
	movedAt   time.Time // its latest progress
	isLeftOut bool      // it has timed out, and has not recovered
	fruitless int       // its connections that have closed with lines due, since it last confirmed more

	idle         time.Duration // without progress, since the input was last open
	isResponsive bool          // its node answers
}

func (r *recipient) isStoring() bool { return !r.IsTail && !r.IsFailing }

// timeoutError describes a recipient that has timed out.
func (r *recipient) timeoutError() error {
	switch {
	case r.IsFailing:
		return fmt.Errorf("%s has not stored the lines: check its disk space and database", r.name)
	case r.SendsAcks && r.isResponsive && r.Arrived >= r.due:
		const form = "%s has accepted no records for %v, but may still store the lines: check whether its database is locked"
		return fmt.Errorf(form, r.name, r.idle.Round(time.Second))
	}
	return stalledError(r.name, r.idle)
}

// recipients contains the collectors of a delivery. The zero value is empty.
type recipients struct {
	connected map[zyre.ID]*recipient
	departed  map[zyre.ID]*recipient // see noteDeparture
}

// allSendAcks reports whether the reporter signals all progress.
func (all *recipients) allSendAcks() bool {
	for _, r := range all.connected {
		if !r.SendsAcks {
			return false
		}
	}
	return true
}

// observe updates the recipients and the situation.
func (d *delivery) observe(input inputState) hooks.LogProgress {
	last, isFull := d.buffer.state()
	p := hooks.Of(d.reporter).Progress()
	if d.awaitsStore {
		p.Collectors = slices.DeleteFunc(p.Collectors, func(c hooks.LogCollector) bool { return c.IsTail })
		p.Tails = hooks.LogReach{}
	}
	switch {
	case isFull:
		input = max(input, inputFull)
	case !p.Stores.HasConnected && !p.Tails.HasConnected:
		input = max(input, inputUnserved)
	}
	if input == inputOpen || d.latest.input == inputOpen {
		d.blockedAt = time.Now()
	}
	if last != d.latest.last || d.latest.input < inputFull {
		d.readAt = time.Now()
	}
	d.latest = situation{
		input: input, unread: time.Since(d.readAt), wait: d.wait, connectTime: lookup.ConnectTime(d.node),
		last: last, stored: p.Stores.Confirmed, displayed: p.Tails.Confirmed,
	}
	d.track(p.Collectors)
	return p
}

// track updates the recipients, and lists those that have not timed out in the situation.
func (d *delivery) track(collectors []hooks.LogCollector) {
	if d.connected == nil {
		d.recipients = recipients{connected: map[zyre.ID]*recipient{}, departed: map[zyre.ID]*recipient{}}
	}
	d.latest.recipients = nil
	for id, r := range d.connected {
		if slices.ContainsFunc(collectors, func(c hooks.LogCollector) bool { return c.Peer == id && c.IsConnected }) {
			continue
		}
		delete(d.connected, id)
		if !r.IsTail && r.Confirmed < r.due {
			d.noteDeparture(r)
		}
	}
	for _, c := range collectors {
		if !c.IsConnected {
			continue
		}
		r := d.recipientOf(c.Peer)
		c.Confirmed = max(c.Confirmed, r.Confirmed)
		if c.Confirmed > r.Confirmed {
			r.fruitless = 0
		}
		if c.IsFailing && !r.IsFailing {
			d.warnf("%s cannot store records at the moment", r.name)
		}
		// The node's own records keep arriving after the last line, which is not progress.
		isArriving := r.Arrived < d.latest.last && (c.Arrived != r.Arrived || c.Steps != r.Steps)
		if (isArriving && r.fruitless < maxFruitless) || c.Confirmed != r.Confirmed {
			r.movedAt = time.Now()
			d.pause = 0
		}
		// A tail that is still behind would block the input again, as when somebody turns a page in less.
		hasRecovered := c.Confirmed != r.Confirmed && (!c.IsTail || c.Arrived >= d.delivered)
		r.isLeftOut = r.isLeftOut && !hasRecovered
		r.LogCollector = c
		r.due = d.latest.last
		r.idle = min(time.Since(d.blockedAt), time.Since(r.movedAt))
		peer, isHere := d.node.Peer(r.Peer)
		r.isResponsive = isHere && peer.State == zyre.Ready
		if !r.isLeftOut {
			d.latest.recipients = append(d.latest.recipients, r)
		}
	}
}

// noteDeparture handles a recipient that has disconnected with lines due.
func (d *delivery) noteDeparture(r *recipient) {
	if r.fruitless == 0 {
		d.warnf("%s disconnected before it confirmed all lines", r.name)
	}
	r.fruitless++
	if len(d.departed) == maxDeparted {
		clear(d.departed)
	}
	d.departed[r.Peer] = r
}

// recipientOf returns the recipient for a connected collector.
func (d *delivery) recipientOf(id zyre.ID) *recipient {
	if r := d.connected[id]; r != nil {
		return r
	}
	peer, _ := d.node.Peer(id)
	r := cmp.Or(d.departed[id], &recipient{name: "collector " + console.NameWithID(peer.Name, id)})
	delete(d.departed, id)
	if r.fruitless < maxFruitless {
		r.movedAt = time.Now()
		r.isLeftOut = false
	}
	d.connected[id] = r
	return r
}

func stalledError(who string, idle time.Duration) error {
	return fmt.Errorf("%s has accepted no records for %v: check that it is running and that no firewall blocks its port",
		who, idle.Round(time.Second))
}
