package plan

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"time"
)

// Moment is one occurrence of a fault.
type Moment struct {
	At    time.Duration
	Fault int // index in Plan.Faults
}

// Timeline returns all faults with their times, in order.
func (p *Plan) Timeline() []Moment {
	var all []Moment
	for i := range p.Faults {
		f := &p.Faults[i]
		for at := f.At; at < p.Duration; at += f.Every {
			all = append(all, Moment{at, i})
			if f.Every == 0 {
				break
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Moment) int { return cmp.Compare(a.At, b.At) })
	return all
}

// Until returns when an occurrence of a fault is undone, which is at the end of Duration at the
// latest.
func (p *Plan) Until(m Moment) time.Duration {
	if f := &p.Faults[m.Fault]; f.For > 0 {
		return min(m.At+f.For, p.Duration)
	}
	return p.Duration
}

// Choose returns the nodes that a fault affects. names must be sorted.
func (f *Fault) Choose(names []string, rng *rand.Rand) []string {
	matching := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		ok, _ := path.Match(f.Nodes, name) // Check has validated the pattern
		return !ok
	})
	if f.Pick == 0 || f.Pick >= len(matching) {
		return matching
	}
	rng.Shuffle(len(matching), func(i, j int) { matching[i], matching[j] = matching[j], matching[i] })
	chosen := matching[:f.Pick]
	slices.Sort(chosen)
	return chosen
}

// RunsOn reports whether nodes of this kind run on an agent.
func (n *Nodes) RunsOn(agent string) bool {
	ok, _ := path.Match(n.On, agent) // Check has validated the pattern
	return ok
}

// NodeName returns the name of the k-th node of a kind on an agent.
func NodeName(kind string, k int, agent string) string {
	return fmt.Sprintf("%s-%d@%s", kind, k, agent)
}
