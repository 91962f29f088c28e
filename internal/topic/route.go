package topic

import (
	"slices"
	"strings"
)

const (
	// maxRouteBytes limits the cache of routes. When it is full, it starts again empty.
	maxRouteBytes = 1 << 20
	// routeOverhead and receiverSize estimate the memory of a route, and of each of its receivers.
	routeOverhead = 128
	receiverSize  = 8
)

// A Route lists the receivers of one topic. It is valid until the next input of the engine.
type Route[S comparable] struct {
	Topic string
	Local []S
	// Nodes counts the nodes that are known to have a matching subscription, including this one.
	Nodes int

	peers []*peer // those with a matching filter, and all awaited ones
}

// routeCache makes the cost of a message independent of the number of subscriptions.
type routeCache[S comparable] struct {
	byTopic map[string]*Route[S]
	last    *Route[S] // avoids hashing for consecutive messages on one topic
	bytes   int
}

func (c *routeCache[S]) clear() { *c = routeCache[S]{} }

func (c *routeCache[S]) add(r *Route[S]) {
	size := routeOverhead + len(r.Topic) + receiverSize*(len(r.Local)+len(r.peers))
	if c.byTopic == nil || c.bytes+size > maxRouteBytes {
		*c = routeCache[S]{byTopic: map[string]*Route[S]{}}
	}
	c.byTopic[r.Topic] = r
	c.bytes += size
}

// Route returns the receivers of a topic that this node publishes to. The error matches ErrInvalid.
func (e *Engine[S]) Route(topic string) (route *Route[S], err error) {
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
func (e *Engine[S]) localRoute(topic string) (*Route[S], error) {
	if err := CheckTopic(topic); err != nil {
		return nil, err
	}
	return &Route[S]{Topic: strings.Clone(topic), Local: unique(e.local.Match(nil, topic))}, nil
}

// search validates a topic, and adds its route to the cache.
func (e *Engine[S]) search(topic string) (*Route[S], error) {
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
	addOnce(e.remote.Match(nil, topic))
	r.Nodes = len(r.peers) + min(len(r.Local), 1)
	addOnce(e.awaited)
	e.routes.add(r)
	return r, nil
}

// unique removes repetitions, which occur if a subscription has several matching filters.
func unique[S comparable](all []S) []S {
	if len(all) < 2 {
		return all
	}
	seen := make(map[S]bool, len(all))
	return slices.DeleteFunc(all, func(s S) bool {
		isRepeated := seen[s]
		seen[s] = true
		return isRepeated
	})
}
