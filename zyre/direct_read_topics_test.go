//go:build unix && !portable

package zyre

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// directSubscriber is a subscription of alice to the topic "news", on which bob publishes.
type directSubscriber struct {
	*Subscription
	alice, bob *Node
}

func newDirectSubscriber(t *testing.T, cfg Config) directSubscriber {
	t.Helper()
	alice, bob := pair(t, cfg)
	s, err := alice.Subscribe("news")
	if err != nil {
		t.Fatal(err)
	}
	send(t, bob.WaitSubscribers(t.Context(), "news", 1))
	return directSubscriber{s, alice, bob}
}

// wait starts a reader, and returns once that sleeps or reads. The result is a payload or an error.
func (s directSubscriber) wait(t *testing.T, ctx context.Context) (result <-chan any, isReading bool) {
	t.Helper()
	got := make(chan any, 1)
	go func() {
		var p Publication
		if err := s.next(ctx, &p); err != nil {
			got <- err
			return
		}
		got <- string(p.Payload)
	}()
	check.Eventually(t, "that the subscriber waits", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		isReading = s.handoff.DirectReadState().Reading
		return isReading || s.readers > 0
	})
	return got, isReading
}

// reads publishes until a reader waits in a direct read of bob's connection, and returns its result.
func (s directSubscriber) reads(t *testing.T, ctx context.Context) (result <-chan any) {
	t.Helper()
	check.Eventually(t, "that the subscriber reads by itself", func() (isReading bool) {
		result, isReading = s.wait(t, ctx)
		if !isReading {
			send(t, s.bob.Publish(ctx, "news", []byte("again")))
			expectResult(t, result, "again")
		}
		return isReading
	})
	return result
}

func expectResult(t *testing.T, result <-chan any, want any) {
	t.Helper()
	select {
	case got := <-result:
		err, _ := got.(error)
		wantErr, isError := want.(error)
		if got != want && (!isError || !errors.Is(err, wantErr)) {
			t.Fatalf("got %v, want %v", got, want)
		}
	case <-time.After(waitTimeout):
		t.Fatalf("the subscriber still waits, want %v", want)
	}
}

func TestSubscriberThatReadsHearsEveryPublisher(t *testing.T) {
	cfg := loopbackConfig(t)
	s := newDirectSubscriber(t, cfg)
	carol := startReal(t, cfg)
	ctx := t.Context()
	send(t, carol.WaitSubscribers(ctx, "news", 1))
	for _, publisher := range []*Node{s.bob, carol, s.alice} {
		result := s.reads(t, ctx)
		send(t, publisher.Publish(ctx, "news", []byte(publisher.Name())))
		expectResult(t, result, publisher.Name())
	}
}

func TestSubscriberThatReadsSeesTheEnd(t *testing.T) {
	for _, end := range []string{"context", "subscription", "node"} {
		t.Run(end, func(t *testing.T) {
			s := newDirectSubscriber(t, loopbackConfig(t))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			result := s.reads(t, ctx)
			want := ErrClosed
			switch end {
			case "context":
				cancel()
				want = context.Canceled
			case "subscription":
				send(t, s.Close())
			case "node":
				send(t, s.alice.Close(ctx))
			}
			expectResult(t, result, want)
			if end != "node" { // the connection has a reader again
				send(t, s.bob.Whisper(t.Context(), s.alice.ID(), []byte("hello")))
				awaitEvent(t, s.alice, Whisper, s.bob)
			}
		})
	}
}

func TestSubscriberThatReadsOutlastsThePublisher(t *testing.T) {
	s := newDirectSubscriber(t, loopbackConfig(t))
	ctx := t.Context()
	result := s.reads(t, ctx)
	send(t, s.bob.Close(ctx))
	awaitEvent(t, s.alice, Exit, s.bob)
	send(t, s.alice.Publish(ctx, "news", []byte("alone")))
	expectResult(t, result, "alone")
}

func TestSubscriberThatReadsYieldsToOtherMessages(t *testing.T) {
	s := newDirectSubscriber(t, loopbackConfig(t))
	ctx := t.Context()
	if _, err := s.alice.Subscribe("weather"); err != nil {
		t.Fatal(err)
	}
	send(t, s.bob.WaitSubscribers(ctx, "weather", 1))
	for name, sendOther := range map[string]func() error{
		"a whisper":     func() error { return s.bob.Whisper(ctx, s.alice.ID(), []byte("hello")) },
		"another topic": func() error { return s.bob.Publish(ctx, "weather", []byte("rain")) },
	} {
		result := s.reads(t, ctx)
		send(t, sendOther())
		check.Eventually(t, "that the subscriber stops reading after "+name, func() bool {
			return !s.handoff.IsAssigned()
		})
		send(t, s.bob.Publish(ctx, "news", []byte(name)))
		expectResult(t, result, name)
	}
}

func TestSubscriberThatReadsIsReplaced(t *testing.T) {
	s := newDirectSubscriber(t, loopbackConfig(t))
	ctx := t.Context()
	result := s.reads(t, ctx)
	send(t, s.bob.Publish(ctx, "news", []byte("last")))
	expectResult(t, result, "last")
	send(t, s.bob.Whisper(ctx, s.alice.ID(), []byte("hello")))
	awaitEvent(t, s.alice, Whisper, s.bob)
}

// A subscriber cannot wait for room, so a peer could otherwise make the event queue grow without limit.
func TestSubscriberDoesNotReadWhileTheEventQueueIsFull(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Limits.EventMsgs = 4
	s := newDirectSubscriber(t, cfg)
	ctx := t.Context()
	for range cfg.Limits.EventMsgs {
		send(t, s.bob.Whisper(ctx, s.alice.ID(), []byte("unread")))
	}
	check.Eventually(t, "a full queue", s.alice.events.IsFull)
	for range 4 * directReadAfter {
		result, _ := s.wait(t, ctx)
		send(t, s.bob.Publish(ctx, "news", []byte("more")))
		expectResult(t, result, "more")
		if s.handoff.DirectReadState().Nominated {
			t.Fatal("the subscriber is about to read by itself")
		}
	}
}
