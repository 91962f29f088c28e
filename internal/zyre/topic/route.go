package topic

import (
	"cmp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxRouteBytes limits the cache of routes. When it is full, it starts again empty.
	maxRouteBytes = 1 << 20
	// routeOverhead and receiverSize estimate the memory of a route, and of each of its receivers.
	routeOverhead = 128
	receiverSize  = 8
)

// A Route lists the receivers of one topic. It is valid until the next input of the engine.
type Route struct {
	Topic string
	Local []Subscriber
	// Nodes counts the nodes that are known to have a matching subscription, including this one.
	Nodes int

	// Retained is set if Receive delivers retained values.
	Retained bool

	serials []uint64 // for each of Local, the serial number of its oldest matching filter
	peers   []*peer  // those with a matching filter, and the awaited ones that may have one
}

// routeCache makes the cost of a message independent of the number of subscriptions.
type routeCache struct {
	byTopic map[string]*Route
	last    *Route // avoids hashing for consecutive messages on one topic
	bytes   int
}

func (c *routeCache) clear() { *c = routeCache{} }

func (c *routeCache) add(r *Route) {
	size := routeOverhead + len(r.Topic) + receiverSize*(3*len(r.Local)+len(r.peers))
	if c.byTopic == nil || c.bytes+size > maxRouteBytes {
		*c = routeCache{byTopic: map[string]*Route{}}
	}
	c.byTopic[r.Topic] = r
	c.bytes += size
}

// Route returns the receivers of a topic that this node publishes to. The error matches ErrInvalid.
func (e *Engine) Route(topic string) (route *Route, err error) {
	if last := e.routes.last; last != nil && last.Topic == topic {
		return last, nil
	}
	if !e.isPublisher {
		e.becomePublisher()
	}
	if route = e.routes.byTopic[topic]; route == nil {
		route, err = e.search(topic)
	}
	e.routes.last = route
	return route, err
}

// localRoute validates a topic, and returns a route to this node's own subscriptions.
func (e *Engine) localRoute(topic string) (*Route, error) {
	if err := CheckTopic(topic); err != nil {
		return nil, err
	}
	r := &Route{Topic: strings.Clone(topic)}
	var uses []*use
	for _, f := range matching[*localFilter](&e.local, topic) {
		uses = append(uses, f.uses...)
	}
	for _, u := range oldestUses(uses) {
		r.Local = append(r.Local, u.subscription)
		r.serials = append(r.serials, u.serial)
	}
	return r, nil
}

// Select returns the part of an outgoing route that leads to the selected nodes. self is this node.
func (r *Route) Select(isSelected func(zre.ID) bool, self zre.ID) *Route {
	part := &Route{Topic: r.Topic}
	if isSelected(self) {
		part.Local = r.Local
	}
	part.peers = slices.DeleteFunc(slices.Clone(r.peers), func(p *peer) bool { return !isSelected(p.id) })
	return part
}

// within returns the part of an incoming route that a label other than Pub addresses.
func (r *Route) within(l label) *Route {
	part := &Route{Topic: r.Topic, Retained: l.class == classValue}
	for i, serial := range r.serials {
		if l.after < serial && serial <= l.upTo {
			part.Local = append(part.Local, r.Local[i])
		}
	}
	return part
}

// search validates a topic, and adds its route to the cache.
func (e *Engine) search(topic string) (*Route, error) {
	r, err := e.localRoute(topic)
	if err != nil {
		return nil, err
	}
	e.searchCounter++
	addOnce := func(peers []*peer) {
		for _, p := range peers {
			if p.lastSearch != e.searchCounter {
				p.lastSearch = e.searchCounter
				r.peers = append(r.peers, p)
			}
		}
	}
	addOnce(matching[*peer](&e.remote, topic))
	r.Nodes = len(r.peers) + min(len(r.Local), 1)
	addOnce(slices.DeleteFunc(slices.Clone(e.awaited), func(p *peer) bool { return p.preview != nil && !p.preview(topic) }))
	e.routes.add(r)
	return r, nil
}

// matching returns the values that match a topic, from a tree whose values all have the type V.
func matching[V any](t *Tree, topic string) []V {
	found := t.Match(nil, topic)
	values := make([]V, len(found))
	for i, v := range found {
		values[i] = v.(V)
	}
	return values
}

// oldestUses keeps the oldest filter of each subscription that has several matching ones.
func oldestUses(all []*use) []*use {
	if len(all) < 2 {
		return all
	}
	seen := make(map[Subscriber]bool, len(all))
	return slices.DeleteFunc(oldestFirst(all), func(u *use) bool {
		isRepeated := seen[u.subscription]
		seen[u.subscription] = true
		return isRepeated
	})
}

func oldestFirst(all []*use) []*use {
	slices.SortFunc(all, func(a, b *use) int { return cmp.Compare(a.serial, b.serial) })
	return all
}
