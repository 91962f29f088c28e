package topic

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/order"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// use is one filter of a local subscription.
type use struct {
	subscription Subscriber
	serial       uint64 // counts the calls of Subscribe, from 1
}

type localFilter struct {
	use
	filter string
}

// change is one line of a Filters message.
type change struct {
	kind     string // lineAdd, lineNumber, lineRemove or lineEnd
	filter   string
	serial   uint64
	isRepeat bool // another subscription has added the filter
}

func (c change) line() string {
	if c.kind == lineNumber {
		return fmt.Sprintf("%s%d %s\n", c.kind, c.serial, c.filter)
	}
	return c.kind + c.filter + "\n"
}

// findFilter returns the position of the first subscription with a filter.
func (e *Engine) findFilter(filter string) (index int, found bool) {
	return slices.BinarySearchFunc(e.filters, filter, func(f localFilter, filter string) int {
		return strings.Compare(f.filter, filter)
	})
}

// Subscribe adds a valid filter to a local subscription. The error matches node.ErrTooLarge.
func (e *Engine) Subscribe(filter string, s Subscriber) error {
	if len(e.filters) >= MaxSubscriptions {
		const format = "zyre: the node has reached its limit of %d subscriptions: close some, or combine them with wildcards"
		return errtext.New(fmt.Sprintf(format, MaxSubscriptions), node.ErrTooLarge)
	}
	e.serial++
	u := use{s, e.serial}
	i, isKnown := e.findFilter(filter)
	e.filters = order.Insert(e.filters, i, localFilter{u, filter})
	e.local.Add(filter, u)
	e.routes.clear()
	e.incoming.clear()
	for _, p := range e.peers {
		isNews := p.wantsNumbers || !isKnown
		if p.isWatcher && isNews {
			p.changes = append(p.changes, change{p.additionKind(), filter, e.serial, isKnown})
			e.markUnsent(p)
		}
	}
	return nil
}

func (p *peer) additionKind() string {
	if p.wantsNumbers {
		return lineNumber
	}
	return lineAdd
}

// Unsubscribe undoes the last successful call of Subscribe with these arguments.
func (e *Engine) Unsubscribe(filter string, s Subscriber) {
	i, _ := e.findFilter(filter)
	for e.filters[i].subscription != s {
		i++
	}
	u := e.filters[i].use
	e.filters = slices.Delete(e.filters, i, i+1)
	e.local.Remove(filter, u)
	e.routes.clear()
	e.incoming.clear()
	_, isStillUsed := e.findFilter(filter)
	for _, p := range e.peers {
		switch {
		case !p.isWatcher:
		case isStillUsed:
			p.changes = slices.DeleteFunc(p.changes, func(c change) bool { return c.isRepeat && c.serial == u.serial })
		default:
			p.removeFilter(filter)
			e.markUnsent(p)
		}
	}
}

// removeFilter queues the removal of a filter, or cancels its addition if that has not been sent. This
// limits the queue of a peer that does not read to one removal and two additions for each subscription.
func (p *peer) removeFilter(filter string) {
	wasSent := true
	p.changes = slices.DeleteFunc(p.changes, func(c change) bool {
		isAddition := c.filter == filter && c.kind != lineRemove
		if isAddition && !c.isRepeat {
			wasSent = false
		}
		return isAddition
	})
	if wasSent {
		p.changes = append(p.changes, change{kind: lineRemove, filter: filter})
	}
}

// watched answers the first Watch of a session. Answering more would let a peer multiply its traffic.
func (e *Engine) watched(from zre.ID, wantsNumbers bool) {
	p := e.peer(from)
	if p.isWatcher {
		return
	}
	p.isWatcher = true
	p.wantsNumbers = wantsNumbers
	p.firstSerial = e.serial
	for i, f := range e.filters {
		if i == 0 || f.filter != e.filters[i-1].filter {
			p.changes = append(p.changes, change{kind: p.additionKind(), filter: f.filter, serial: e.serial})
		}
	}
	p.changes = append(p.changes, change{kind: lineEnd})
	e.markUnsent(p)
}

// IsGap reports whether a message is a valid Gap. Only the first of a session is, so that a peer cannot
// displace the gaps of others.
func (e *Engine) IsGap(from zre.ID, kind []byte) bool {
	if string(kind) != Gap {
		return false
	}
	i, found := e.findPeer(from)
	if !found || e.peers[i].hasSentGap {
		return false
	}
	e.peers[i].hasSentGap = true
	return true
}

// published delivers the records of a message, up to the first malformed run.
func (e *Engine) published(from zre.ID, kind, body []byte, deliver func(*Route, Run)) error {
	l, err := parseLabel(kind)
	if err != nil {
		return err
	}
	if l.upTo == unknownSerial {
		if i, found := e.findPeer(from); found && e.peers[i].isWatcher {
			l.upTo = e.peers[i].firstSerial // later subscriptions have asked for the values separately
		}
	}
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
		if l.class != classPub {
			route = route.within(l)
		}
		if len(route.Local) > 0 {
			deliver(route, run)
		}
		body = rest
	}
	return nil
}
