package topic

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

func sensorTopic(i int) string { return fmt.Sprintf("a/a/a/a/a/a/%d/temp", i) }

// futileFilter returns one of 64 filters that all have to be followed to the end of each sensorTopic.
func futileFilter(shape int) string {
	var filter strings.Builder
	for level := range 6 {
		filter.WriteString([]string{"a/", "+/"}[shape>>level&1])
	}
	return filter.String() + "+/none"
}

func (p *publisher) retain(topic, payload string) {
	m := Message{Topic: topic, Payload: []byte(payload), Retained: true}
	m.Encode()
	route, _ := p.Route(topic)
	p.Retain(route, &m)
}

func (p *publisher) retainSensors(count int) {
	for i := range count {
		p.retain(sensorTopic(i), "1")
	}
}

// sendAll sends whispers over unlimited links until there are none, and passes each to arrive.
func (p *publisher) sendAll(arrive func(w *Whisper)) {
	for p.HasOutgoing() {
		whispers := p.Outgoing(nil)
		for i := range whispers {
			arrive(&whispers[i])
			p.Sent(0, &whispers[i])
		}
		p.Pace(func(zre.ID, int) int { return 1 << 20 })
	}
}

func TestSearchesAreSlicedAndChargedToTheOwner(t *testing.T) {
	const period = 2 * time.Second
	const slice = 2 * sliceSteps * stepTime
	p := newPublisher()
	p.retainSensors(2000)
	began := fairshare.Charged()
	now := mono.Time(0)
	for now.Sub(0) < period {
		id := p.subscriber("greedy", 64, futileFilter) // a new session has a new budget for copies
		for p.Next() != mono.Never {
			now = max(now, p.Next())
			before := fairshare.Charged()
			p.Tick(now)
			if work := fairshare.Charged() - before; work > slice {
				t.Fatalf("one Tick has done %v of work", work)
			}
		}
		p.Exited(id)
	}
	if work := fairshare.Charged() - began; work > fairshare.WorkBurst+now.Sub(0)/fairshare.WorkDivisor+slice {
		t.Errorf("one owner has caused %v of work in %v", work, now)
	}

	p.subscriber("greedy", 64, futileFilter)
	honest := p.subscriber("honest", 1, func(int) string { return "#" })
	for p.Next() <= now {
		p.Tick(now)
	}
	if got := p.peer(honest).waiting.len(); got != 2000 {
		t.Errorf("another owner has %d values without waiting, want 2000", got)
	}
}

func TestASlowHostChargesWhatASearchReallyTakes(t *testing.T) {
	const slowSlice = 100 * sliceSteps * stepTime
	p := newPublisher()
	p.retainSensors(5000)
	p.subscriber("greedy", 64, futileFilter)
	now := mono.Time(0)
	var blocked time.Duration
	for p.Next() != mono.Never {
		began := max(now, p.Next())
		p.Tick(began)
		now = began.Add(slowSlice)
		blocked += slowSlice
		p.ChargeOverrun(began, func() mono.Time { return now })
	}
	if limit := fairshare.WorkBurst + now.Sub(0)/fairshare.WorkDivisor + 2*slowSlice; blocked > limit {
		t.Errorf("the node was blocked for %v of %v", blocked, now)
	}
}

func TestAPauseOfTheProcessDoesNotLockOutASearcher(t *testing.T) {
	p := newPublisher()
	p.retainSensors(5000)
	p.subscriber("unlucky", 64, futileFilter)
	began := max(0, p.Next())
	p.Tick(began)
	resumed := began.Add(time.Hour)
	p.ChargeOverrun(began, func() mono.Time { return resumed })
	if next := p.Next(); next > resumed {
		t.Errorf("the search waits for another %v", next.Sub(resumed))
	}
}

