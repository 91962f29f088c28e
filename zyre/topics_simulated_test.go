package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// topicHost is a simulated host whose node the test uses directly. It never reads its events.
type topicHost struct {
	*zyre.Node
	host *zyretest.Host
	log  hosttest.Buffer
}

// addTopicHost adds a host, and lets it connect to the others.
func addTopicHost(lan *zyretest.LAN, name string, cfg zyre.Config) *topicHost {
	h := new(topicHost)
	cfg.Name = name
	cfg.Logger = slog.New(slog.NewTextHandler(&h.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	h.host = lan.Host(name, func(ctx context.Context, _ string) (err error) {
		if h.Node, err = zyre.Start(ctx, cfg); err != nil {
			return err
		}
		<-ctx.Done()
		h.Close(ctx)
		return nil
	})
	time.Sleep(2 * time.Second)
	return h
}

// withTopicHosts simulates a publisher and a subscriber.
func withTopicHosts(t *testing.T, cfg zyre.Config, test func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		test(t, lan, addTopicHost(lan, "pub", cfg), addTopicHost(lan, "sub", cfg))
	})
}

// subscribe subscribes, and lets the publishers learn of it.
func (h *topicHost) subscribe(t *testing.T, filter string) *zyre.Subscription {
	t.Helper()
	s, err := h.Subscribe(filter)
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(100 * time.Millisecond)
	return s
}

func (h *topicHost) publish(t *testing.T, topic string, payloads ...string) {
	t.Helper()
	for _, p := range payloads {
		if err := h.Publish(t.Context(), topic, []byte(p)); err != nil {
			t.Fatal(err)
		}
	}
}

// readAll returns the messages that arrive within a minute.
func readAll(s *zyre.Subscription) (all []zyre.Publication) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for m, err := range s.Messages(ctx) {
		if err == nil {
			all = append(all, m)
		}
	}
	return all
}

// wantMessages compares what arrives with a text such as "a=1 (2 dropped) a=4". A retained value is "a:=1".
func wantMessages(t *testing.T, s *zyre.Subscription, want string) {
	t.Helper()
	var words []string
	for _, m := range readAll(s) {
		if m.Dropped > 0 {
			words = append(words, fmt.Sprintf("(%d dropped)", m.Dropped))
		}
		if m.AfterGap {
			words = append(words, "(gap)")
		}
		if m.Retained {
			m.Topic += ":"
		}
		words = append(words, m.Topic+"="+string(m.Payload))
	}
	if got := strings.Join(words, " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyMatchingNodesGetAMessageOnce(t *testing.T) {
	withLeafPublisher(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		other := addTopicHost(lan, "other", zyre.Config{})
		plain := addTopicHost(lan, "plain", zyre.Config{})
		all, kitchen, own := sub.subscribe(t, "home/#"), sub.subscribe(t, "+/kitchen"), pub.subscribe(t, "home/hall")
		garden := other.subscribe(t, "garden/#")
		var sent sync.Map // bytes by peer
		pub.Observe(zyre.Observer{Message: func(m zyre.Message) {
			if m.Sent {
				total, _ := sent.LoadOrStore(m.Peer, new(atomic.Int64))
				total.(*atomic.Int64).Add(int64(m.Bytes))
			}
		}})
		payload := strings.Repeat("x", 1000)
		pub.publish(t, "home/kitchen", payload) // before the publisher knows any filter
		pub.publish(t, "home/hall", "2")
		wantMessages(t, all, "home/kitchen="+payload+" home/hall=2")
		wantMessages(t, kitchen, "home/kitchen="+payload)
		wantMessages(t, own, "home/hall=2")
		wantMessages(t, garden, "")
		for h, thousands := range map[*topicHost]int64{sub: 1, other: 0} {
			if total, _ := sent.Load(h.ID()); total.(*atomic.Int64).Load()/1000 != thousands {
				t.Errorf("%s was sent %d bytes", h.Name(), total.(*atomic.Int64).Load())
			}
		}
		if _, ok := sent.Load(plain.ID()); ok {
			t.Error("a node without subscriptions was sent a message")
		}
		all.Close()
		kitchen.Close()
		time.Sleep(time.Second)
		sent.Clear()
		pub.publish(t, "home/kitchen", "3")
		time.Sleep(time.Second)
		if _, ok := sent.Load(sub.ID()); ok {
			t.Error("a closed subscription still causes traffic")
		}
	})
}

