package zyre

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
)

// readerPause is how long a producer yields to a reader that is falling behind. It has to sleep: after
// runtime.Gosched, its thread would not take over a reader that waits for another thread.
const readerPause = time.Millisecond

var errSubscriptionClosed = errtext.New("zyre: the subscription is closed", ErrClosed)

// A Publication is a message that was published to a topic.
type Publication struct {
	Topic   string
	Payload []byte // owned by the receiver; may share a buffer with other messages, so copy it to retain it
	Peer    ID     // the publisher; pass it to Node.Identity for its authenticated identity
	Name    string // the publisher's name
	Dropped int    // messages that this subscription lost just before this one, because its queue was full

	// Retained reports that the message was published with [Node.PublishRetained], whether just now or
	// before this subscription started. If Payload is empty, the publisher has cleared the value.
	Retained bool

	// AfterGap reports that messages from this publisher may be missing before this one, because its
	// previous session with this node ended without a clean goodbye. Dropped cannot count those messages.
	// It is also set if the publisher reports that it has dropped messages, which this package never does.
	// A publisher's crash is reported only if it restarts with the same ID: see [LoadID].
	AfterGap bool
}

// Decode parses the payload as JSON into v, as json.Unmarshal does.
func (p Publication) Decode(v any) error {
	if err := json.Unmarshal(p.Payload, v); err != nil {
		return fmt.Errorf("zyre: cannot decode the message from %q on topic %q: %w", p.Name, p.Topic, err)
	}
	return nil
}

// A Subscription receives the messages whose topics match its filter. Its methods are safe for
// concurrent use.
type Subscription struct {
	subscriptionHooks

	driver *topicDriver
	ready  chan struct{} // has a signal if a waiting reader should look at the queue
	ended  chan struct{} // closed when err is set

	handoff eventqueue.Handoff // lets a reader read the publisher's connection instead of waiting

	isClosed atomic.Bool // Close has discarded the queue

	gapsBefore uint64              // how many gaps the node had seen when the subscription started
	lastGap    atomic.Pointer[gap] // one that it need not report anymore

	mu      sync.Mutex
	queue   topic.Queue[*origin]
	readers int   // those that wait for ready
	err     error // why no more messages will be queued
}

type subscriptionHooks = hooks.Slot[hooks.Filters]

// origin holds the fields that consecutive messages of one publisher and topic have in common. It
// never changes.
type origin struct {
	topic      string
	peer       ID
	name       string
	key        curve.Key
	policy     *access.Policy // the one that has allowed the messages
	isShared   bool           // others have the same payloads, so each reader needs a copy
	isRetained bool
	gap        *gap // the publisher's last one, or nil
}

// Subscribe returns a subscription to the topics that match filter. As in MQTT, the level "+"
// matches any one level, and a final "#" matches any number of levels, including none. So
// "home/+/temperature" matches "home/kitchen/temperature", and "home/#" matches "home" and
// everything below it.
//
// Each subscription has its own queue, limited by Limits.SubscriptionMsgs and SubscriptionBytes. When
// it is full, the oldest message is dropped and counted in [Publication.Dropped]. A full queue does not
// block publishers or other subscriptions. However, the node slows down a large burst of messages so
// that a fast reader can catch up. With the default limits, the delay is about 50 ms.
//
// If a node receives nothing else, it slows down its peers for as long as their burst lasts, provided that the
// reader takes about 250,000 messages or 250 MB a second. Such a node has one subscription, sets Config.Discard,
// and uses neither services nor [Node.Handle].
//
// Topic messages never appear in [Node.Recv] or [Node.Events]. A program that uses only topics does
// not have to call those methods, but should set Config.Discard, so that whispers and shouts from
// other programs cannot fill its event queue.
//
// Publishers learn of the subscription within a round trip, and then send their retained values: see
// [Node.PublishRetained]. A peer learns of it before any whisper, call, Shout or publication that this
// node sends after Subscribe has returned. You can therefore subscribe to a reply topic and immediately
// send a request, without missing the reply.
//
// The error matches ErrInvalidTopic, ErrTooLarge if the node already has 16,384 subscriptions, or
// ErrClosed.
func (n *Node) Subscribe(filter string) (*Subscription, error) {
	if err := topic.CheckFilter(filter); err != nil {
		return nil, err
	}
	t, err := n.topicDriver()
	if err != nil {
		return nil, err
	}
	s := &Subscription{
		driver: t,
		ready:  make(chan struct{}, 1),
		ended:  make(chan struct{}),
		queue:  topic.Queue[*origin]{MaxMsgs: n.limits.SubscriptionMsgs, MaxBytes: n.limits.SubscriptionBytes},
	}
	s.handoff.Init(&s.mu, func() bool { return s.queue.Len() == 0 }, func() { clock.Wake(s.ready) })
	hooks.Of(s).Remove = s.removeFilter
	if err := t.add(s, filter); err != nil {
		return nil, err
	}
	// Joining comes second, so that the first answer to a publisher includes this filter.
	if err := n.Join(naming.TopicGroup); err != nil {
		t.remove(s)
		return nil, err
	}
	t.flushNow()
	return s, nil
}

