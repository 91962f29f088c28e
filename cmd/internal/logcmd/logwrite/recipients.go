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
	// idleTimeout is how long a known collector may accept no records.
	idleTimeout = 10 * time.Second
	// busyTimeout replaces it while the collector's node responds. A collector with a slow database or
	// terminal reads in bursts, and TCP reveals its progress only in large steps.
	busyTimeout = time.Minute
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
	isLeftOut bool      // it has timed out, and has confirmed nothing since
	fruitless int       // its connections that have closed with lines due, since it last confirmed more
}

// track updates the recipients.
func (d *delivery) track(collectors []hooks.LogCollector) {
	for id, r := range d.recipients {
		if slices.ContainsFunc(collectors, func(c hooks.LogCollector) bool { return c.Peer == id && c.IsConnected }) {
			continue
		}
		delete(d.recipients, id)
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
		isArriving := r.Arrived < d.last && (c.Arrived != r.Arrived || c.Steps != r.Steps)
		if (isArriving && r.fruitless < maxFruitless) || c.Confirmed != r.Confirmed {
			r.movedAt = time.Now()
			d.pause = 0
		}
		r.isLeftOut = r.isLeftOut && c.Confirmed == r.Confirmed
		r.LogCollector = c
		r.due = d.last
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
	if r := d.recipients[id]; r != nil {
		return r
	}
	peer, _ := d.node.Peer(id)
	r := cmp.Or(d.departed[id], &recipient{name: "collector " + console.NameWithID(peer.Name, id)})
	delete(d.departed, id)
	if r.fruitless < maxFruitless {
		r.movedAt = time.Now()
		r.isLeftOut = false
	}
	d.recipients[id] = r
	return r
}

// awaited returns the recipients that have not timed out. It returns an error if the last one times out, unless all
// lines are confirmed.
func (d *delivery) awaited(confirmed uint64) (list []*recipient, err error) {
	var timeouts []error
	for _, r := range d.recipients {
		if r.isLeftOut {
			continue
		}
		if err := d.checkIdle(r); err != nil {
			r.isLeftOut = true
			timeouts = append(timeouts, err)
		} else {
			list = append(list, r)
			d.seenAt = time.Now()
		}
	}
	if len(list) == 0 && len(timeouts) > 0 && confirmed < d.last {
		return nil, timeouts[0]
	}
	for _, err := range timeouts {
		d.warnf("%v; it may miss lines", err)
	}
	return list, nil
}

// checkIdle returns an error if r has timed out.
func (d *delivery) checkIdle(r *recipient) error {
	idle := min(time.Since(d.blockedAt), time.Since(r.movedAt))
	switch {
	case r.Confirmed >= d.last || idle <= d.timeoutOf(r):
		return nil
	case r.IsFailing:
		return fmt.Errorf("%s has not stored the lines: check its disk space and database", r.name)
	}
	return stalledError(r.name, idle)
}

// timeoutOf returns how long r may make no progress.
func (d *delivery) timeoutOf(r *recipient) time.Duration {
	isStored := d.stored >= d.last
	// Further waiting would not get more lines to r, and its answer is not worth a long wait.
	awaitsOnlyCommit := r.Arrived >= d.last && (d.isStopping || d.hasEnded && isStored)
	timeout := idleTimeout + lookup.ConnectTime(d.node)
	switch peer, isHere := d.node.Peer(r.Peer); {
	case r.IsFailing && (awaitsOnlyCommit || d.isStopping):
		return 0
	case awaitsOnlyCommit, r.IsFailing && isStored:
		return timeout
	case isHere && peer.State == zyre.Ready:
		timeout = busyTimeout
	}
	if d.isStopping {
		return timeout
	}
	return max(d.wait, timeout)
}

func stalledError(who string, idle time.Duration) error {
	return fmt.Errorf("%s has accepted no records for %v: check that it is running and that no firewall blocks its port",
		who, idle.Round(time.Second))
}
