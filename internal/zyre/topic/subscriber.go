package topic

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// A localFilter is a filter that at least one local subscription has.
type localFilter struct {
	text   string
	serial uint64 // that of its first use
	uses   []*use // in no order; empty once it has been removed
}

// A use is one call of Subscribe.
type use struct {
	subscription Subscriber
	serial       uint64       // counts the calls of Subscribe, from 1
	filter       *localFilter // nil once the call has been undone
	index        int          // in filter.uses
	earlier      *use         // the previous one with the same subscription and filter, or nil
}

// Subscribe adds a valid filter to a local subscription. The error matches node.ErrTooLarge.
func (e *Engine) Subscribe(filter string, s Subscriber) error {
	if e.useCount >= MaxSubscriptions {
		const format = "zyre: the node has reached its limit of %d subscriptions: close some, or combine them with wildcards"
		return errtext.New(fmt.Sprintf(format, MaxSubscriptions), node.ErrTooLarge)
	}
	if e.filters == nil {
		e.filters = map[string]*localFilter{}
		e.uses = map[Subscriber]map[string]*use{}
	}
	if e.uses[s] == nil {
		e.uses[s] = map[string]*use{}
	}
	e.serial++
	e.useCount++
	f, isKnown := e.filters[filter]
	if !isKnown {
		f = &localFilter{text: filter, serial: e.serial}
		e.filters[filter] = f
		e.local.Add(filter, f)
	}
	u := &use{subscription: s, serial: e.serial, filter: f, index: len(f.uses), earlier: e.uses[s][filter]}
	f.uses = append(f.uses, u)
	e.uses[s][filter] = u
	e.routes.clear()
	e.incoming.clear()
	for _, p := range e.peers {
		if p.hasPreview && !p.isWatcher && !isKnown {
			e.sendPreview(p, anyRest)
			p.hasPreview = false
		}
		c := change{kind: p.additionKind(), filter: f, serial: e.serial}
		if isKnown {
			c.repeat = u
		}
		isNews := p.wantsNumbers || !isKnown
		if p.isWatcher && isNews {
			p.changes.add(c)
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

// Unsubscribe undoes the last successful call of Subscribe with these arguments, if there is one.
func (e *Engine) Unsubscribe(filter string, s Subscriber) {
	u := e.uses[s][filter]
	switch {
	case u == nil:
		return
	case u.earlier != nil:
		e.uses[s][filter] = u.earlier
	case len(e.uses[s]) > 1:
		delete(e.uses[s], filter)
	default:
		delete(e.uses, s)
	}
	e.removeUse(u)
}

// UnsubscribeAll undoes all calls of Subscribe for a subscription.
func (e *Engine) UnsubscribeAll(s Subscriber) {
	var all []*use
	for _, u := range e.uses[s] { // in any order
		for ; u != nil; u = u.earlier {
			all = append(all, u)
		}
	}
	delete(e.uses, s)
	for _, u := range oldestFirst(all) {
		e.removeUse(u)
	}
}

func (e *Engine) removeUse(u *use) {
	f := u.filter
	last := len(f.uses) - 1
	f.uses[u.index] = f.uses[last]
	f.uses[u.index].index = u.index
	f.uses[last] = nil
	f.uses = shrink(f.uses[:last])
	*u = use{} // A queued change must not keep the subscription alive.
	e.useCount--
	e.routes.clear()
	e.incoming.clear()
	if len(f.uses) > 0 {
		return
	}
	delete(e.filters, f.text)
	e.local.Remove(f.text, f)
	for _, p := range e.peers {
		if p.isWatcher && p.changes.hasAnnounced(f) {
			p.changes.add(change{kind: lineRemove, filter: f})
			e.markUnsent(p)
		}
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
	filters := make([]*localFilter, 0, len(e.filters))
	for _, f := range e.filters { // in any order
		filters = append(filters, f)
	}
	order.Sort(filters, func(a, b *localFilter) int { return cmp.Compare(a.serial, b.serial) })
	for _, f := range filters {
		p.changes.add(change{kind: p.additionKind(), filter: f, serial: e.serial})
	}
	p.changes.add(change{kind: lineEnd})
	e.markUnsent(p)
}

// peeked answers the first Peek of a session, unless the filters are too long for one message. Instead of sending each
// change, which would wake a leaf, Subscribe replaces the preview with "#" at the first new filter.
func (e *Engine) peeked(p *peer) {
	if p.hasPeeked {
		return
	}
	p.hasPeeked = true
	var filters []string
	for filter := range e.filters { // in any order
		filters = append(filters, filter)
	}
	slices.Sort(filters)
	if text := strings.Join(filters, "\t"); len(text) < filtersSize {
		e.sendPreview(p, text)
		p.hasPreview = true
	}
}

func (e *Engine) sendPreview(p *peer, text string) {
	p.changes.add(change{kind: linePreview, filter: &localFilter{text: text}})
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
