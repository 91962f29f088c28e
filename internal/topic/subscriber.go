package topic

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// change is one line of a Filters message.
type change struct {
	kind   string // lineAdd, lineRemove or lineEnd
	filter string
}

// Subscribe adds a valid filter to a local subscription. The error matches node.ErrTooLarge.
func (e *Engine[S]) Subscribe(filter string, s S) error {
	if len(e.filters) >= MaxSubscriptions {
		const format = "zyre: the node has reached its limit of %d subscriptions: close some, or combine them with wildcards"
		return errtext.New(fmt.Sprintf(format, MaxSubscriptions), node.ErrTooLarge)
	}
	i, isKnown := slices.BinarySearch(e.filters, filter)
	e.filters = slices.Insert(e.filters, i, filter)
	e.local.Add(filter, s)
	e.routes.clear()
	e.incoming.clear()
	if !isKnown {
		e.notifyWatchers(change{lineAdd, filter})
	}
	return nil
}

// Unsubscribe undoes one successful call of Subscribe.
func (e *Engine[S]) Unsubscribe(filter string, s S) {
	i, _ := slices.BinarySearch(e.filters, filter)
	e.filters = slices.Delete(e.filters, i, i+1)
	e.local.Remove(filter, s)
	e.routes.clear()
	e.incoming.clear()
	if _, isStillUsed := slices.BinarySearch(e.filters, filter); !isStillUsed {
		e.notifyWatchers(change{lineRemove, filter})
	}
}

func (e *Engine[S]) notifyWatchers(c change) {
	for _, p := range e.peers {
		if p.isWatcher {
			p.addChange(c)
			e.markUnsent(p)
		}
	}
}

// addChange queues c. A removal cancels an addition that has not been sent, which limits the queue
// of a peer that does not read to one removal and one addition for each subscription.
func (p *peer) addChange(c change) {
	if c.kind == lineRemove {
		if i := slices.Index(p.changes, change{lineAdd, c.filter}); i >= 0 {
			p.changes = slices.Delete(p.changes, i, i+1)
			return
		}
	}
	p.changes = append(p.changes, c)
}

// watched answers the first Watch of a session. Answering more would let a peer multiply its traffic.
func (e *Engine[S]) watched(from zre.ID) {
	p := e.peer(from)
	if p.isWatcher {
		return
	}
	p.isWatcher = true
	for i, filter := range e.filters {
		if i == 0 || filter != e.filters[i-1] {
			p.changes = append(p.changes, change{lineAdd, filter})
		}
	}
	p.changes = append(p.changes, change{kind: lineEnd})
	e.markUnsent(p)
}

// published delivers the records of a Pub message, up to the first malformed run.
func (e *Engine[S]) published(body []byte, deliver func(*Route[S], Run)) error {
	for runs := 0; len(body) > 0; runs++ {
		if runs == maxRuns {
			return errTooManyRuns
		}
		topic, run, rest, err := cutRun(body)
		if err != nil {
			return err
		}
		route := e.incoming.byTopic[string(topic)] // does not allocate
		if route == nil {
			// The filters of peers are not searched: a peer could choose both them and the topic.
			if route, err = e.localRoute(string(topic)); err != nil {
				return err
			}
			e.incoming.add(route)
		}
		if len(route.Local) > 0 {
			deliver(route, run)
		}
		body = rest
	}
	return nil
}
