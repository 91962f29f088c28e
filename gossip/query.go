package gossip

import (
	"cmp"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// Tuple is a snapshot of one tuple.
type Tuple struct {
	Key   string
	Value string // for a dead tuple, the last value
	State State
	From  Source
}

// State is the state of a tuple.
type State uint8

// The states of a tuple.
const (
	Shown   State = iota // sent to others
	Hidden               // its leaf has gone
	Doubted              // its node could not be reached
	Dead                 // its node has left
)

// String returns "shown", "hidden", "doubted" or "dead".
func (s State) String() string { return [...]string{"shown", "hidden", "doubted", "dead"}[s&3] }

// Source identifies the origin of a tuple.
type Source uint8

// The sources of a tuple.
const (
	FromNobody Source = iota // the source has gone
	FromOwn                  // this node
	FromLeaf                 // a connected leaf
	FromHub                  // a hub, connected or not
	FromPeer                 // this node publishes the tuple of a peer
)

// String returns "nobody", "own", "leaf", "hub" or "peer".
func (s Source) String() string {
	return [...]string{"nobody", "own", "leaf", "hub", "peer"}[min(s, FromPeer)]
}

// Tuples returns all tuples: first that of this node, then the others, sorted by key.
func (e *Engine) Tuples() []Tuple {
	var all []Tuple
	if e.own != "" {
		all = append(all, Tuple{Key: e.cfg.ID.String(), Value: e.own, From: FromOwn})
	}
	own := len(all)
	for _, t := range e.table.sorted {
		all = append(all, Tuple{Key: t.key, Value: t.value, State: t.state(), From: t.source()})
		if t.isObserved() {
			m := t.observedMsg()
			all = append(all, Tuple{Key: m.Key, Value: m.Value, State: t.state(), From: t.source()})
		}
	}
	order.Sort(all[own:], func(a, b Tuple) int { return cmp.Compare(a.Key, b.Key) })
	return all
}

func (t *tuple) state() State {
	switch {
	case t.dead:
		return Dead
	case t.visible:
		return Shown
	case t.unreachable:
		return Doubted
	}
	return Hidden
}

func (t *tuple) source() Source {
	switch {
	case t.publishedByUs:
		return FromPeer
	case t.conn != nil && t.conn.hub == nil:
		return FromLeaf
	case t.hub != nil:
		return FromHub
	}
	return FromNobody
}

// Stats returns the counters and the current state.
func (e *Engine) Stats() Stats {
	s := e.stats
	for _, h := range e.hubs {
		if h.conn != nil {
			s.Hubs++
		}
	}
	s.Leaves = len(e.subscribers) - s.Hubs
	for _, t := range e.table.sorted {
		switch t.state() {
		case Shown:
			s.Tuples++
		case Dead:
			s.Dead++
		default:
			s.Hidden++
		}
	}
	return s
}

// KnownHub is the state of one of Config.Hubs.
type KnownHub struct {
	Connected bool
	Own       bool      // it is this node itself, and is not dialed
	Failed    string    // why there is no connection; "" without a failure since the last one
	FailedAt  mono.Time // time of that failure
}

// Hubs returns the state of each of Config.Hubs.
func (e *Engine) Hubs() []KnownHub {
	list := make([]KnownHub, len(e.hubs))
	for i, h := range e.hubs {
		list[i].Connected = h.conn != nil
		if !list[i].Connected {
			list[i].Own = h.lastErr == ownHub
			list[i].Failed = h.lastErr
			list[i].FailedAt = h.lastErrAt
		}
	}
	return list
}
