package zyre_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A valueReader checks the order of one subscription. Each payload begins with a number that grows.
type valueReader struct {
	mu     sync.Mutex
	values map[string]int // the last retained one, by topic
}

func readValues(t *testing.T, s *zyre.Subscription) *valueReader {
	r := &valueReader{values: map[string]int{}}
	go func() {
		newest := map[string]int{}
		mayRepeat := map[string]bool{} // a new session sends the current values again
		for m, err := range s.Messages(t.Context()) {
			if err != nil {
				return
			}
			if m.AfterGap {
				for topic := range newest {
					mayRepeat[topic] = mayRepeat[topic] || strings.HasPrefix(topic, m.Name)
				}
			}
			number, _ := strconv.Atoi(strings.TrimSpace(string(m.Payload)))
			r.mu.Lock()
			isRepeat := m.Retained && mayRepeat[m.Topic] && number == r.values[m.Topic]
			if number <= newest[m.Topic] && !isRepeat {
				t.Errorf("%s: %d arrives after %d", m.Topic, number, newest[m.Topic])
			}
			if m.Retained {
				r.values[m.Topic] = number
			}
			r.mu.Unlock()
			newest[m.Topic] = max(number, newest[m.Topic])
			delete(mayRepeat, m.Topic)
		}
	}()
	return r
}

func TestRetainedValuesConvergeUnderChaos(t *testing.T) {
	for seed := range long.Pick[uint64](1, 20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				convergeUnderChaos(t, lan, rand.New(rand.NewPCG(seed, 0)))
			})
		})
	}
}

func convergeUnderChaos(t *testing.T, lan *zyretest.LAN, rng *rand.Rand) {
	var hosts []*topicHost
	for _, name := range []string{"a", "b", "c"} {
		hosts = append(hosts, addTopicHost(lan, name, zyre.Config{Discard: true}))
	}
	want := map[string]int{}
	var readers []*valueReader
	var work sync.WaitGroup
	work.Go(func() {
		for number := 1; number <= 1000; number++ {
			h := hosts[rng.IntN(len(hosts))]
			topic := fmt.Sprintf("%s/%d", h.Name(), rng.IntN(5))
			payload := []byte(strconv.Itoa(number) + strings.Repeat(" ", rng.IntN(4000)))
			var err error
			switch choice := rng.IntN(100); {
			case choice < 2:
				var s *zyre.Subscription
				if s, err = h.Subscribe("#"); err == nil {
					readers = append(readers, readValues(t, s))
				}
			case choice < 15:
				err = h.Publish(t.Context(), topic, payload)
			default:
				err = h.PublishRetained(topic, payload)
				want[topic] = number
			}
			if err != nil {
				t.Error(err)
			}
			if rng.IntN(20) == 0 {
				time.Sleep(time.Duration(rng.IntN(8000)) * time.Millisecond)
			}
		}
	})
	lan.Chaos(3*time.Minute, zyretest.Partitions|zyretest.Cuts|zyretest.SlowLinks|zyretest.Resets)
	work.Wait()
	time.Sleep(2 * time.Minute)
	for i, r := range readers {
		r.mu.Lock()
		if !maps.Equal(r.values, want) {
			t.Errorf("subscription %d ends with %v, want %v", i, r.values, want)
		}
		r.mu.Unlock()
	}
}

func TestASlowSubscriberSkipsToTheNewestValue(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, slow *topicHost) {
		fast := addTopicHost(lan, "fast", zyre.Config{}).subscribe(t, "#")
		lagging := readValues(t, slow.subscribe(t, "#"))
		lan.SetLink(pub.host, slow.host, zyretest.Link{Rate: 8000})
		const values = 500 // would take a minute on that link
		for i := 1; i <= values; i++ {
			pub.retain(t, "a", strconv.Itoa(i)+strings.Repeat(" ", 1000))
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(2 * time.Second)
		lagging.mu.Lock()
		if got := lagging.values["a"]; got != values {
			t.Errorf("the slow subscriber has value %d, want %d", got, values)
		}
		lagging.mu.Unlock()
		if got := len(readAll(fast)); got != values {
			t.Errorf("the fast subscriber has received %d values, want %d", got, values)
		}
	})
}