// Add makes the subscription also receive the topics that match filter. Unlike a second subscription,
// this keeps the order between all messages, and delivers a message once even if several filters match.
// The subscription gets the retained values that none of its earlier filters match.
// Each filter counts toward the node's limit on the number of subscriptions. The errors are those of
// [Node.Subscribe].
func (s *Subscription) Add(filter string) error {
	if err := topic.CheckFilter(filter); err != nil {
		return err
	}
	if s.driver.n.mu.Reentered() {
		return ErrInCallback
	}
	if err := s.driver.add(s, filter); err != nil {
		return err
	}
	s.driver.flushNow()
	return nil
}

func (t *topicDriver) add(s *Subscription, filter string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.isClosed {
		return ErrClosed
	}
	if err := s.endError(); err != nil {
		return err
	}
	if err := t.engine.Subscribe(filter, s); err != nil {
		return err
	}
	if !t.subscriptions[s] {
		s.gapsBefore = t.gaps.count
	}
	t.subscriptions[s] = true
	t.engine.OwnValues(filter, s, func(m *topic.Message) {
		run, isShared := m.Copy()
		// Without a policy, the reader checks whether this node may still publish the value.
		s.push(run, &origin{topic: m.Topic, peer: t.n.id, name: t.n.name, key: t.ownKey, isShared: isShared, isRetained: true}, false)
	})
	t.progress.Broadcast()
	return nil
}

// removeFilter implements hooks.Filters.Remove.
func (s *Subscription) removeFilter(filter string) {
	t := s.driver
	t.mu.Lock()
	defer t.mu.Unlock()
	t.engine.Unsubscribe(filter, s)
	t.kickFlusher()
}

// remove ends a subscription, discards its messages, and withdraws its filters.
func (t *topicDriver) remove(s *Subscription) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s.end(errSubscriptionClosed)
	s.mu.Lock()
	s.queue.Clear()
	s.mu.Unlock()
	t.withdrawFilters(s)
}

// withdrawFilters unsubscribes a subscription that has ended. While it has messages, the driver keeps it for
// its counts. The caller must hold mu.
func (t *topicDriver) withdrawFilters(s *Subscription) {
	t.engine.UnsubscribeAll(s)
	t.subscriptions[s] = true
	s.mu.Lock()
	isEmpty := s.queue.Len() == 0
	s.mu.Unlock()
	if isEmpty {
		t.collectCounts(s)
		delete(t.subscriptions, s)
	}
	t.kickFlusher()
}

// Drain ends the subscription, but keeps the messages that are queued. [Subscription.Messages] yields those, and
// then an error that matches ErrClosed. Their publishers consider them delivered, so stop a loop with Drain
// instead of canceling its context. Messages that arrive later are not queued, even if they were published earlier.
//
// Drain does not wait, and the node stays open. It may be called more than once, and from a loop over Messages.
// Call Close if you do not read to the end. The error matches ErrClosed after Close.
func (s *Subscription) Drain() error {
	if s.isClosed.Load() {
		return errSubscriptionClosed
	}
	s.driver.mu.Lock()
	defer s.driver.mu.Unlock()
	s.end(errSubscriptionClosed)
	s.driver.withdrawFilters(s)
	return nil
}

// Close ends the subscription, and discards the messages that have not been read. It may be called
// more than once, and from a loop over Messages. The error is always nil.
func (s *Subscription) Close() error {
	s.isClosed.Store(true)
	s.driver.remove(s)
	return nil
}

