package zyre_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestBothSidesReportLostPublications(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		first, second := sub.subscribe(t, "a/#"), sub.subscribe(t, "a/state")
		pub.publish(t, "a/event", "1", "2", "3")
		wantMessages(t, first, "a/event=1 a/event=2 a/event=3")
		lost := make(chan int, 1)
		stop := pub.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
			if ev.Kind == zyre.Exit {
				lost <- ev.Lost
			}
		}})
		lan.Partition(sub.host)
		const events = 1000
		for range events {
			pub.publish(t, "a/event", "lost")
		}
		pub.retain(t, "a/state", "on")
		if got := <-lost; got != events+1 || pub.Stats().Lost != events+1 {
			t.Errorf("EXIT reports %d lost messages and Stats %d, want %d", got, pub.Stats().Lost, events+1)
		}
		stop()
		time.Sleep(time.Minute)
		lan.Heal()
		time.Sleep(time.Minute)
		pub.publish(t, "a/event", "4")
		wantMessages(t, first, "(gap) a/state:=on a/event=4")
		wantMessages(t, second, "(gap) a/state:=on")
		wantMessages(t, sub.subscribe(t, "#"), "a/state:=on")
	})
}

func TestARequestWaitsForAnEarlierSubscribe(t *testing.T) {
	cfg := zyre.Config{Groups: []string{"all"}, Limits: zyre.Limits{QueueBytes: 4 << 10}}
	requests := map[string]func(ctx context.Context, from *topicHost, to zyre.ID) error{
		"whisper": func(ctx context.Context, from *topicHost, to zyre.ID) error {
			return from.Whisper(ctx, to, []byte("?"))
		},
		"shout": func(ctx context.Context, from *topicHost, _ zyre.ID) error {
			return from.Shout(ctx, "all", []byte("?"))
		},
	}
	for name, request := range requests {
		t.Run(name, func(t *testing.T) {
			withTopicHosts(t, cfg, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
				sub.subscribe(t, "other")
				pub.publish(t, "start", "watching")
				time.Sleep(time.Second)
				topic := string(bytes.Repeat([]byte("x"), 1000))
				go func() {
					for ev, err := range pub.Events(t.Context()) {
						if err == nil && len(ev.Frames) == 1 && string(ev.Frames[0]) == "?" {
							pub.Publish(t.Context(), topic, []byte("reply"))
						}
					}
				}()
				// The queue ends up with room for the request, but not for the filter.
				lan.SetLink(sub.host, pub.host, zyretest.Link{Rate: 200_000})
				filling, cancel := context.WithTimeout(t.Context(), time.Millisecond)
				defer cancel()
				for filling.Err() == nil {
					sub.Whisper(filling, pub.ID(), make([]byte, 900))
				}
				s, _ := sub.Subscribe(topic)
				if err := request(t.Context(), sub, pub.ID()); err != nil {
					t.Fatal(err)
				}
				if all := readAll(s); len(all) != 1 {
					t.Errorf("got %d replies, want 1", len(all))
				}
			})
		})
	}
}

// The protocol lets a publisher of another implementation report that it has dropped messages.
func TestAGapOfThePublisherIsReportedOncePerSession(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "a")
		if err := pub.WaitSubscribers(t.Context(), "a", 1); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"(gap) a=1", "a=1"} {
			if err := pub.Whisper(t.Context(), sub.ID(), []byte("ZTOP1 GAP"), []byte("3")); err != nil {
				t.Fatal(err)
			}
			pub.publish(t, "a", "1")
			wantMessages(t, s, want)
		}
	})
}
