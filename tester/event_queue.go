package tester

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
)

// simEvent is something that happens at a time. Events of a host wait while the host is
// asleep or busy, and are dropped when their process has ended.
type simEvent struct {
	at    mono.Time
	order uint64 // order of creation; breaks ties
	host  *host  // nil: an event of the network
	run   int
	kind  simEventKind
	conn  *conn
	heard *node.Heard
	do    func()
}

type simEventKind uint8

const (
	eventDo     simEventKind = iota // call do
	eventTick                       // the engine's deadline
	eventBeacon                     // a beacon
	eventArrive                     // something arrives at the receiving end of conn
	eventRead                       // a process reads what arrived
	eventWrote                      // the network has accepted something
	eventApp                        // the application acts
)

// eventQueue is a heap with four children for each parent. Most new events are due soon,
// so a wide heap moves fewer.
type eventQueue []simEvent

func before(a, b *simEvent) bool {
	if a.at != b.at {
		return a.at < b.at
	}
	return a.order < b.order
}

func (a *eventQueue) push(e simEvent) {
	h := append(*a, e)
	i := len(h) - 1
	for i > 0 {
		parent := (i - 1) / 4
		if !before(&e, &h[parent]) {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
	*a = h
}

func (a *eventQueue) pop() simEvent {
	h := *a
	top := h[0]
	last := h[len(h)-1]
	h[len(h)-1] = simEvent{}
	h = h[:len(h)-1]
	*a = h
	if len(h) == 0 {
		return top
	}
	i := 0
	for {
		first := 4*i + 1
		if first >= len(h) {
			break
		}
		least := first
		for c := first + 1; c < min(first+4, len(h)); c++ {
			if before(&h[c], &h[least]) {
				least = c
			}
		}
		if !before(&h[least], &last) {
			break
		}
		h[i] = h[least]
		i = least
	}
	h[i] = last
	return top
}
