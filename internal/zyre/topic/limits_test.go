package topic

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/node"
)

var ann, bob = enginetest.ID("ann"), enginetest.ID("bob")

func member(name string) Member { return Member{Name: name, MaxMessage: 1 << 20} }

func receive(e *Engine, kind, body string) {
	e.Receive(bob, [][]byte{[]byte(kind), []byte(body)}, func(*Route, Run) {})
}

func nodesOf(e *Engine, topic string) int {
	route, _ := e.Route(topic)
	return route.Nodes
}

// The limit applies to a node's own subscriptions, all of which reach a publisher, and to its peers.
func TestSubscriptionLimit(t *testing.T) {
	var subscriber, publisher Engine
	for i := range MaxSubscriptions {
		if err := subscriber.Subscribe(fmt.Sprintf("t/%05d", i), i); err != nil {
			t.Fatal(err)
		}
	}
	if err := subscriber.Subscribe("more", -1); !errors.Is(err, node.ErrTooLarge) {
		t.Fatalf("over the limit: %v", err)
	}
	publisher.Joined(bob, member("bob"))
	nodesOf(&publisher, "t")
	subscriber.Receive(ann, [][]byte{[]byte(Watch)}, nil)
	// Replacing a filter while the list is in flight must not exceed the limit at the publisher.
	for first := true; subscriber.HasOutgoing(); first = false {
		w := subscriber.Outgoing(nil)[0]
		if len(w.Body) > filtersSize {
			t.Fatalf("FILTERS has %d bytes", len(w.Body))
		}
		if first {
			subscriber.Unsubscribe("t/00000", 0)
			subscriber.Subscribe("instead", 0)
		}
		receive(&publisher, w.Kind, string(w.Body))
		subscriber.Sent(0, &w)
	}
	for topic, want := range map[string]int{"t/00000": 0, "t/00001": 1, "t/16383": 1, "instead": 1, "more": 0} {
		if got := nodesOf(&publisher, topic); got != want {
			t.Errorf("%s has %d subscribers, want %d", topic, got, want)
		}
	}
	receive(&publisher, Filters, "+more\n+still/more\n")
	if notes := publisher.TakeNotes(); len(notes) != 1 || notes[0].Text != noteOverBudget {
		t.Errorf("notes: %v", notes)
	}
	if nodesOf(&publisher, "still/more") != 1 {
		t.Error("a peer misses the messages of a filter beyond the limit")
	}
}

func TestFiltersMessageLimit(t *testing.T) {
	var e Engine
	e.Joined(bob, member("bob"))
	nodesOf(&e, "a")
	body := "+a" + strings.Repeat("\n", maxFiltersBody-2)
	receive(&e, Filters, body+"\n")
	if nodesOf(&e, "a") != 0 || len(e.TakeNotes()) != 1 {
		t.Error("a message over the limit was not rejected with a note")
	}
	receive(&e, Filters, body)
	if nodesOf(&e, "a") != 1 {
		t.Error("a message at the limit was rejected")
	}
}

func TestTheLongestFilterIsSent(t *testing.T) {
	var e Engine
	longest := strings.Repeat("a", MaxLength)
	e.Subscribe(longest, 1)
	receive(&e, Watch, "")
	if w := e.Outgoing(nil)[0]; string(w.Body) != "+"+longest+"\n" {
		t.Errorf("got %d bytes", len(w.Body))
	}
}

func TestCachesAreBounded(t *testing.T) {
	var e Engine
	for i := range 3 * maxRouteBytes / MaxLength {
		nodesOf(&e, fmt.Sprintf("%0*d", MaxLength, i))
		if len(e.routes.byTopic) > maxRouteBytes/MaxLength {
			t.Fatalf("%d routes are cached", len(e.routes.byTopic))
		}
	}
	for range 2 * maxSpare {
		e.spare.put(make([]byte, 1))
	}
	if len(e.spare) != maxSpare {
		t.Errorf("%d spare buffers", len(e.spare))
	}
}

// A peer can exit and return while the driver sends.
func TestAMessageOfAnOldSessionIsNotRepeated(t *testing.T) {
	var e Engine
	receive(&e, Watch, "")
	w := e.Outgoing(nil)[0]
	e.Exited(bob)
	e.Joined(bob, member("bob"))
	e.Blocked(&w)
	if again := e.Outgoing(nil); len(again) > 0 {
		t.Errorf("sends %q", again[0].Body)
	}
}

