package engine

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	simWork    = 50 * time.Millisecond // the mean duration of a healthy handler
	simLatency = time.Millisecond      // in one direction
	simTimeout = 3 * time.Second
)

// cluster connects the engines of one caller and several instances in virtual time. Each of the caller's
// loops makes one call after another. Woken calls are pulled in random order, as goroutines would be.
type cluster struct {
	rng       *rand.Rand
	now       mono.Time
	events    []simEvent // by time
	caller    *Engine
	instances []*simInstance
	unended   []*Call // oldest first; it may also have some that have ended
	woken     []*Call

	calls []*simCall // those that have begun since the last measure
}

type simEvent struct {
	at mono.Time
	do func()
}

type simInstance struct {
	*Engine
	id       zre.ID
	slowdown time.Duration // a factor for simWork; 0 if its handlers hang until they are canceled
	declines string        // the body of the requests that its handler refuses
}

type simCall struct {
	name         string
	body         string
	began, ended mono.Time
	instance     zre.ID
	err          error
}

var simCaller = zre.ID{0xff}

func newCluster(seed uint64, instances, parallel, waiting int) *cluster {
	w := &cluster{rng: rand.New(rand.NewPCG(seed, 0)), now: 1, caller: New(Config{ID: simCaller, Seed: seed})}
	for range instances {
		w.add(parallel, waiting)
	}
	return w
}

func (w *cluster) add(parallel, waiting int) {
	id := zre.ID{byte(1 + len(w.instances))}
	in := &simInstance{Engine: New(Config{ID: id}), id: id, slowdown: 1}
	in.Also(in.Serve("work", parallel, waiting), "work.other")
	w.instances = append(w.instances, in)
	w.caller.Joined(id, "work")
}

func (w *cluster) after(d time.Duration, do func()) {
	at := w.now.Add(d)
	i, _ := slices.BinarySearchFunc(w.events, at+1, func(e simEvent, t mono.Time) int { return cmp.Compare(e.at, t) })
	w.events = slices.Insert(w.events, i, simEvent{at, do})
}

// loops starts n loops.
func (w *cluster) loops(n int, name, body string) {
	for range n {
		w.call(name, body)
	}
}

func (w *cluster) call(name, body string) {
	c, _ := w.caller.Call(Request{Name: name, Body: []byte(body), Timeout: simTimeout})
	record := &simCall{name: name, body: body, began: w.now}
	c.Ref = record
	w.calls = append(w.calls, record)
	w.unended = append(w.unended, c)
	w.pull(c)
}

// pull sends the messages of a call, and starts the next call of its loop once it has ended.
func (w *cluster) pull(c *Call) {
	record := c.Ref.(*simCall)
	if record.ended != 0 {
		return
	}
	if m, ok := w.caller.Pull(w.now, c); ok {
		w.toInstance(m)
	}
	if _, err, ended := c.Result(); ended {
		record.ended, record.instance, record.err = w.now, c.Instance(), err
		w.call(record.name, record.body)
	}
}

// oldest returns the call that times out next.
func (w *cluster) oldest() *Call {
	for w.unended[0].phase == callEnded {
		w.unended = w.unended[1:]
	}
	return w.unended[0]
}

func (w *cluster) timeOut(c *Call) {
	if stop, send, _ := w.caller.GiveUp(c, true); send {
		w.toInstance(stop)
	}
}

func (w *cluster) toInstance(m Message) {
	in := w.instances[m.Peer[0]-1]
	w.after(simLatency, func() { in.Receive(w.now, simCaller, m.Data) })
}

func (w *cluster) toCaller(from *simInstance, data []byte) {
	w.after(simLatency, func() { w.caller.Receive(w.now, from.id, data) })
}

func (w *cluster) finish(in *simInstance, r *Run, failure *Failure) {
	if r.phase == finished {
		return
	}
	for _, a := range in.Finish(w.now, r, nil, failure) {
		msg, _, _ := a.Next()
		w.toCaller(in, msg)
		in.Sent(a)
	}
}

