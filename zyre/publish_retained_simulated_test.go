package zyre_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (h *topicHost) retain(t *testing.T, topic string, payloads ...string) {
	t.Helper()
	for _, p := range payloads {
		if err := h.PublishRetained(topic, []byte(p)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestEachNewFilterGetsTheRetainedValuesOnce(t *testing.T) {
	for _, who := range []string{"peer", "publisher"} {
		t.Run(who, func(t *testing.T) {
			withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
				if who == "publisher" {
					sub = pub
				}
				pub.retain(t, "a/1", "old", "one")
				pub.retain(t, "b", "two")
				pub.retain(t, "a/2", "gone", "")
				first := sub.subscribe(t, "a/#")
				second := sub.subscribe(t, "a/#")
				if err := second.Add("#"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
				pub.publish(t, "a/1", "plain")
				pub.retain(t, "a/1", "three", "")
				wantMessages(t, first, "a/1:=one a/1=plain a/1:=three a/1:=")
				wantMessages(t, second, "a/1:=one b:=two a/1=plain a/1:=three a/1:=")
				wantMessages(t, sub.subscribe(t, "#"), "b:=two")
			})
		})
	}
}

func TestRetainedValuesHaveLimits(t *testing.T) {
	long.Only(t) // it fills the limits of 64 MiB and 65,536 values
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		wantError := func(topic string, size int, want error) {
			t.Helper()
			if err := pub.PublishRetained(topic, make([]byte, size)); !errors.Is(err, want) {
				t.Errorf("%d bytes on %s: got %v, want %v", size, topic, err, want)
			}
		}
		wantError("a/#", 1, zyre.ErrInvalidTopic)
		wantError("large", 40<<20, nil)
		wantError("large", 41<<20, nil)
		wantError("second", 24<<20, zyre.ErrTooLarge)
		wantError("large", 0, nil)
		const limit = 65536
		for i := range limit {
			pub.retain(t, fmt.Sprint("t/", i), "x")
		}
		wantError("one-more", 1, zyre.ErrTooLarge)
		wantError("t/0", 2, nil)
		if all := readAll(sub.subscribe(t, "#")); len(all) != limit || pub.Stats().Topics.Retained != limit {
			t.Errorf("got %d of %d values", len(all), pub.Stats().Topics.Retained)
		}
		pub.Close(t.Context())
		wantError("t/0", 1, zyre.ErrClosed)
	})
}

func TestCloseSendsTheLastRetainedValue(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "#")
		pub.retain(t, "large", strings.Repeat("x", 100_000)) // fills the window
		pub.retain(t, "state", "stopping", "stopped")
		if err := pub.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		if all := readAll(s); len(all) < 2 || string(all[len(all)-1].Payload) != "stopped" {
			t.Errorf("%d messages have arrived, and the last value is not the last of them", len(all))
		}
	})
}

func TestStatsCountTopicMessages(t *testing.T) {
	cfg := zyre.Config{Limits: zyre.Limits{SubscriptionMsgs: 2}}
	withTopicHosts(t, cfg, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		read, closed := sub.subscribe(t, "#"), sub.subscribe(t, "a")
		pub.publish(t, "a", "1", "2", "3")
		pub.retain(t, "b", "4")
		time.Sleep(time.Second)
		closed.Close()
		wantMessages(t, read, "(2 dropped) a=3 b:=4")
		if got, want := pub.Stats().Topics, (zyre.TopicStats{Published: 4, Retained: 1}); got != want {
			t.Errorf("publisher: got %+v, want %+v", got, want)
		}
		if got, want := sub.Stats().Topics, (zyre.TopicStats{Delivered: 2, Dropped: 3}); got != want {
			t.Errorf("subscriber: got %+v, want %+v", got, want)
		}
	})
}
