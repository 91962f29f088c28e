package enginetest

import (
	"container/heap"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// An Agenda is a virtual clock with scheduled actions. Actions that are due at the same time run in the order
// in which they were added. The zero value is empty, at time 0.
type Agenda struct {
	Now    mono.Time
	events events
	added  uint64
}

// After adds an action that is due in d, or now if d is negative.
func (a *Agenda) After(d time.Duration, do func()) {
	a.added++
	heap.Push(&a.events, event{a.Now.Add(max(d, 0)), a.added, do})
}

// Pending returns the number of actions that have not happened.
func (a *Agenda) Pending() int { return len(a.events) }

// Step advances the clock to the first action and calls it. It reports false, and changes nothing, if no
// action is due by end.
func (a *Agenda) Step(end mono.Time) bool {
	if len(a.events) == 0 || a.events[0].at > end {
		return false
	}
	first := heap.Pop(&a.events).(event)
	a.Now = first.at
	first.do()
	return true
}

type event struct {
	at    mono.Time
	order uint64
	do    func()
}

// events implements heap.Interface.
type events []event

func (e events) Len() int { return len(e) }

func (e events) Less(i, j int) bool {
	if e[i].at != e[j].at {
		return e[i].at < e[j].at
	}
	return e[i].order < e[j].order
}

func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }

func (e *events) Push(x any) { *e = append(*e, x.(event)) }

func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}
