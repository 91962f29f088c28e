package engine

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// world simulates machines with voters and candidates for one lease. now is the true time; the
// clocks of the machines are inaccurate.
type world struct {
	enginetest.Agenda
	t      *testing.T
	seed   uint64
	rng    *rand.Rand
	all    []*simHost
	voters []zre.ID
	calm   bool
	epoch  uint64 // epoch of the last term
	terms  int
	free   mono.Time // time since which no node has held the lease
	began  func(*simHost, uint64)
}

// simHost has a voter, a candidate, or both. It may sleep, restart or lose its connections.
type simHost struct {
	w         *world
	id        zre.ID
	rate      float64 // speed of its clock, within 1 % of 1
	side      int
	asleep    mono.Time // nothing runs here until then
	run       int
	voter     *Voter
	disk      Kept
	candidate *Candidate
	working   bool
	ticks     mono.Time
}

func (c *simHost) clock() mono.Time {
	return mono.Time(float64(c.w.Now.Add(time.Hour)) * c.rate)
}

// soon calls do on the machine after a delay. A restart cancels the call, and sleep delays it.
func (c *simHost) soon(d time.Duration, do func()) {
	run := c.run
	c.w.After(d, func() {
		switch {
		case c.run != run:
		case c.asleep > c.w.Now:
			c.soon(c.asleep.Sub(c.w.Now), do)
		default:
			do()
			c.update()
		}
	})
}

// delay returns the delay of a message from a to b, or false if the message is lost.
func (w *world) delay(a, b *simHost) (time.Duration, bool) {
	if w.calm || a == b {
		return time.Duration(w.rng.IntN(20)) * time.Millisecond, true
	}
	if a.side != b.side || w.rng.IntN(20) == 0 {
		return 0, false
	}
	if w.rng.IntN(4) == 0 {
		return time.Duration(w.rng.IntN(4000)) * time.Millisecond, true
	}
	return time.Duration(w.rng.IntN(200)) * time.Millisecond, true
}

// ask sends a request, sometimes twice. The answer may arrive after the timeout.
func (c *simHost) ask(a Ask) {
	voter := c.w.find(a.Voter)
	sent := c.clock()
	c.soon(a.Timeout, func() { c.candidate.Answered(c.clock(), a, sent, State{}, false) })
	for range 1 + c.w.rng.IntN(20)/19 {
		there, ok := c.w.delay(c, voter)
		if !ok {
			continue
		}
		voter.soon(there, func() {
			s := voter.vote(c.id, a)
			if back, ok := c.w.delay(voter, c); ok {
				c.soon(back, func() { c.candidate.Answered(c.clock(), a, sent, s, true) })
			}
		})
	}
}

func (c *simHost) vote(caller zre.ID, a Ask) (s State) {
	switch now := c.clock(); a.Verb {
	case Show:
		s = c.voter.Show(now)
	case Take:
		s = c.voter.Take(now, caller, a.Epoch)
	case Keep:
		s = c.voter.Keep(now, caller, a.Epoch)
	case Free:
		s = c.voter.Free(now, caller, a.Epoch)
	}
	c.disk = c.voter.Kept()
	s, err := ParseState(s.String())
	if err != nil {
		c.w.t.Fatal(err)
	}
	return s
}

func (w *world) find(id zre.ID) *simHost {
	for _, c := range w.all {
		if c.id == id {
			return c
		}
	}
	return nil
}

// update sends the candidate's requests, and starts or stops its work.
func (c *simHost) update() {
	if c.candidate == nil {
		return
	}
	for _, a := range c.candidate.Asks() {
		c.ask(a)
	}
	epoch, holds := c.candidate.Epoch()
	if holds && !c.working {
		c.working = true
		c.w.terms++
		if epoch <= c.w.epoch {
			c.w.t.Fatalf("seed %d, %v: epoch %d follows %d", c.w.seed, c.w.Now, epoch, c.w.epoch)
		}
		c.w.epoch = epoch
		if c.w.began != nil {
			c.w.began(c, epoch)
		}
		work := []int{200, 15000}[c.w.rng.IntN(2)]
		c.soon(time.Duration(c.w.rng.IntN(work))*time.Millisecond, func() { c.stop(epoch) })
	}
	if !holds && c.working { // stop as late as allowed
		c.soon(time.Duration(float64(c.candidate.Limit().Add(-100*time.Millisecond).Sub(c.clock()))/c.rate), func() { c.stop(epoch) })
	}
	c.w.check()
	if next := c.candidate.Next(); next != mono.Never && next != c.ticks {
		c.ticks = next
		c.soon(max(0, time.Duration(float64(next.Sub(c.clock()))/c.rate)+1), func() {
			c.ticks = mono.Never
			c.candidate.Tick(c.clock())
		})
	}
}

