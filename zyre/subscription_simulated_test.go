package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func lastError(ctx context.Context, s *zyre.Subscription) (count int, last error) {
	for _, err := range s.Messages(ctx) {
		if last = err; err == nil {
			count++
		}
	}
	return count, last
}

func TestHowSubscriptionsEnd(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		waiting, closed, kept := sub.subscribe(t, "b"), sub.subscribe(t, "a"), sub.subscribe(t, "a")
		pub.publish(t, "a", "1", "2")
		time.AfterFunc(time.Second, func() { waiting.Close() })
		if _, err := lastError(t.Context(), waiting); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("a waiting reader gets %v", err)
		}
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if n, err := lastError(canceled, kept); n != 0 || err != context.Canceled {
			t.Errorf("with a canceled context: %d messages, %v", n, err)
		}
		closed.Close()
		if n, err := lastError(t.Context(), closed); n != 0 || !errors.Is(err, zyre.ErrClosed) || closed.Close() != nil {
			t.Errorf("after Close: %d messages, %v", n, err)
		}
		sub.Close(t.Context())
		if n, err := lastError(t.Context(), kept); n != 2 || !errors.Is(err, zyre.ErrClosed) || kept.Close() != nil {
			t.Errorf("after the node has closed: %d messages, %v", n, err)
		}
	})
}

func TestASubscriptionWithSeveralFilters(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "a/#")
		pub.WaitSubscribers(t.Context(), "a", 1)
		if err := errors.Join(s.Add("+/b"), s.Add("+/b"), pub.WaitSubscribers(t.Context(), "c/b", 1)); err != nil {
			t.Fatal(err)
		}
		for _, topic := range []string{"c/b", "a", "a/b", "c", "c/b"} {
			pub.publish(t, topic, "")
		}
		wantMessages(t, s, "c/b= a= a/b= c/b=")
		if err := s.Add("#/a"); !errors.Is(err, zyre.ErrInvalidTopic) {
			t.Errorf("an invalid filter: %v", err)
		}
		s.Close()
		if err := s.Add("c"); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("after Close: %v", err)
		}
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := sub.WaitSubscribers(short, "a/b", 1); err == nil {
			t.Error("a filter outlives its subscription")
		}
	})
}

func TestTopicErrors(t *testing.T) {
	withTopicHosts(t, zyre.Config{Limits: zyre.Limits{Message: 2000}}, func(t *testing.T, lan *zyretest.LAN, pub, unused *topicHost) {
		ctx := t.Context()
		want := func(err, kind error, text string) {
			t.Helper()
			if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
				t.Errorf("got %v, want %v with %q", err, kind, text)
			}
		}
		small := addTopicHost(lan, "small", zyre.Config{Limits: zyre.Limits{Message: 1000}})
		s := small.subscribe(t, "a")
		pub.WaitSubscribers(ctx, "a", 1)
		pub.publish(t, "a", strings.Repeat("x", 985)) // only small's limit is exceeded
		want(pub.Publish(ctx, "b", make([]byte, 1985)), zyre.ErrTooLarge, "2000 at this node")
		pub.publish(t, "b", strings.Repeat("x", 1984))
		pub.publish(t, "a", strings.Repeat("x", 984), "")
		wantMessages(t, s, "a="+strings.Repeat("x", 984)+" a=")
		want(pub.Publish(ctx, "a/#", nil), zyre.ErrInvalidTopic, "wildcards")
		want(pub.WaitSubscribers(ctx, "", 0), zyre.ErrInvalidTopic, "empty")
		_, err := pub.Subscribe("a#")
		want(err, zyre.ErrInvalidTopic, "whole level")
		want(small.Leave("@topics/#"), zyre.ErrInvalidGroup, "subscriptions")
		for _, v := range []any{func() {}, "caf\xe9", struct{ hidden int }{1}} {
			if err := pub.PublishJSON(ctx, "a", v); err == nil {
				t.Errorf("PublishJSON accepts %T", v)
			}
		}
		if err := (zyre.Publication{Topic: "a", Payload: []byte("{")}).Decode(new(int)); err == nil {
			t.Error("Decode accepts malformed JSON")
		}
		canceled, cancel := context.WithCancel(ctx)
		cancel()
		want(pub.Publish(canceled, "a", nil), context.Canceled, "")
		for _, h := range []*topicHost{pub, unused} {
			h.Close(ctx)
			want(h.Publish(ctx, "a", nil), zyre.ErrClosed, "")
			_, err = h.Subscribe("a")
			want(err, zyre.ErrClosed, "")
		}
	})
}

func TestConcurrentReadersShareMessages(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "jobs")
		done := pub.subscribe(t, "done")
		var readers sync.WaitGroup
		for range 3 {
			readers.Go(func() {
				for m := range s.Messages(t.Context()) {
					sub.Publish(t.Context(), "done", m.Payload)
					break // so each of the others has to be woken
				}
			})
		}
		time.Sleep(time.Second)
		pub.publish(t, "jobs", "x", "x", "x", "4")
		readers.Wait()
		wantMessages(t, done, "done=x done=x done=x")
		wantMessages(t, s, "jobs=4")
	})
}

