package box

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// Failure codes with which a receiver reports that its box is unusable.
const (
	// CodeInDoubt means that the handler may have run. The sender keeps retrying with the same
	// receiver.
	CodeInDoubt = engine.CodeTimeout
	// CodeNoStorage means that the handler was not called for this attempt.
	CodeNoStorage = 507
)

// maxDoubts limits how many peers are recorded as possibly having handled a letter.
const maxDoubts = 8

// A Verdict is what an attempt without a final response reveals about the receiver.
type Verdict uint8

// Verdicts.
const (
	InDoubt       Verdict = iota // The receiver may have handled the letter.
	NotBegun                     // This attempt had no effect, but an earlier one may have.
	HandlerFailed                // The handler ran and failed, so the receiver has no receipt.
)

// Refusal returns the failure in err if it rejects a letter permanently. It returns nil for any other
// error, after which the letter is retried. A receiver that lacks the serve permission cannot reject a
// letter.
func Refusal(err error) *engine.Failure {
	var f *engine.Failure
	if errors.As(err, &f) && f.Code >= 400 && f.Code < 500 && f.Code != engine.CodeTimeout && !f.Is(engine.ErrNoInstance) {
		return f
	}
	return nil
}

// verdictOf classifies the error of a call that is not a permanent rejection.
func verdictOf(err error) Verdict {
	var f *engine.Failure
	switch {
	case errors.Is(err, engine.ErrInDoubt):
		return InDoubt
	case errors.Is(err, engine.ErrBusy), errors.Is(err, engine.ErrNoInstance):
		return NotBegun
	case !errors.As(err, &f), f.Code == CodeInDoubt, f.Is(naming.ErrServiceEnded):
		return InDoubt
	case f.Code == CodeNoStorage:
		return NotBegun
	}
	return HandlerFailed
}

// HandlerError returns the error to send for a handler's error. If the sender would mistake it for a
// status of the box itself, it is converted to a plain failure.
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

// Judge records the verdict of the current attempt.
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

// without returns a copy of ids with the elements of some removed.
func without(ids []zre.ID, some ...zre.ID) []zre.ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id zre.ID) bool { return slices.Contains(some, id) })
}

func (o *Outbox) instancesOf(service string) []zre.ID {
	if in := o.services[service]; in != nil {
		return in.ids
	}
	return nil
}

// bound returns the only peer that may receive a letter, or zero if any instance may. A letter sticks
// to a peer that may have handled it, as long as that peer is connected and authorized.
func (o *Outbox) bound(l *Letter) zre.ID {
	if !l.To.IsZero() {
		return l.To
	}
	for _, id := range slices.Backward(l.Doubts) {
		isConnected := o.present[id] || slices.Contains(o.instancesOf(l.Service), id)
		if isConnected && o.admits(l, id) {
			return id
		}
	}
	return zre.ID{}
}

// hasUntriedInstance reports whether the head of a chain can go to an instance that has not been
// tried since the last backoff.
func (o *Outbox) hasUntriedInstance(c *Chain) bool {
	here := o.receivers(&c.Letter)
	if peer := o.bound(&c.Letter); !peer.IsZero() {
		return !slices.Contains(c.failed, peer)
	}
	return len(without(here, c.failed...)) > 0 && len(c.failed) <= len(here)
}

// dispatch chooses the receiver for an idle chain, and reports whether its head is sent now. If not, it
// leaves the chain waiting for a receiver, a deadline or capacity.
func (o *Outbox) dispatch(now mono.Time, c *Chain) bool {
	l := &c.Letter
	here := o.receivers(l)
	peer := o.bound(l)
	isBoundPeerOffline := !peer.IsZero() && !slices.Contains(here, peer)
	if len(here) == 0 || isBoundPeerOffline {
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
			peer = here[0] // The other instances are not authorized, so wait for capacity at this one.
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

// pick returns the best instance for the head of a chain, or zero if all are at capacity. It breaks
// ties at random.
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

// cost rates an instance for the head of a chain. Lower is better.
func (o *Outbox) cost(c *Chain, id zre.ID) int {
	inFlight := o.busy[route{id, c.Letter.Service}]
	switch {
	case c.Letter.Size > largeThreshold && !o.hasRoom(route{peer: id}):
		return 3*Parallel + inFlight
	case slices.Contains(c.failed, id):
		return 2*Parallel + inFlight
	case c.Letter.Member != "" && o.nameOf(id) == c.Letter.Member:
		return -2
	case o.stopping[id]:
		return Parallel + inFlight
	case id == c.Letter.Prefer:
		return -1
	}
	return inFlight
}