// stop ends the work, releases the lease and requests it again.
func (c *simHost) stop(epoch uint64) {
	if now, _ := c.candidate.Epoch(); c.working && now == epoch {
		c.working = false
		c.candidate.Release(c.clock())
		c.candidate.Want(c.clock())
	}
}

// check fails if two terms overlap. Work must stop 100 ms before the voters' promises end.
func (w *world) check() {
	holders := 0
	for _, c := range w.all {
		if c.working && c.clock() < c.candidate.Limit().Add(-100*time.Millisecond) {
			holders++
		}
	}
	if holders > 1 {
		w.t.Fatalf("seed %d, %v: %d nodes hold the lease", w.seed, w.Now, holders)
	}
	if holders > 0 || !w.calm {
		w.free = w.Now
	} else if w.Now.Sub(w.free) > 10*time.Second {
		w.t.Fatalf("seed %d, %v: no node has held the lease since %v", w.seed, w.Now, w.free)
	}
}

// checkSupport waits until a node has held the lease for seven seconds without faults. Then
// every voter must support it, because no promise to another node lasts longer than five
// seconds.
func (w *world) checkSupport() {
	for since, epoch := w.Now, w.epoch; ; w.play(w.Now.Sub(0) + 100*time.Millisecond) {
		if !slices.ContainsFunc(w.all, func(c *simHost) bool { return c.working }) || w.epoch != epoch {
			since, epoch = w.Now, w.epoch
		}
		if w.Now.Sub(since) >= 7*time.Second {
			break
		}
	}
	for _, c := range w.all {
		if c.voter == nil {
			continue
		}
		if s := c.voter.Show(c.clock()); s.Epoch != w.epoch || s.Left == 0 {
			w.t.Fatalf("seed %d, %v: voter %d has %v, and the holder is at epoch %d", w.seed, w.Now, c.id[0], s, w.epoch)
		}
	}
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 3))}
	voters, candidates := 3+2*w.rng.IntN(2), 2+w.rng.IntN(3)
	for n := range voters {
		w.voters = append(w.voters, zre.ID{byte(n + 1)})
	}
	for n := range max(voters, candidates) + w.rng.IntN(2) {
		c := &simHost{w: w, id: zre.ID{byte(n + 1)}, rate: 0.99 + 0.02*w.rng.Float64(), ticks: mono.Never}
		w.all = append(w.all, c)
	}
	for n, c := range w.all {
		c.start(n < voters, len(w.all)-n <= candidates)
	}
	return w
}

func (c *simHost) start(votes, wants bool) {
	c.run++
	if votes {
		c.voter = NewVoter(c.clock(), c.disk)
	}
	if c.working, c.ticks = false, mono.Never; wants {
		c.candidate = NewCandidate(c.id, c.w.voters, c.w.rng.Uint64())
		c.candidate.Want(c.clock())
	}
	c.update()
}

func (w *world) fault() {
	if w.calm {
		return
	}
	switch c := w.all[w.rng.IntN(len(w.all))]; w.rng.IntN(4) {
	case 0:
		c.asleep = w.Now.Add(time.Duration(w.rng.IntN(12000)) * time.Millisecond)
	case 1:
		c.start(c.voter != nil, c.candidate != nil)
	default:
		c.side = w.rng.IntN(2)
	}
	w.After(time.Duration(w.rng.IntN(4000))*time.Millisecond, w.fault)
}

func (w *world) play(until time.Duration) {
	for w.Step(mono.Time(until)) {
	}
	w.Now = mono.Time(until)
}

// TestOneHolder simulates random worlds. Two nodes must never hold the lease at the same time,
// and no epoch may repeat. Within ten seconds after the last fault, a node must hold the lease
// again.
func TestOneHolder(t *testing.T) {
	worlds := long.Pick(20, uint64(100))
	terms := 0
	for seed := range worlds {
		w := newWorld(t, seed)
		w.After(0, w.fault)
		w.play(2 * time.Minute)
		w.calm = true
		for _, c := range w.all {
			c.side = 0
		}
		w.play(2*time.Minute + 15*time.Second) // sleeping machines resume, and late messages arrive
		w.free = w.Now
		w.play(4 * time.Minute)
		w.checkSupport()
		terms += w.terms
	}
	t.Logf("%d terms", terms)
	if terms < int(worlds) {
		t.Errorf("%d terms in %d worlds: too few to show anything", terms, worlds)
	}
}