// end makes readers fail with err once the queue is empty.
func (s *Subscription) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = err
		close(s.ended)
		s.handoff.Stop()
	}
}

func (s *Subscription) endError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// Messages returns an iterator over the messages of the subscription. The loop may call any method of
// the node. Leaving the loop does not close the subscription: the next loop continues where it ended.
// Concurrent loops share the messages, and each message goes to one of them. The loop owns each
// payload: see [Publication].
//
// The iterator ends after it yields an error: ctx.Err(), or one that matches ErrClosed once the
// subscription or the node is closed. After [Subscription.Drain], or if the node closes, the iterator
// first yields the messages that are queued. Once ctx is done, it leaves them in the queue.
func (s *Subscription) Messages(ctx context.Context) iter.Seq2[Publication, error] {
	return func(yield func(Publication, error) bool) {
		if s.driver.n.mu.Reentered() {
			yield(Publication{}, ErrInCallback)
			return
		}
		for {
			var p Publication
			err := s.next(ctx, &p)
			if !yield(p, err) || err != nil {
				return
			}
		}
	}
}

// next waits for a message, and stores it in p.
func (s *Subscription) next(ctx context.Context, p *Publication) error {
	guard := s.driver.guard
	dropped := 0
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		payload, from, droppedBefore, err := s.pop(ctx)
		if err != nil {
			if errors.Is(err, errSubscriptionClosed) {
				s.driver.remove(s) // This completes a Drain.
			}
			return err
		}
		dropped += droppedBefore
		// The publisher may have lost its permission while the message was queued.
		if guard.Policy() != from.policy && guard.CheckTopic(from.key, from.topic) != nil {
			s.driver.denied.Add(1)
			continue
		}
		if from.isShared {
			payload = bytes.Clone(payload)
		}
		*p = Publication{Topic: from.topic, Payload: payload, Peer: from.peer, Name: from.name, Dropped: dropped, Retained: from.isRetained}
		p.AfterGap = from.gap != nil && s.reportGap(from.gap)
		return nil
	}
}

// pop waits for the oldest message of the queue.
func (s *Subscription) pop(ctx context.Context) (payload []byte, from *origin, dropped int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.queue.Len() == 0 {
		if s.err != nil {
			return nil, nil, 0, s.err
		}
		if err := ctx.Err(); err != nil {
			return nil, nil, 0, err
		}
		s.queue.CaughtUp()
		s.await(ctx)
	}
	payload, from, dropped = s.queue.Pop()
	s.wakeReader()
	return payload, from, dropped, nil
}

// await returns when there may be a message, or a reason to stop waiting. The caller must hold mu,
// which await unlocks meanwhile.
func (s *Subscription) await(ctx context.Context) {
	if s.handoff.IsAssigned() {
		s.mu.Unlock()
		hasRead := s.handoff.ReadDirect(ctx)
		s.mu.Lock()
		if hasRead || s.queue.Len() > 0 {
			return
		}
	}
	s.handoff.NoteWait(ctx)
	s.readers++
	s.mu.Unlock()
	select {
	case <-s.ready:
	case <-s.ended:
	case <-ctx.Done():
	}
	s.mu.Lock()
	s.readers--
}

// wakeReader wakes one waiting reader if there is a message for it. The caller must hold mu.
func (s *Subscription) wakeReader() {
	switch {
	case s.queue.Len() == 0:
	case s.readers > 0:
		clock.Wake(s.ready)
	default:
		s.handoff.Interrupt()
	}
}

// push queues messages. It reports whether a reader was sleeping, and whether the caller should wait once it holds
// no lock: with pace if isPaced, and otherwise with pauseForReader.
func (s *Subscription) push(run topic.Run, from *origin, isPaced bool) (isAwaited, needsPause bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue.Push(run, len(from.topic), from)
	s.wakeReader()
	if isPaced {
		return s.readers > 0, s.queue.NeedsPacing()
	}
	return s.readers > 0, s.queue.NeedsPause()
}

func pauseForReader() { time.Sleep(readerPause) }

// pace waits for as long as a reader that is falling behind reads quickly.
func (s *Subscription) pace() {
	for needsPause := true; needsPause; {
		pauseForReader()
		s.mu.Lock()
		needsPause = s.queue.NeedsPacing()
		s.mu.Unlock()
	}
}
