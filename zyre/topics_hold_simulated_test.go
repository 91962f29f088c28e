package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// smallHold leaves each member that has not sent its filters the smallest hold, which is 1 MiB.
var smallHold = zyre.Config{Discard: true, Limits: zyre.Limits{QueueBytes: 4 << 20}}

// muteMember is a member of the topic group that never sends its filters.
var muteMember = zyre.Config{Discard: true, Groups: []string{naming.TopicGroup}}

// withLeafPublisher simulates a subscriber, and a publisher that asks for filters only when it first publishes.
func withLeafPublisher(t *testing.T, cfg zyre.Config, test func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		leaf := cfg
		leaf.Leaf = true
		test(t, lan, addTopicHost(lan, "pub", leaf), addTopicHost(lan, "sub", cfg))
	})
}

// countReceived counts the bytes of the messages that h receives from now on.
func (h *topicHost) countReceived() *atomic.Int64 {
	bytes := new(atomic.Int64)
	h.Observe(zyre.Observer{Message: func(m zyre.Message) {
		if !m.Sent {
			bytes.Add(int64(m.Bytes))
		}
	}})
	return bytes
}

// publishBulk publishes count messages of 100 kB, and returns how long that took.
func (h *topicHost) publishBulk(t *testing.T, topic string, count int) time.Duration {
	t.Helper()
	start := time.Now()
	h.publish(t, topic, slices.Repeat([]string{strings.Repeat("x", 100_000)}, count)...)
	return time.Since(start)
}

// A leaf asks for filters at its first publication, so an outage at that time delays the answer.
func TestFirstPublicationsSurviveAnOutage(t *testing.T) {
	for seed := range uint64(16) {
		zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
			random := rand.New(rand.NewPCG(seed, 0))
			cfg := smallHold
			cfg.Leaf = seed&4 == 0 // a leaf cannot reach a node behind a firewall
			pub, sub := addTopicHost(lan, "pub", cfg), addTopicHost(lan, "sub", smallHold)
			if seed&4 != 0 { // The next session uses a reverse connection.
				sub.host.Stop()
				sub.host.BlockIncoming(true)
				sub.host.Start()
				time.Sleep(5 * time.Second)
			}
			s := sub.subscribe(t, "wanted/#")
			if seed&1 != 0 {
				lan.Cut(pub.host, sub.host)
			}
			if seed&2 != 0 || seed&1 == 0 {
				lan.Cut(sub.host, pub.host)
			}
			time.AfterFunc(time.Duration(4000+random.IntN(8000))*time.Millisecond, lan.Heal)
			want := publishAtRandom(t, pub, random)
			if seed&8 != 0 {
				check.NoError(t, pub.Flush(t.Context()))
				pub.host.PowerOff()
			} else {
				check.NoError(t, pub.Close(t.Context()))
			}
			want.compare(t, readAll(s))
		})
	}
}

// history lists what a subscriber has to receive. Each payload begins with the number of its publication.
type history struct {
	messages []int          // the ordinary ones
	values   map[int]int    // for each of them, the value of its topic at that time, or 0
	last     map[string]int // the last value of each topic
}

// publishAtRandom publishes about 3 MB of messages and values, a third of them outside "wanted/#".
func publishAtRandom(t *testing.T, pub *topicHost, random *rand.Rand) history {
	h := history{values: map[int]int{}, last: map[string]int{}}
	for i := 1; i <= 120; i++ {
		topic := []string{"wanted/", "wanted/", "other/"}[random.IntN(3)] + strconv.Itoa(random.IntN(4))
		isWanted := strings.HasPrefix(topic, "wanted/")
		if random.IntN(4) == 0 {
			pub.retain(t, topic, strconv.Itoa(i))
			if isWanted {
				h.last[topic] = i
			}
			continue
		}
		pub.publish(t, topic, fmt.Sprintf("%-*d", random.IntN(64_000), i))
		if isWanted {
			h.messages = append(h.messages, i)
			h.values[i] = h.last[topic]
		}
		time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
	}
	return h
}