func TestPayloadsBelongToTheirReceivers(t *testing.T) {
	for _, size := range []int{1, 20 << 10, 100 << 10} {
		withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
			for _, own := range [][]*zyre.Subscription{{pub.subscribe(t, "a")}, {pub.subscribe(t, "b"), pub.subscribe(t, "b")}} {
				topic := string(rune('a' + len(own) - 1))
				subs := append(own, sub.subscribe(t, topic), sub.subscribe(t, topic))
				payload := bytes.Repeat([]byte{1}, size)
				pub.Publish(t.Context(), topic, payload)
				clear(payload)
				for i, s := range subs {
					for m, err := range s.Messages(t.Context()) {
						if err != nil || bytes.Count(m.Payload, []byte{1}) != size || m.Peer != pub.ID() || m.Name != "pub" {
							t.Fatalf("%d bytes, subscription %d: from %q, error %v, or a changed payload", size, i, m.Name, err)
						}
						clear(m.Payload)
						break
					}
				}
			}
		})
	}
}

func TestAFullSubscriptionDropsItsOldestMessages(t *testing.T) {
	cfg := zyre.Config{Limits: zyre.Limits{SubscriptionMsgs: 3, SubscriptionBytes: 12}}
	withTopicHosts(t, cfg, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		remote, local, other := sub.subscribe(t, "a"), pub.subscribe(t, "a"), sub.subscribe(t, "b")
		pub.publish(t, "b", "0")
		pub.publish(t, "a", "1", "2", "3", "4", "5")
		time.Sleep(time.Second)
		wantMessages(t, remote, "(2 dropped) a=3 a=4 a=5")
		wantMessages(t, local, "(2 dropped) a=3 a=4 a=5")
		wantMessages(t, other, "b=0")
		pub.publish(t, "a", "6", "seven", "eight")
		time.Sleep(time.Second)
		wantMessages(t, remote, "(1 dropped) a=seven a=eight")
	})
}

// A slow link applies backpressure, and Close flushes what is queued.
func TestPublishOverASlowLink(t *testing.T) {
	cfg := zyre.Config{Limits: zyre.Limits{QueueBytes: 64 << 10}}
	withTopicHosts(t, cfg, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "#")
		link := zyretest.Link{Rate: 125_000, Delay: 500 * time.Millisecond}
		lan.SetLink(pub.host, sub.host, link)
		lan.SetLink(sub.host, pub.host, link)
		const count = 3000
		timeouts := 0
		for i := 0; i < count; {
			short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			err := pub.Publish(short, "t/"+strconv.Itoa(i/10%3), fmt.Appendf(nil, "%1000d", i))
			cancel()
			switch {
			case err == nil:
				i++
			case errors.Is(err, zyre.ErrSlowPeer) && errors.Is(err, context.DeadlineExceeded):
				timeouts++
			default:
				t.Fatal(err)
			}
		}
		if err := pub.Close(t.Context()); err != nil || timeouts == 0 {
			t.Errorf("Close returns %v, after %d timeouts", err, timeouts)
		}
		got := readAll(s)
		for i, m := range got {
			if strings.TrimSpace(string(m.Payload)) != strconv.Itoa(i) {
				t.Fatalf("message %d is %s", i, bytes.TrimSpace(m.Payload))
			}
		}
		if len(got) != count {
			t.Errorf("%d of %d messages arrived", len(got), count)
		}
	})
}

