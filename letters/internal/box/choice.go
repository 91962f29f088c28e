package box

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// Codes by which a receiver says that its box can't be used.
const (
	// CodeInDoubt says that the handler may have run. Senders stay with this receiver.
	CodeInDoubt = engine.CodeTimeout
	// CodeNoStorage says that the handler was not called this time.
	CodeNoStorage = 507
)

// maxDoubts bounds the peers of which a letter remembers that they may have handled it.
const maxDoubts = 8

// serviceEnded is the text of the failure that a service sends while its handler still runs.
const serviceEnded = "the service has ended"

// A Verdict says what a try without a final answer has shown about its receiver.
type Verdict uint8

// Verdicts.
const (
	InDoubt       Verdict = iota // The receiver may have handled the letter.
	NotBegun                     // This try had no effect, but an earlier one may have had.
	HandlerFailed                // The handler was called, so there is no receipt, and it failed.
)

// Refusal returns the answer by which a receiver refuses a letter for good. It returns nil
// for any other error, after which the letter is sent again. An inbox that may not serve does not
// decide about a letter.
func Refusal(err error) *engine.Failure {
	var f *engine.Failure
	if errors.As(err, &f) && f.Code >= 400 && f.Code < 500 && f.Code != engine.CodeTimeout && !f.Is(engine.ErrNoInstance) {
		return f
	}
	return nil
}

// verdictOf interprets the error of a call that is no refusal.
func verdictOf(err error) Verdict {
	var f *engine.Failure
	switch {
	case errors.Is(err, engine.ErrInDoubt):
		return InDoubt
	case errors.Is(err, engine.ErrBusy), errors.Is(err, engine.ErrNoInstance):
		return NotBegun
	case !errors.As(err, &f), f.Code == CodeInDoubt, f.Text == serviceEnded:
		return InDoubt
	case f.Code == CodeNoStorage:
		return NotBegun
	}
	return HandlerFailed
}

// HandlerError returns what a sender is told about the error of a handler. An error that the
// sender would take for a signal of the box becomes a plain failure.
func HandlerError(err error) error {
	f, isFailure := errors.AsType[*engine.Failure](err)
	if !isFailure {
		f = &engine.Failure{Code: engine.CodeFailed, Text: err.Error()}
	}
	if verdictOf(f) == HandlerFailed {
		return err
	}
	return &engine.Failure{Code: engine.CodeFailed, Text: "the handler has failed: " + err.Error()}
}

// Judge records what the try of the letter under way has shown.
func (c *Chain) Judge(v Verdict) {
	c.failed = append(c.failed, c.Peer)
	switch v {
	case InDoubt:
		c.Letter.doubt(c.Peer)
	case HandlerFailed:
		c.Letter.Doubts = without(c.Letter.Doubts, c.Peer)
	}
}

func (l *Letter) doubt(peer zre.ID) {
	all := append(without(l.Doubts, peer), peer)
	l.Doubts = all[max(0, len(all)-maxDoubts):]
}

// without returns a copy of ids that lacks some.
func without(ids []zre.ID, some ...zre.ID) []zre.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id zre.ID) bool { return slices.Contains(some, id) })
}

func (o *Outbox) instancesOf(service string) []zre.ID {
	if in := o.services[service]; in != nil {
		return in.ids
	}
	return nil
}

// bound returns the only peer that may get a letter, or zero if any instance may. A peer that
// may have handled the letter keeps it for as long as it is connected and may get it.
func (o *Outbox) bound(l *Letter) zre.ID {
	if !l.To.IsZero() {
		return l.To
	}
	for _, id := range slices.Backward(l.Doubts) {
		isHere := o.present[id] || slices.Contains(o.instancesOf(l.Service), id)
		if isHere && o.admits(l, id) {
			return id
		}
	}
	return zre.ID{}
}

// mayMoveOn reports whether an instance that has not been tried since the last pause may get
// the head of a chain.
func (o *Outbox) mayMoveOn(c *Chain) bool {
	here := o.receivers(&c.Letter)
	if peer := o.bound(&c.Letter); !peer.IsZero() {
		return !slices.Contains(c.failed, peer)
	}
	return len(without(here, c.failed...)) > 0 && len(c.failed) <= len(here)
}

// dispatch chooses the receiver for an idle chain, and reports whether its head leaves now.
// Otherwise, it lets the chain wait for what it lacks.
func (o *Outbox) dispatch(now mono.Time, c *Chain) bool {
	l := &c.Letter
	here := o.receivers(l)
	peer := o.bound(l)
	if len(here) == 0 || !peer.IsZero() && !slices.Contains(here, peer) {
		o.idle(c, peer)
		return false
	}
	if peer.IsZero() {
		if met := o.services[l.Service].since.Add(o.grace); len(l.Doubts) > 0 && now < met {
			o.enqueue(c, met)
			return false
		}
		peer = o.pick(c, here)
		if peer.IsZero() && len(here) < len(o.instancesOf(l.Service)) {
			peer = here[0] // Room at the other instances is of no use, so it waits for this one.
		}
	}
	taken := routes(l, peer)
	for _, r := range taken {
		if !o.hasRoom(r) {
			o.park(c, r)
			return false
		}
	}
	for _, r := range taken {
		o.busy[r] += r.load(l)
	}
	c.phase = sending
	c.Peer = peer
	return true
}

// pick returns the best of the instances for the head of a chain, or zero if all are full.
// Among equally good ones it chooses at random.
func (o *Outbox) pick(c *Chain, here []zre.ID) zre.ID {
	var best zre.ID
	least := 0
	first := o.rng.IntN(len(here))
	for i := range here {
		id := here[(first+i)%len(here)]
		if !o.hasRoom(route{id, c.Letter.Service}) {
			continue
		}
		if cost := o.cost(c, id); best.IsZero() || cost < least {
			best = id
			least = cost
		}
	}
	return best
}

// cost rates an instance for the head of a chain. Less is better.
func (o *Outbox) cost(c *Chain, id zre.ID) int {
	underWay := o.busy[route{id, c.Letter.Service}]
	switch {
	case c.Letter.Size > large && !o.hasRoom(route{peer: id}):
		return 2*Parallel + underWay
	case slices.Contains(c.failed, id):
		return Parallel + underWay
	case c.Letter.Member != "" && o.nameOf(id) == c.Letter.Member:
		return -2
	case id == c.Letter.Prefer:
		return -1
	}
	return underWay
}