func (h history) compare(t *testing.T, received []zyre.Publication) {
	t.Helper()
	var messages []int
	last, newest := map[string]int{}, map[string]int{}
	for _, m := range received {
		i, _ := strconv.Atoi(strings.TrimSpace(string(m.Payload)))
		if m.AfterGap || i <= newest[m.Topic] {
			t.Errorf("on %s, %d follows %d, with AfterGap %t", m.Topic, i, newest[m.Topic], m.AfterGap)
		}
		newest[m.Topic] = i
		if m.Retained {
			last[m.Topic] = i
			continue
		}
		messages = append(messages, i)
		check.Equal(t, fmt.Sprint("the value before message ", i), last[m.Topic], h.values[i])
	}
	check.Equal(t, "messages", fmt.Sprint(messages), fmt.Sprint(h.messages))
	check.Equal(t, "last values", fmt.Sprint(last), fmt.Sprint(h.last))
}

func TestALateAnswerSparesBystandersTheTraffic(t *testing.T) {
	withLeafPublisher(t, zyre.Config{Discard: true}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		sub.subscribe(t, "other")
		sub.subscribe(t, "newer") // This withdraws its preview.
		outsider := addTopicHost(lan, "outsider", zyre.Config{Discard: true})
		toSub, toOutsider := sub.countReceived(), outsider.countReceived()
		lan.Partition(pub.host)
		check.Equal(t, "the time to publish", pub.publishBulk(t, "a", 100), 0)
		time.Sleep(20 * time.Second)
		lan.Heal()
		check.NoError(t, pub.Flush(t.Context()))
		if got := toSub.Load(); got < 100_000 || got > 400_000 {
			t.Errorf("a subscriber of another topic was sent %d bytes of 10 MB, want a few messages", got)
		}
		check.Equal(t, "bytes sent to a node without subscriptions", toOutsider.Load(), 0)
	})
}

func TestAMemberThatNeverAnswers(t *testing.T) {
	withLeafPublisher(t, smallHold, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		toMute := addTopicHost(lan, "mute", muteMember).countReceived()
		s := sub.subscribe(t, "a")
		if took := pub.publishBulk(t, "a", 100); took < 5*time.Second || took > 6*time.Second {
			t.Errorf("publishing took %v", took)
		}
		if got := len(readAll(s)); got != 100 || !strings.Contains(pub.log.String(), "has not sent its filters") {
			t.Errorf("%d messages arrived, and the log has %q", got, pub.log.String())
		}
		check.Equal(t, "messages sent to the member", toMute.Load()/100_000, 100)
		pub.publishBulk(t, "a", 5)
		start := time.Now()
		if err := pub.Close(t.Context()); err != nil || time.Since(start) > time.Second {
			t.Errorf("Close returns %v after %v", err, time.Since(start))
		}

		second := addTopicHost(lan, "second", zyre.Config{Leaf: true})
		second.publish(t, "a", "1")
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := second.Close(canceled); !errors.Is(err, zyre.ErrUnconfirmed) || !strings.Contains(err.Error(), "mute") {
			t.Errorf("Close returns %v", err)
		}
	})
}

func TestAMemberThatVanishesBeforeItAnswersIsDisconnected(t *testing.T) {
	withLeafPublisher(t, smallHold, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		gone := addTopicHost(lan, "gone", smallHold)
		gone.subscribe(t, "a")
		s := sub.subscribe(t, "a")
		gone.host.PowerOff()
		if took := pub.publishBulk(t, "a", 100); took > 17*time.Second {
			t.Errorf("publishing took %v, want 5 s and SlowPeer", took)
		}
		check.Equal(t, "messages at the other subscriber", len(readAll(s)), 100)
		if err := pub.Flush(t.Context()); !errors.Is(err, zyre.ErrUnconfirmed) || pub.Stats().Lost < 50 {
			t.Errorf("Flush returns %v, and Stats.Lost is %d", err, pub.Stats().Lost)
		}
	})
}