func TestAVanishedSubscriberDelaysOthersOnlyForSlowPeer(t *testing.T) {
	cfg := zyre.Config{SlowPeer: 3 * time.Second, Limits: zyre.Limits{QueueBytes: 64 << 10}}
	withTopicHosts(t, cfg, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		gone := addTopicHost(lan, "gone", cfg)
		gone.subscribe(t, "a")
		s := sub.subscribe(t, "a")
		pub.WaitSubscribers(t.Context(), "a", 2)
		gone.host.PowerOff()
		start := time.Now()
		pub.publish(t, "a", slices.Repeat([]string{strings.Repeat("x", 10_000)}, 200)...)
		if took := time.Since(start); took < cfg.SlowPeer || took > 2*cfg.SlowPeer {
			t.Errorf("publishing took %v", took)
		}
		if got := len(readAll(s)); got != 200 {
			t.Errorf("%d messages arrived", got)
		}
	})
}

func TestTheFirstMessageSurvivesAnImmediateClose(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "a")
		pub.publish(t, "a", "1")
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := pub.Close(canceled); err != nil {
			t.Error(err)
		}
		wantMessages(t, s, "a=1")
	})
}

func TestAReplyToARequestIsNotMissed(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		go func() {
			for ev, err := range pub.Events(t.Context()) {
				if err == nil && ev.Kind == zyre.Whisper {
					pub.Publish(t.Context(), string(ev.Frames[0]), []byte("reply"))
				}
			}
		}()
		for i := range 5 {
			topic := strconv.Itoa(i) + strings.Repeat("x", 1000)
			s, _ := sub.Subscribe(topic)
			sub.Whisper(t.Context(), pub.ID(), []byte(topic))
			wantMessages(t, s, topic+"=reply")
			s.Close() // its removal has to share the whispers with the next filter
		}
	})
}

func TestSubscriptionsOutliveAPartitionAndARestart(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "a")
		pub.publish(t, "a", "1")
		wantMessages(t, s, "a=1")
		lan.Partition(sub.host)
		time.Sleep(time.Minute)
		pub.publish(t, "a", "lost")
		time.AfterFunc(time.Second, lan.Heal)
		if err := pub.WaitSubscribers(t.Context(), "a", 1); err != nil {
			t.Fatal(err)
		}
		pub.publish(t, "a", "2")
		wantMessages(t, s, "(gap) a=2")
		pub.host.Kill()
		pub.host.Start()
		time.Sleep(time.Minute)
		pub.publish(t, "a", "3")
		wantMessages(t, s, "a=3")
	})
}

func TestWaitSubscribersCountsNodes(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		sub.subscribe(t, "a")
		sub.subscribe(t, "#")
		short, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := pub.WaitSubscribers(short, "a", 2); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("two subscriptions of one node: %v", err)
		}
		time.AfterFunc(time.Second, func() { pub.Subscribe("+") })
		if err := pub.WaitSubscribers(t.Context(), "a", 2); err != nil {
			t.Error(err)
		}
		time.AfterFunc(time.Second, func() { pub.Close(context.Background()) })
		if err := pub.WaitSubscribers(t.Context(), "a", 3); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("during Close: %v", err)
		}
	})
}

func TestPublishResumesWhenTheBlockingPeerExits(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		pub := addTopicHost(lan, "pub", smallHold)
		mute := addTopicHost(lan, "mute", zyre.Config{Groups: []string{naming.TopicGroup}})
		pub.publish(t, "a", strings.Repeat("x", 2<<20)) // fills the outbox for mute, which never sends its filters
		time.AfterFunc(time.Second, func() { mute.Close(t.Context()) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		start := time.Now()
		err := pub.Publish(ctx, "a", nil)
		if took := time.Since(start); err != nil || took.Truncate(time.Second) != time.Second {
			t.Errorf("Publish returned %v after %v, want nil after 1 s", err, took)
		}
	})
}