// perform performs the effects of all engines.
func (w *cluster) perform() {
	for _, in := range w.instances {
		fx := in.Effects()
		for _, r := range fx.Begin {
			switch work := simWork/2 + time.Duration(w.rng.Int64N(int64(simWork))); {
			case in.declines != "" && string(r.Body) == in.declines:
				w.after(0, func() { w.finish(in, r, Busy) })
			case in.slowdown > 0:
				w.after(in.slowdown*work, func() { w.finish(in, r, nil) })
			}
		}
		for _, r := range fx.Cancel {
			w.after(0, func() { w.finish(in, r, Busy) })
		}
		for _, m := range fx.Replies {
			w.toCaller(in, m.Data)
		}
	}
	for {
		for _, o := range w.caller.Effects().Wake {
			w.woken = append(w.woken, o.(*Call))
		}
		if len(w.woken) == 0 {
			return
		}
		i := w.rng.IntN(len(w.woken))
		c := w.woken[i]
		w.woken = slices.Delete(w.woken, i, i+1)
		w.pull(c)
	}
}

// measure runs the cluster for d, and returns the calls that have both begun and ended in that time.
func (w *cluster) measure(d time.Duration) simCalls {
	end := w.now.Add(d)
	for w.perform(); w.now < end; w.perform() {
		oldest := w.oldest()
		w.now = end.Min(w.caller.Next()).Min(oldest.deadline)
		if len(w.events) > 0 {
			w.now = w.now.Min(w.events[0].at)
		}
		w.caller.Tick(w.now)
		if w.now == oldest.deadline {
			w.timeOut(oldest)
		} else if len(w.events) > 0 && w.events[0].at == w.now {
			next := w.events[0]
			w.events = w.events[1:]
			next.do()
		}
	}
	calls := slices.DeleteFunc(w.calls, func(c *simCall) bool { return c.ended == 0 })
	w.calls = nil
	return calls
}

type simCalls []*simCall

func (calls simCalls) where(matches func(*simCall) bool) simCalls {
	return slices.DeleteFunc(slices.Clone(calls), func(c *simCall) bool { return !matches(c) })
}

func (calls simCalls) at(in *simInstance) simCalls {
	return calls.where(func(c *simCall) bool { return c.instance == in.id })
}

func (calls simCalls) failed() simCalls {
	return calls.where(func(c *simCall) bool { return c.err != nil })
}

// wantWait fails unless all calls have succeeded within limit.
func (calls simCalls) wantWait(t *testing.T, when string, limit time.Duration) {
	t.Helper()
	if len(calls) == 0 {
		t.Fatalf("%s: no call has ended", when)
	}
	for _, c := range calls {
		if took := c.ended.Sub(c.began); c.err != nil || took > limit {
			t.Fatalf("%s: a call took %v with the error %v, want success within %v", when, took, c.err, limit)
		}
	}
}

// wantEqualShares fails unless each instance has served its share of the calls, within 20%.
func (w *cluster) wantEqualShares(t *testing.T, when string, calls simCalls) {
	t.Helper()
	for i, in := range w.instances {
		if share := float64(len(calls.at(in))*len(w.instances)) / float64(len(calls)); share < 0.8 || share > 1.2 {
			t.Errorf("%s: instance %d got %.2f times its share of %d calls", when, i, share, len(calls))
		}
	}
}

// forClusters runs a test with two seeds for each number of instances.
func forClusters(t *testing.T, sizes []int, test func(t *testing.T, seed uint64, instances int)) {
	for _, instances := range sizes {
		for seed := range uint64(2) {
			t.Run(fmt.Sprintf("%d instances, seed %d", instances, seed), func(t *testing.T) { test(t, seed, instances) })
		}
	}
}