// The member has acknowledged the question, so only the publications can make Close fail.
func TestCloseReportsWhatAMemberMissesBeforeItAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		before  time.Duration // between the publications and Close
		timeout time.Duration
		end     func(*zyretest.Host)
	}{
		"crash during the hold": {0, time.Minute, (*zyretest.Host).Kill},
		"outage":                {0, time.Minute, (*zyretest.Host).PowerOff},
		"deadline":              {0, 7 * time.Second, (*zyretest.Host).PowerOff},
		"outage while overdue":  {7 * time.Second, time.Minute, (*zyretest.Host).PowerOff},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				pub, member := addTopicHost(lan, "pub", zyre.Config{}), addTopicHost(lan, "mute", muteMember)
				pub.publishBulk(t, "a", 10)
				time.AfterFunc(time.Second, func() { c.end(member.host) })
				time.Sleep(c.before)
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				if err := pub.Close(ctx); !errors.Is(err, zyre.ErrUnconfirmed) || pub.Stats().Lost < 10 {
					t.Errorf("Close returns %v, and Stats.Lost is %d, want all 10", err, pub.Stats().Lost)
				}
			})
		})
	}
}

// addSlowMuteMember adds a member that never sends its filters, and receives one event every 100 ms.
func addSlowMuteMember(lan *zyretest.LAN) {
	cfg := zyre.Config{Name: "mute", Groups: []string{naming.TopicGroup}, Logger: silentLogger}
	addLoopNode(lan, cfg, func(ctx context.Context, node *zyre.Node) {
		withEvents(ctx, node, func(*zyre.Event) { time.Sleep(100 * time.Millisecond) })
	})
	time.Sleep(2 * time.Second)
}

func TestASlowMemberThatNeverAnswersIsDismissed(t *testing.T) {
	for name, c := range map[string]struct {
		count int // of messages; the hold has room for 160
		end   func(*zyre.Node, context.Context) error
	}{
		"Publish": {600, (*zyre.Node).Close},
		"Flush":   {150, (*zyre.Node).Flush},
		"Close":   {150, (*zyre.Node).Close},
	} {
		t.Run(name, func(t *testing.T) {
			withTopicHosts(t, zyre.Config{Discard: true}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
				addSlowMuteMember(lan)
				s := sub.subscribe(t, "a")
				start := time.Now()
				pub.publishBulk(t, "a", c.count)
				if err := c.end(pub.Node, t.Context()); err != nil || time.Since(start) > 13*time.Second {
					t.Errorf("the result is %v after %v, want success after about 10 s", err, time.Since(start))
				}
				check.Equal(t, "messages at the subscriber", len(readAll(s)), c.count)
				check.Equal(t, "a warning", strings.Contains(pub.log.String(), "ignores the request"), true)
			})
		})
	}
}

// A program of another implementation may be busy for a long time before it answers. Its node answers PINGs meanwhile.
func TestALateAnswerGetsEverythingThatDelaysNobody(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		pub, member := addTopicHost(lan, "pub", zyre.Config{}), addTopicHost(lan, "late", muteMember)
		received := member.countReceived()
		lan.SetLink(pub.host, member.host, zyretest.Link{Delay: 20 * time.Millisecond, Rate: 200_000})
		pub.publishBulk(t, "a", 100)
		time.Sleep(15 * time.Second)
		check.NoError(t, member.Whisper(t.Context(), pub.ID(), []byte("ZTOP1 FILTERS"), []byte("+a\n.\n")))
		time.Sleep(time.Second)
		for range 100 {
			pub.retain(t, "a", strings.Repeat("x", 1000))
		}
		check.NoError(t, pub.Flush(t.Context()))
		if got := received.Load(); got < 10_000_000 || strings.Contains(pub.log.String(), "ignores") {
			t.Errorf("%d bytes of 10 MB arrived, and the log has %q", got, pub.log.String())
		}
	})
}
