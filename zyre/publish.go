package zyre

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/text/exactjson"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
)

// Publish sends payload to every matching subscription in the mesh, including those of this node. A
// topic consists of levels separated by "/", such as "home/kitchen/temperature". It is UTF-8 without
// control characters, "+" or "#", and has at most 1024 bytes and 32 levels. The caller may reuse
// payload after the call.
//
// The message is sent once to each node that has a matching subscription. A node with other
// subscriptions is sent it, and discards it, only if its filters are more than 5 s late or too many to
// store. Unlike with [Node.PublishRetained], the message is not stored. If no subscription matches,
// Publish does nothing and returns nil.
// Call [Node.WaitDiscovery] first if a program publishes right after it starts. Messages from one node
// arrive in the order in which they were published, across all topics.
//
// A nil error means that the message is queued for all subscribers whose Limits.Message allows its
// size. The others miss it, and this node logs a warning. After an error, the message was sent to
// none. Publish does not wait for room in a subscription, which drops messages instead: see
// [Node.Subscribe]. While the outgoing queue to a subscribing node is full, Publish applies
// backpressure as [Node.Shout] does, so publish bulk data from its own goroutine. [Node.Close] flushes the queues.
//
// The error matches ErrInvalidTopic, ErrTooLarge if the message exceeds this node's Limits.Message,
// ErrClosed, roster.ErrDenied or ctx.Err(). It also matches ErrSlowPeer if ctx was done while a queue
// was full.
func (n *Node) Publish(ctx context.Context, topic string, payload []byte) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	t, err := n.topicDriver()
	if err != nil {
		return err
	}
	return t.publish(ctx, nil, topic, payload)
}

// PublishJSON is like [Node.Publish], with the JSON encoding of v as the payload. Subscribers read it
// with [Publication.Decode]. It returns an error if v contains a string that is not UTF-8, or a struct
// whose fields are all unexported.
func (n *Node) PublishJSON(ctx context.Context, topic string, v any) error {
	payload, err := exactjson.Marshal(v)
	if err != nil {
		return fmt.Errorf("zyre: cannot encode the message for %.64q: %w", topic, err)
	}
	return n.Publish(ctx, topic, payload)
}

// WaitSubscribers waits until at least count nodes have a subscription that matches topic. The
// count includes this node. A message that is published afterwards reaches those subscriptions,
// unless they are closed or their nodes exit first. A node with more filters than this one stores for
// it is sent every message, and counts for every topic.
//
// The error matches ErrInvalidTopic, ErrClosed or ctx.Err().
func (n *Node) WaitSubscribers(ctx context.Context, topic string, count int) error {
	t, err := n.topicDriver()
	if err != nil {
		return err
	}
	for {
		nodes, progress, err := t.countSubscribers(topic)
		if err != nil || nodes >= count {
			return err
		}
		select {
		case <-progress:
		case <-ctx.Done():
			return fmt.Errorf("zyre: only %d of %d expected nodes have subscribed to %q: %w", nodes, count, topic, ctx.Err())
		}
	}
}

// countSubscribers returns the number of nodes that subscribe to a topic, and a channel that is
// closed when it may have changed.
func (t *topicDriver) countSubscribers(name string) (nodes int, progress <-chan struct{}, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.isClosed {
		return 0, nil, ErrClosed
	}
	route, err := t.engine.Route(name)
	t.kickFlusher()
	if err != nil {
		return 0, nil, err
	}
	return route.Nodes, t.progress.Next(), nil
}

func (t *topicDriver) publish(ctx context.Context, to hooks.Selection, name string, payload []byte) error {
	m := topic.Message{Topic: name, Payload: payload}
	if m.Size() > t.n.limits.Message {
		return t.errTooLarge(&m)
	}
	m.Encode()
	for {
		policy := t.guard.Policy()
		if policy.IsRoster() {
			if err := t.checkOwn(ctx, name); err != nil {
				return err
			}
		}
		next, err := t.tryPublish(&m, to, policy)
		if next.flush {
			t.flushNow()
		}
		if next.pause {
			pauseForReader()
		}
		if next.room == nil {
			return err
		}
		if !t.awaitRoom(ctx, next) {
			return fmt.Errorf("%w: %w: a subscriber of %q is not keeping up", ctx.Err(), ErrSlowPeer, name)
		}
	}
}

// awaitRoom waits after tryPublish has refused a message, and reports false if ctx is done first.
func (t *topicDriver) awaitRoom(ctx context.Context, next afterPublish) (mayRetry bool) {
	select {
	case <-next.room:
		mayRetry = true
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.Index(t.refused, next.refused)
	t.refused = slices.Delete(t.refused, i, i+1)
	return mayRetry
}

func (t *topicDriver) errTooLarge(m *topic.Message) error {
	const format = "%w: %d bytes including the topic and header, but Limits.Message is %d at this node"
	return fmt.Errorf(format, ErrTooLarge, m.Size(), t.n.limits.Message)
}

// checkOwn returns an error unless the roster lets this node publish to a topic.
func (t *topicDriver) checkOwn(ctx context.Context, name string) error {
	if t.guard.Policy().AllowsTopic(t.ownKey, name) {
		return nil
	}
	if err := topic.CheckTopic(name); err != nil {
		return err // more helpful than a refusal
	}
	return t.guard.CheckOwnTopic(ctx, name)
}

// afterPublish is what the caller of tryPublish has to do without the lock.
type afterPublish struct {
	flush bool            // send the message; never set for a retained value
	pause bool            // a local reader lags
	room  <-chan struct{} // if a receiver has no room: closed when another attempt is worthwhile

	refused *topic.Route // set with room; it is in topicDriver.refused until awaitRoom returns
}

// tryPublish queues m for the selected receivers, unless one of them has no room.
func (t *topicDriver) tryPublish(m *topic.Message, to hooks.Selection, policy *access.Policy) (next afterPublish, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.isClosed {
		return next, ErrClosed
	}
	route, err := t.engine.Route(m.Topic)
	if err == nil && to != nil {
		route = route.Select(to.Has, t.n.id)
	}
	switch {
	case err != nil:
	case m.Retained:
		err = t.engine.Retain(route, m)
	default:
		err = t.engine.Publish(route, m)
	}
	if err == nil {
		t.counts.Published++
	}
	next.flush = err == nil && !m.Retained && t.isIsolated()
	if !next.flush {
		t.kickFlusher()
	}
	switch {
	case err == nil && len(route.Local) > 0:
		next.pause = t.deliverLocally(route, m, policy)
	case err != nil && errors.Is(err, ErrSlowPeer):
		next.room = t.progress.Next()
		next.refused = route
		t.refused = append(t.refused, route)
	}
	return next, err
}

// deliverLocally queues m for this node's own subscriptions. The caller must hold mu.
func (t *topicDriver) deliverLocally(route *topic.Route, m *topic.Message, policy *access.Policy) (needsPause bool) {
	run, isShared := m.Copy()
	from := origin{
		topic:      route.Topic,
		peer:       t.n.id,
		name:       t.n.name,
		key:        t.ownKey,
		policy:     policy,
		isShared:   isShared || len(route.Local) > 1,
		isRetained: m.Retained,
	}
	if t.ownOrigin == nil || *t.ownOrigin != from {
		t.ownOrigin = new(from)
	}
	for _, s := range route.Local {
		if _, lags := s.(*Subscription).push(run, t.ownOrigin, false); lags {
			needsPause = true
		}
	}
	return needsPause
}
