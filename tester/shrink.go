package tester

import (
	"slices"
	"time"
)

// Shrink searches for the smallest scenario that still violates the same rule as sc, by removing
// faults and nodes, shortening the run, and improving the network. It performs at most plays runs,
// and returns sc itself if sc does not fail.
func Shrink(sc *Scenario, plays int) (*Scenario, *Failure) {
	return shrink(sc, plays, func(sc *Scenario) *Failure { return Play(sc, Watch{}).Failure })
}

func shrink(sc *Scenario, plays int, play func(*Scenario) *Failure) (*Scenario, *Failure) {
	s := &shrinker{plays: plays, play: play}
	failure := play(sc)
	if failure == nil {
		return sc, nil
	}
	s.best = sc
	s.failure = failure
	for progress := true; progress && s.plays > 0; {
		progress = s.faults()
		progress = s.nodes() || progress
		progress = s.span() || progress
		progress = s.air() || progress
	}
	return s.best, s.failure
}

type shrinker struct {
	best    *Scenario
	failure *Failure
	plays   int
	play    func(*Scenario) *Failure
}

// try keeps a change if the scenario still fails.
func (s *shrinker) try(change func(*Scenario)) bool {
	if s.plays <= 0 {
		return false
	}
	s.plays--
	c := *s.best
	c.Nodes = slices.Clone(c.Nodes)
	c.Faults = slices.Clone(c.Faults)
	change(&c)
	f := s.play(&c)
	if f == nil || f.Rule != s.failure.Rule {
		return false
	}
	s.best = &c
	s.failure = f
	return true
}

// faults removes faults: half of them, a quarter, one.
func (s *shrinker) faults() (progress bool) {
	for size := len(s.best.Faults); size > 0; size /= 2 {
		for from := 0; from < len(s.best.Faults); {
			to := min(from+size, len(s.best.Faults))
			if s.try(func(c *Scenario) { c.Faults = slices.Delete(c.Faults, from, to) }) {
				progress = true
			} else {
				from = to
			}
		}
	}
	return progress
}

// nodes removes nodes and their faults.
func (s *shrinker) nodes() (progress bool) {
	for n := len(s.best.Nodes) - 1; n >= 0 && len(s.best.Nodes) > 2; n-- {
		progress = s.try(func(c *Scenario) { c.without(n) }) || progress
	}
	return progress
}

func (sc *Scenario) without(n int) {
	sc.Nodes = slices.Delete(sc.Nodes, n, n+1)
	sc.Faults = slices.DeleteFunc(sc.Faults, func(f Fault) bool { return f.A == n || f.B == n })
	for i := range sc.Faults {
		f := &sc.Faults[i]
		if f.A > n {
			f.A--
		}
		if f.B > n {
			f.B--
		}
	}
}

// span ends the faults earlier.
func (s *shrinker) span() (progress bool) {
	for s.best.Span > 2*time.Second && s.try(func(c *Scenario) {
		c.Span = c.Span * 3 / 4
		c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At >= c.Span })
	}) {
		progress = true
	}
	return progress
}

// air improves the network and simplifies the traffic, if the scenario still fails.
func (s *shrinker) air() (progress bool) {
	for _, change := range []struct {
		done   func(*Scenario) bool
		change func(*Scenario)
	}{
		{func(c *Scenario) bool { return c.Air.Loss == 0 }, func(c *Scenario) { c.Air.Loss = 0 }},
		{func(c *Scenario) bool { return c.Air.Twice == 0 }, func(c *Scenario) { c.Air.Twice = 0 }},
		{func(c *Scenario) bool { return c.Talk.Burst <= 1 }, func(c *Scenario) { c.Talk.Burst = 1 }},
		{func(c *Scenario) bool { return c.Talk.Size == 0 }, func(c *Scenario) { c.Talk.Size = 0 }},
		{func(c *Scenario) bool { return !c.Talk.Answers }, func(c *Scenario) { c.Talk.Answers = false }},
		{func(c *Scenario) bool { return c.Talk.Every >= 5*time.Second }, func(c *Scenario) { c.Talk.Every *= 2 }},
	} {
		if !change.done(s.best) {
			progress = s.try(change.change) || progress
		}
	}
	return progress
}