func TestSlowAndHungInstancesLoseTheirShareAndRegainIt(t *testing.T) {
	long.Only(t)
	queues := map[string]int{"with queues": 1024, "without": -1}
	for name, waiting := range queues {
		t.Run(name, func(t *testing.T) {
			forClusters(t, []int{2, 3, 5, 8}, func(t *testing.T, seed uint64, instances int) {
				const loopsEach = 2
				w := newCluster(seed, instances, 4, waiting) // Without a queue, it accepts one call of a node.
				w.loops(loopsEach*instances, "work", "")
				odd := w.instances[0]
				healthy := func(when string) {
					t.Helper()
					calls := w.measure(5 * time.Second)
					w.wantEqualShares(t, when, calls)
					calls.wantWait(t, when, 6*simWork)
				}
				healthy("at first")

				odd.slowdown = 10
				calls := w.measure(5 * time.Second)
				calls.wantWait(t, "while one is slow", 20*simWork)
				if got, fair := len(calls.at(odd)), len(calls)/instances; got == 0 || got > fair/3 {
					t.Errorf("the slow instance got %d calls, want 1 to a third of %d", got, fair)
				}

				odd.slowdown = 0
				w.measure(simTimeout + time.Second)
				calls = w.measure(20 * time.Second)
				if probes := len(calls.failed()); probes < 1 || probes > 4 {
					t.Errorf("%d calls failed while an instance hung, want 1 to 4 probes", probes)
				}
				calls.where(func(c *simCall) bool { return c.instance != odd.id }).wantWait(t, "while one hangs", 10*simWork)

				odd.slowdown = 1
				w.measure(probeBackoff.Max + time.Second)
				healthy("after its recovery")
			})
		})
	}
}

func TestTheLessLoadedOfTwoInstancesIsAlwaysChosen(t *testing.T) {
	w := newCluster(1, 2, 1, 0)
	for range 100 {
		w.loops(2, "work", "")
		if load := w.caller.Instances("work"); load[w.instances[0].id] != load[w.instances[1].id] {
			t.Fatalf("the calls in progress are %v, want equal numbers", load)
		}
	}
}

func TestWaitingCallsAreServedInOrder(t *testing.T) {
	forClusters(t, []int{1, 2, 3, 5}, func(t *testing.T, seed uint64, instances int) {
		const loopsEach = 20
		w := newCluster(seed, 0, 0, 0)
		w.loops(loopsEach*instances, "work", "") // They wait for the first instance too.
		for range instances {
			w.add(1, -1)
		}
		calls := w.measure(10 * time.Second)
		calls.wantWait(t, "under overload", loopsEach*simWork*3/2)
		w.wantEqualShares(t, "under overload", calls)
		if least := instances * int(9*time.Second/simWork); len(calls) < least {
			t.Errorf("%d calls were served, want at least %d: instances were idle", len(calls), least)
		}
		for i := 1; i < len(calls) && instances == 1; i++ {
			if calls[i].ended < calls[i-1].ended {
				t.Fatalf("call %d has overtaken the one before it", i)
			}
		}
	})
}

func TestEndpointsThatShareSlotsTakeTurns(t *testing.T) {
	forClusters(t, []int{1, 2}, func(t *testing.T, seed uint64, instances int) {
		w := newCluster(seed, instances, 1, -1)
		w.loops(4*instances, "work", "")
		w.loops(1, "work.other", "")
		w.measure(10*time.Second).wantWait(t, "with two endpoints", 20*simWork)
	})
}

func TestADeclinedCallDoesNotDelayOthers(t *testing.T) {
	forClusters(t, []int{1, 2}, func(t *testing.T, seed uint64, instances int) {
		w := newCluster(seed, instances, 64, 0)
		for _, in := range w.instances {
			in.declines = "locked"
		}
		w.loops(3, "work", "locked")
		w.loops(1, "work", "")
		calls := w.measure(10 * time.Second).where(func(c *simCall) bool { return c.body == "" })
		calls.wantWait(t, "beside declined calls", 10*simWork)
		if least := int(7 * time.Second / simWork); len(calls) < least {
			t.Errorf("%d calls were served, want at least %d", len(calls), least)
		}
	})
}

// Other nodes release slots without notice, so a line must find out that it can have more calls in flight.
func TestALineUsesNewCapacity(t *testing.T) {
	const loops = 50
	w := newCluster(1, 1, 1, -1)
	w.loops(loops, "work", "")
	w.measure(time.Second)
	offer := w.instances[0].offers["work"]
	offer.parallel, offer.slots = loops, 1024
	w.measure(time.Second)
	w.measure(time.Second).wantWait(t, "with room for all", 2*simWork)
}