// A large message is encoded once for all peers, so its memory must not become a batch of one of them.
func TestASharedRecordIsNotRecycled(t *testing.T) {
	var o outbox
	var spare buffers
	m := Message{Topic: "a", Payload: make([]byte, batchSize)}
	m.Encode()
	o.add(&m, label{}, batchSize, &spare)
	o.next()
	o.pop(&spare)
	if _, isShared := m.Copy(); !isShared || len(spare) > 0 || !o.isEmpty() {
		t.Errorf("shared: %v, %d spare buffers, %d bytes left", isShared, len(spare), o.bytes)
	}
}

// Otherwise, every peer that answers would get its own copy of each large message that was held for it.
func TestAHeldRecordStaysShared(t *testing.T) {
	var e Engine
	e.Joined(bob, member("bob"))
	m := Message{Topic: "a", Payload: make([]byte, batchSize)}
	m.Encode()
	route, _ := e.Route(m.Topic)
	if err := e.Publish(route, &m); err != nil {
		t.Fatal(err)
	}
	e.Sent(0, &e.Outgoing(nil)[0])
	receive(&e, Filters, "+a\n.\n")
	if w := e.Outgoing(nil)[0]; len(w.Body) != len(m.record) || &w.Body[0] != &m.record[0] {
		t.Errorf("%s with %d bytes is not the shared record", w.Kind, len(w.Body))
	}
}

// A member that never answers cannot make the publisher remember every topic that it has ever had.
func TestServedTopicsOfAnOverdueMemberAreLimited(t *testing.T) {
	p := newPublisher()
	member := p.peer(p.join("ann", 1<<20))
	p.send()
	p.Tick(p.Next())
	for i := range 100 {
		route, _ := p.Route(fmt.Sprint(i))
		if err := p.Retain(route, &Message{Payload: []byte("1"), Retained: true}); err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			p.Withdraw(route.Topic)
		}
	}
	if served := member.requests.served; len(served) > 4 || served["0"] == 0 {
		t.Errorf("the served topics are %v, want the current one and few others", served)
	}
	p.line(member.id, lineEnd)
	if member.requests.served != nil {
		t.Error("the served topics outlive an answer that asks for no values")
	}
}

func FuzzReceive(f *testing.F) {
	f.Add([]byte("+a/#\n.\n-a/#\n"), appendRecord(appendRecord(nil, "a/b", []byte("1")), "", nil))
	f.Fuzz(func(t *testing.T, filters, records []byte) {
		var e Engine
		e.Subscribe("#", 1)
		e.Joined(bob, Member{MaxMessage: len(filters)})
		route, _ := e.Route("a/b")
		e.Publish(route, &Message{Topic: "a/b", Payload: records})
		e.Receive(bob, [][]byte{[]byte(Filters), filters}, nil)
		e.Receive(bob, [][]byte{[]byte(Pub), records}, func(route *Route, run Run) {
			for run.Count > 0 {
				run.Cut()
			}
			if err := CheckTopic(route.Topic); err != nil || run.Bytes != 0 || len(run.Records) != 0 {
				t.Errorf("topic %q, left over: %+v", route.Topic, run)
			}
		})
		e.Exited(bob)
		if e.remote.edges != nil || e.filterBytes != 0 || len(e.accounts) > 0 {
			t.Error("filters outlive their peer")
		}
	})
}

// A member that takes no values cannot make the publisher remember every topic that it has ever had.
func TestWaitingValuesAreLimited(t *testing.T) {
	long.Only(t) // it queues three times MaxRetained topics
	var e Engine
	e.Joined(bob, member("bob"))
	nodesOf(&e, "a")
	receive(&e, Filters, "+#\n.\n")
	p := e.peer(bob)
	p.waiting.room = 0
	retain := func(topic, payload string) {
		route, _ := e.Route(topic)
		if err := e.Retain(route, &Message{Topic: topic, Payload: []byte(payload), Retained: true}); err != nil {
			t.Fatal(err)
		}
	}
	retain("current", "1")
	for i := range maxWaiting + 10 {
		topic := fmt.Sprint(i)
		retain(topic, "1")
		e.Withdraw(topic) // like a clear at a moment when the member is not subscribed
		if p.waiting.len() > maxWaiting {
			t.Fatalf("%d topics are waiting", p.waiting.len())
		}
	}
	if p.waiting.get("current") == nil {
		t.Error("a current value was dropped")
	}
}
