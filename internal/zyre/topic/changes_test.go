package topic

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// filterModel is a subscriber, a publisher that watches it, and the plain list of its subscriptions.
type filterModel struct {
	subscriber, publisher Engine
	rng                   *rand.Rand
	uses                  []modelUse
}

type modelUse struct {
	filter       string
	subscription int
}

const modelFilters = 12

func (m *filterModel) change(t *testing.T) {
	u := modelUse{fmt.Sprint("t/", m.rng.IntN(modelFilters)), m.rng.IntN(3)}
	switch n := m.rng.IntN(20); {
	case n < 8:
		check.NoError(t, m.subscriber.Subscribe(u.filter, u.subscription))
		m.uses = append(m.uses, u)
	case n < 18:
		m.subscriber.Unsubscribe(u.filter, u.subscription)
		for i, other := range slices.Backward(m.uses) {
			if other == u {
				m.uses = slices.Delete(m.uses, i, i+1)
				break
			}
		}
	default:
		m.subscriber.UnsubscribeAll(u.subscription)
		m.uses = slices.DeleteFunc(m.uses, func(other modelUse) bool { return other.subscription == u.subscription })
	}
}

// send offers the next message to a link that may refuse it. The filters may change while it is in flight.
func (m *filterModel) send(t *testing.T, changes int) {
	for _, w := range m.subscriber.Outgoing(nil) {
		for range changes {
			m.change(t)
		}
		switch n := m.rng.IntN(10); {
		case n == 0 && len(w.changes) > 1:
			m.subscriber.Refused(0, &w, "too large")
		case n < 6:
			m.subscriber.Blocked(&w)
		default:
			receive(&m.publisher, w.Kind, string(w.Body))
			m.subscriber.Sent(0, &w)
		}
	}
}

func (m *filterModel) compare(t *testing.T) {
	for m.subscriber.HasOutgoing() {
		m.send(t, 0)
	}
	for i := range modelFilters {
		topic := fmt.Sprint("t/", i)
		var want []Subscriber
		for _, u := range m.uses {
			if u.filter == topic && !slices.Contains(want, Subscriber(u.subscription)) {
				want = append(want, u.subscription)
			}
		}
		check.Equal(t, "the subscriptions of "+topic, check.Must(m.subscriber.localRoute(topic)).Local, want)
		check.Equal(t, "the subscribers of "+topic, nodesOf(&m.publisher, topic), min(len(want), 1))
	}
	check.Equal(t, "the count", m.subscriber.useCount, len(m.uses))
}

func TestBothEndsAgreeWithAPlainListOfFilters(t *testing.T) {
	for seed := uint64(0); seed < 200 && !t.Failed(); seed++ {
		m := filterModel{rng: rand.New(rand.NewPCG(seed, 0))}
		m.publisher.Joined(bob, member("bob"))
		nodesOf(&m.publisher, "t")
		for range m.rng.IntN(40) {
			m.change(t)
		}
		m.subscriber.watched(ann, seed%2 == 0)
		for range 5 {
			for range m.rng.IntN(30) {
				m.change(t)
				m.send(t, m.rng.IntN(3))
			}
			for range m.rng.IntN(60) {
				m.change(t)
			}
			m.compare(t)
		}
		for subscription := range 3 {
			m.subscriber.UnsubscribeAll(subscription)
		}
		check.Equal(t, "what is left", len(m.subscriber.filters)+len(m.subscriber.uses)+len(m.subscriber.local.edges), 0)
	}
}

func TestTheQueueOfAWatcherThatDoesNotReadIsLimited(t *testing.T) {
	var e Engine
	e.watched(ann, true)
	check.NoError(t, e.Subscribe("kept", 0))
	for i := range 1000 {
		check.NoError(t, e.Subscribe("kept", 1))
		check.NoError(t, e.Subscribe(fmt.Sprint("reply/", i), 1))
		if i%100 == 0 {
			e.Blocked(&e.Outgoing(nil)[0])
		}
		e.UnsubscribeAll(1)
	}
	if q := &e.peer(ann).changes; len(q.returned)+len(q.waiting) > 2*minPruneAt {
		t.Errorf("the queue has %d changes", len(q.returned)+len(q.waiting))
	}
	check.Equal(t, "the lines", string(e.Outgoing(nil)[0].Body), lineEnd+"\n"+lineNumber+"1 kept\n")
}