// Values are cleared and subscriptions are added between the slices of a search.
func TestASlicedSearchDeliversEachValueOnce(t *testing.T) {
	const values, subscriptions = 8000, 4
	rng := rand.New(rand.NewPCG(1, 2))
	p := newPublisher()
	p.retainSensors(values)
	var sub Engine
	id := p.join("honest", 1<<20)
	received := [subscriptions]map[string]int{{}, {}, {}, {}}
	arrive := func(w *Whisper) {
		sub.Receive(id, [][]byte{[]byte(w.Kind), w.Body}, func(route *Route, run Run) {
			for _, s := range route.Local {
				received[s.(int)][route.Topic] += run.Count
			}
		})
	}
	p.line(id, lineEnd)
	ticks := 0
	for ; ticks < 2*subscriptions || p.Next() != mono.Never; ticks++ {
		if s := ticks / 2; ticks%2 == 0 && s < subscriptions {
			filter := []string{"a/+/+/+/+/+/+/temp", "a/#"}[s%2]
			sub.Subscribe(filter, s)
			p.line(id, fmt.Sprint(lineNumber, s+1, " ", filter))
		}
		p.Tick(0)
		p.sendAll(arrive)
		for range 50 {
			p.retain(sensorTopic(rng.IntN(values)), "")
		}
	}
	if ticks <= 2*subscriptions {
		t.Fatal("the searches were too short to overlap")
	}
	for s := range subscriptions {
		for _, m := range p.values.list {
			if count := received[s][m.Topic]; count != 1 {
				t.Fatalf("subscription %d has received %s %d times", s, m.Topic, count)
			}
		}
	}
}

func TestASearchFindsWhatItsFiltersMatch(t *testing.T) {
	p := newPublisher()
	for _, topic := range []string{"a", "a/b", "a/b/c", "ab/c", "a/bc/d", "b/b"} {
		p.retain(topic, "1")
	}
	for filters, want := range map[string]string{
		"a/#":         "a a/b a/b/c a/bc/d",
		"a/b/#":       "a/b a/b/c",
		"a/b/+ ab/+":  "a/b/c ab/c",
		"a/bc/+ +/b":  "a/b a/bc/d b/b",
		"b/b a/b/c/#": "b/b a/b/c",
	} {
		var found []string
		s := search{filters: strings.Fields(filters)}
		s.run(&p.values, sliceSteps, func(m *Message) { found = append(found, m.Topic) })
		if got := strings.Join(found, " "); got != want {
			t.Errorf("%s finds %s, want %s", filters, got, want)
		}
	}
}

func TestManyHonestNodesOfOneOwnerDoNotWait(t *testing.T) {
	p := newPublisher()
	p.retainSensors(long.Pick(11_000, MaxRetained))
	for node := range 500 {
		p.subscriber("fleet", 1, func(int) string { return fmt.Sprintf("a/a/a/a/a/a/%d/#", 10_000+node) })
	}
	for p.Next() <= 0 {
		p.Tick(0)
	}
	if p.Next() != mono.Never {
		t.Errorf("%d nodes have to wait", len(p.requesting))
	}
}

func TestSiftingWhatWasHeldIsLimited(t *testing.T) {
	accepted := func(filters ...string) (count int) {
		matches := sieve(filters)
		for i := range MaxRetained {
			if matches(sensorTopic(i)) {
				count++
			}
		}
		return count
	}
	if count := accepted("a/+/a/a/a/a/7/#", "b/#"); count != 1 {
		t.Errorf("ordinary filters accept %d topics, want 1", count)
	}
	var futile []string
	for shape := range 64 {
		futile = append(futile, futileFilter(shape))
	}
	if matched := MaxRetained - accepted(futile...); matched > maxSiftSteps/len(futile) {
		t.Errorf("%d topics were matched against expensive filters", matched)
	}
}

// BenchmarkSearch reports the CPU time of a step, which stepTime should be close to.
func BenchmarkSearch(b *testing.B) {
	p := newPublisher()
	p.retainSensors(50_000)
	for _, count := range []int{1, 64} {
		b.Run(fmt.Sprint(count, "filters"), func(b *testing.B) {
			steps := 0
			for b.Loop() {
				var s search
				for shape := range count {
					s.filters = append(s.filters, futileFilter(shape))
				}
				s.run(&p.values, 1<<30, nil)
				steps += s.stepsTaken()
			}
			b.ReportMetric(float64(b.Elapsed())/float64(steps), "ns/step")
		})
	}
}