func TestTopicRules(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mesh := meshtest.NewRoster(t, "s1 write topic:home/{name}\nrogue write topic:open", "s1", "rogue", "gw")
		s1 := addTopicHost(lan, "s1", mesh.Config("s1"))
		gw := addTopicHost(lan, "gw", mesh.Config("gw"))
		rogue := addTopicHost(lan, "rogue", mesh.Unchecked("rogue"))
		s, late, own := gw.subscribe(t, "#"), gw.subscribe(t, "#"), s1.subscribe(t, "home/#")
		if err := s1.Publish(t.Context(), "home/gw", nil); !errors.Is(err, roster.ErrDenied) || !strings.Contains(err.Error(), `s1 may not write "topic:home/gw"`) {
			t.Errorf("got %v", err)
		}
		if err := s1.Publish(t.Context(), "#", nil); !errors.Is(err, zyre.ErrInvalidTopic) {
			t.Errorf("got %v", err)
		}
		s1.publish(t, "home/s1/temp", "1")
		time.Sleep(time.Second)
		rogue.publish(t, "home/s1/temp", "forged")
		rogue.publish(t, "open", "2")
		wantMessages(t, s, "home/s1/temp=1 open=2")
		wantMessages(t, own, "home/s1/temp=1")
		if log := gw.log.String(); !strings.Contains(log, "member=rogue verb=write object=topic:home/s1/temp") {
			t.Errorf("the log has %q", log)
		}

		// A queued message needs the permission that its publisher has when it is read.
		mesh.SetRules("rogue write topic:open")
		time.Sleep(10 * time.Second)
		wantMessages(t, late, "open=2")
	})
}

// watch returns the first count events of WatchPeers, and runs step after each.
func watch(ctx context.Context, n *zyre.Node, count int, step func(i int)) (events []string) {
	for ev, err := range n.WatchPeers(ctx) {
		if err != nil {
			return append(events, err.Error())
		}
		events = append(events, fmt.Sprint(ev.Kind, " ", ev.Name))
		if len(events) == count {
			break
		}
		step(len(events))
	}
	return events
}

func TestWatchPeers(t *testing.T) {
	withTopicHosts(t, zyre.Config{Groups: []string{"G"}}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		got := watch(t.Context(), pub.Node, 9, func(i int) {
			switch i {
			case 1:
				addTopicHost(lan, "new", zyre.Config{Groups: []string{"G"}})
			case 2:
				sub.Close(t.Context())
				time.Sleep(time.Second)
				pub.Close(t.Context())
			}
		})
		if want := "ENTER sub, ENTER new, EXIT sub, " + zyre.ErrClosed.Error(); strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if ev, _ := pub.Recv(t.Context()); ev.Kind != zyre.Enter || ev.Name != "sub" {
			t.Errorf("the first event of Recv is %v", ev)
		}
		if got := watch(t.Context(), pub.Node, 9, nil); len(got) != 1 || got[0] != zyre.ErrClosed.Error() {
			t.Errorf("on a closed node: %q", got)
		}
		alone := addTopicHost(lan, "alone", zyre.Config{BeaconPort: -1})
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := watch(short, alone.Node, 9, nil); len(got) != 1 || got[0] != context.DeadlineExceeded.Error() {
			t.Errorf("without peers: %q", got)
		}
	})
}

// readBurst publishes a burst to a reader that takes 300,000 messages a second. It returns how many were dropped.
func readBurst(t *testing.T, pub *topicHost, s *zyre.Subscription) (dropped int) {
	const count, perMillisecond = 40_000, 300
	time.AfterFunc(time.Second, func() {
		for range count {
			if err := pub.Publish(t.Context(), "a", make([]byte, 64)); err != nil {
				t.Error(err)
			}
		}
	})
	received := 0
	for m, err := range s.Messages(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		dropped += m.Dropped
		if received++; received+dropped == count {
			break
		}
		if received%perMillisecond == 0 {
			time.Sleep(time.Millisecond)
		}
	}
	return dropped
}

func TestAFastReaderSetsThePaceOnlyIfNothingElseWouldWait(t *testing.T) {
	for _, c := range []struct {
		name            string
		readsEvents     bool
		filter, handled string
		isPaced         bool
	}{
		{name: "one subscription", isPaced: true},
		{name: "a roster", handled: naming.RosterPrefix, isPaced: true},
		{name: "whispers", readsEvents: true},
		{name: "another subscription", filter: "b"},
		{name: "another layer", handled: "CALL "},
	} {
		t.Run(c.name, func(t *testing.T) {
			cfg := zyre.Config{Discard: !c.readsEvents, Limits: zyre.Limits{SubscriptionMsgs: 16 << 10}}
			withTopicHosts(t, cfg, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
				if c.filter != "" {
					sub.subscribe(t, c.filter)
				}
				if c.handled != "" {
					if _, err := sub.Handle(c.handled, func(*zyre.Event) {}); err != nil {
						t.Fatal(err)
					}
				}
				if dropped := readBurst(t, pub, sub.subscribe(t, "a")); (dropped == 0) != c.isPaced {
					t.Errorf("%d messages were dropped", dropped)
				}
			})
		})
	}
}

func TestAReaderThatPublishesDoesNotWaitForItself(t *testing.T) {
	const backlog = 2048
	cfg := zyre.Config{Discard: true, Limits: zyre.Limits{SubscriptionMsgs: 2 * backlog}}
	withTopicHosts(t, cfg, func(t *testing.T, _ *zyretest.LAN, _, sub *topicHost) {
		s := sub.subscribe(t, "a")
		readAll(s)
		sub.publish(t, "a", make([]string, backlog)...)
		began := time.Now()
		left := 2 * backlog
		for range s.Messages(t.Context()) {
			sub.publish(t, "a", "")
			if left--; left == 0 {
				break
			}
		}
		if took := time.Since(began); took > 0 {
			t.Errorf("the backlog did not grow, but the reader has waited for %v", took)
		}
	})
}
