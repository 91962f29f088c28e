package zyre_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestALowLimitAffectsOnlyItsSubscriber(t *testing.T) {
	const long = "longer than some limits allow"
	for _, c := range []struct {
		limits  zyre.Limits
		gets    string
		warning string
	}{
		{zyre.Limits{Message: 1}, "", "too low for any topic message"},
		{zyre.Limits{Message: 8}, "", "too low for any topic message"},
		{zyre.Limits{Frames: 1}, "", "too low for any topic message"},
		{zyre.Limits{Message: 32}, "a=1 a=2", "misses topic messages"},
	} {
		t.Run(fmt.Sprint(c.limits.Message, ",", c.limits.Frames), func(t *testing.T) {
			withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
				usual := sub.subscribe(t, "a")
				low := addTopicHost(lan, "low", zyre.Config{Limits: c.limits}).subscribe(t, "#")
				pub.publish(t, "a", "1", long)
				time.Sleep(time.Second)
				pub.publish(t, "a", long, "2")
				start := time.Now()
				if err := pub.Close(t.Context()); err != nil || time.Since(start) > time.Second {
					t.Errorf("Close returns %v after %v", err, time.Since(start))
				}
				wantMessages(t, usual, "a=1 a="+long+" a="+long+" a=2")
				wantMessages(t, low, c.gets)
				if !strings.Contains(pub.log.String(), c.warning) {
					t.Errorf("the log has %q, want %q", pub.log.String(), c.warning)
				}
			})
		})
	}
}

func TestALowLimitLosesNoFilters(t *testing.T) {
	low := zyre.Config{Limits: zyre.Limits{Message: 100}}
	for name, c := range map[string]struct{ pub, sub zyre.Config }{"subscriber": {sub: low}, "publisher": {pub: low}} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				s := addTopicHost(lan, "sub", c.sub).subscribe(t, "a")
				var want []string
				for i := range 200 {
					topic := "f/" + strconv.Itoa(i)
					if err := s.Add(topic); err != nil {
						t.Fatal(err)
					}
					want = append(want, topic+"=1")
				}
				pub := addTopicHost(lan, "pub", c.pub)
				if err := pub.WaitSubscribers(t.Context(), "f/99", 1); err != nil { // the last in sorted order
					t.Fatal(err)
				}
				for i := range 200 {
					pub.publish(t, "f/"+strconv.Itoa(i), "1")
				}
				wantMessages(t, s, strings.Join(want, " "))
			})
		})
	}
}

// One turn of the flusher has many whispers for such a subscriber, and the node's queue has room for only some.
func TestALowLimitKeepsTheOrder(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		pub := addTopicHost(lan, "pub", zyre.Config{Limits: zyre.Limits{QueueBytes: 500}})
		s := addTopicHost(lan, "low", zyre.Config{Limits: zyre.Limits{Message: 100}}).subscribe(t, "a")
		if err := pub.WaitSubscribers(t.Context(), "a", 1); err != nil {
			t.Fatal(err)
		}
		var want []string
		for i := range 1000 {
			payload := strconv.Itoa(i) + strings.Repeat("x", i%2*80)
			pub.publish(t, "a", payload)
			want = append(want, "a="+payload)
		}
		wantMessages(t, s, strings.Join(want, " "))
	})
}

func TestASubscriberOverItsBudgetMissesNothing(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "first")
		for i := range 6000 {
			if err := s.Add(fmt.Sprintf("%01000d", i)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Add("last"); err != nil {
			t.Fatal(err)
		}
		for _, topic := range []string{"first", "unwanted", "last"} {
			pub.publish(t, topic, "1")
			time.Sleep(time.Second)
		}
		wantMessages(t, s, "first=1 last=1")
		if !strings.Contains(pub.log.String(), "will be sent every message") {
			t.Errorf("the log has %q", pub.log.String())
		}
	})
}
