package pipe

import (
	"bytes"
	"context"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
	"github.com/zyremesh/go-zyre/zyre"
)

// topics contains the client's filters. They share one subscription, so that messages stay in order
// and arrive once even if several filters match. Only the tasks of meshLane use it.
type topics struct {
	subscription *zyre.Subscription // nil until the first filter
	filters      map[string]bool
}

type publishParams struct {
	Topic string `json:"topic" required:"true"`
	body
	Retain bool     `json:"retain"`
	Wait   *seconds `json:"wait"`
}

func (s *session) publish(p publishParams) (task, error) {
	if err := topic.CheckTopic(p.Topic); err != nil {
		return task{}, invalidParams(err)
	}
	payload, err := p.bytes()
	return task{lane: meshLane, run: func(ctx context.Context) (any, error) {
		if err := s.awaitSubscriber(ctx, &p); err != nil {
			return nil, err
		}
		if p.Retain {
			return emptyResult{}, s.node.PublishRetained(p.Topic, payload)
		}
		return emptyResult{}, s.fanout.Publish(ctx, p.Topic, payload)
	}}, err
}

// learnFilters makes the node ask its peers for their filters now, instead of at the first publish.
// If a peer had become silent by then, nothing would tell whether the message was meant for it, and
// so whether the session must wait for it and fail without it.
func (s *session) learnFilters(ctx context.Context) {
	_ = s.node.WaitSubscribers(ctx, "any", 0) // It fails only if the node is closed.
}

// awaitSubscriber is like awaitPeers for a topic. If the client has asked to wait, it is an error that
// no subscriber appears, as it is for "zyre pub".
func (s *session) awaitSubscriber(ctx context.Context, p *publishParams) error {
	limit := s.waitLimit(p.Wait, true)
	if limit <= 0 {
		return nil
	}
	if err := hooks.Guard(s.node).CheckOwnTopic(ctx, p.Topic); err != nil {
		return err
	}
	if p.Retain && p.Wait == nil {
		return nil // Subscribers that are discovered later get the value too.
	}
	isFound := func() bool { return lookup.HasSubscriber(s.node, p.Topic) }
	err := s.awaitPeers(ctx, p.Wait, recipients{role: "a subscriber", scope: waitrule.All, audience: lookup.Subscribers, isHere: isFound})
	if err != nil || p.Wait == nil || isFound() {
		return err
	}
	return errorf(codeNoReceiver, "waited %v: no node is subscribed to %q%s", limit, p.Topic, lookup.LeafHint(s.node))
}

type filterParams struct {
	Filter string `json:"filter" required:"true"`
}

// subscribe adds a filter. Adding it again has no effect.
func (s *session) subscribe(p filterParams) (task, error) {
	return task{lane: meshLane, run: func(context.Context) (any, error) {
		if console.UnescapeFilters([]string{p.Filter}) != nil { // As in the library, a program's filter is taken literally.
			warn(s.stderr, "* and > in %q are not wildcards: use + and # instead", p.Filter)
		}
		return emptyResult{}, s.addFilter(p.Filter)
	}}, invalidParams(topic.CheckFilter(p.Filter))
}

func (s *session) addFilter(filter string) error {
	t := &s.topics
	switch {
	case t.filters[filter]:
		return nil
	case t.subscription != nil:
		if err := t.subscription.Add(filter); err != nil {
			return err
		}
	default:
		sub, err := s.node.Subscribe(filter)
		if err != nil {
			return err
		}
		t.subscription = sub
		t.filters = map[string]bool{}
		s.shutdown.Receive(func() error { return s.forwardMessages(sub) })
	}
	t.filters[filter] = true
	return nil
}

// unsubscribe removes a filter. Removing one that the client does not have is not an error.
func (s *session) unsubscribe(p filterParams) (task, error) {
	return task{lane: meshLane, run: func(context.Context) (any, error) {
		if s.topics.filters[p.Filter] {
			delete(s.topics.filters, p.Filter)
			hooks.Of(s.topics.subscription).Remove(p.Filter)
		}
		return emptyResult{}, nil
	}}, invalidParams(topic.CheckFilter(p.Filter))
}

// forwardMessages sends messages to the client until the node is closed. While the client is slow,
// the subscription drops the oldest ones, and counts them in the next.
func (s *session) forwardMessages(sub *zyre.Subscription) error {
	const before, after = `{"jsonrpc":"2.0","method":"message","params":`, "}\n"
	format := console.NewMessageFormat(s.node, console.NewPrinter(io.Discard, true))
	for m, err := range sub.Messages(context.Background()) {
		if err == nil {
			params := bytes.TrimSuffix(format.Line(&m), []byte("\n"))
			s.out.sendMessage(bytes.Join([][]byte{[]byte(before), params, []byte(after)}, nil), 1+m.Dropped)
		}
	}
	return nil
}
